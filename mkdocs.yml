# The documentation site: `make site` builds it into build/site, with ProperDocs (the successor of MkDocs).
site_name: pyvcs
site_dir: build/site
docs_dir: .
use_directory_urls: false # so that it can be read from the disk
exclude_docs: |
  /*
  !/assets/
  !/README.md
  !/CHANGELOG.md
  !/CONTRIBUTING.md
  !/SECURITY.md
  !/benchmarks/
  /benchmarks/*.py
  !/docs/
  /docs/*.py
theme:
  name: material
  font: false # no request to other servers
plugins:
  - search
  - same-dir
  - mkdocstrings:
      handlers:
        python:
          paths: [] # the installed package, not the folders of the source
          options:
            force_inspection: true # most methods are made by vcs/method.py
            extensions: [docs/api_extension.py]
            filters: ["!^_"]
            members_order: source
            show_root_heading: true
            show_signature_annotations: true
            show_source: false
validation:
  links:
    anchors: warn
not_in_nav: |
  /SECURITY.md
  /docs/formats/
  /docs/decisions/
nav:
  - Start: README.md
  - Learn:
      - Tutorial: docs/tutorial.md
      - A week of two people: docs/week.md
      - For git users: docs/for-git-users.md
      - Glossary: docs/glossary.md
  - Use:
      - Merge driver for git: docs/git-driver.md
      - Suggestions: docs/suggestions.md
      - In a git project: docs/git-project.md
      - Teams that use git: docs/teams.md
      - Replay your git merges: docs/replay.md
      - Private and shared branches: docs/branches.md
      - Upgrade a team: docs/upgrading.md
      - Erase a secret: docs/erase.md
      - A folder that syncs itself: docs/watch.md
      - Library: docs/library.md
      - Live documents: docs/live.md
      - Offline in the browser: docs/offline.md
      - Servers: docs/serving.md
      - Scaling: docs/scaling.md
      - Hooks: docs/hooks.md
  - Reference:
      - Commands: docs/cli.md
      - Python: docs/api.md
      - Documents: docs/formats/documents.md
      - Merge rules: docs/formats/rules.md
      - JSON output: docs/json.md
      - Exit codes: docs/exit-codes.md
      - Reliability: docs/reliability.md
      - Security: docs/security.md
      - Differences from git: docs/known-differences.md
      - Changes: CHANGELOG.md
  - Develop:
      - Contributing: CONTRIBUTING.md
      - Architecture: docs/architecture.md
      - More walks through the code: docs/more-walks.md
      - Performance: docs/performance.md
      - Benchmarks: benchmarks/RESULTS.md
      - Decisions: docs/decisions/README.md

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
  /benchmarks/**/*.py
  !/docs/
  /docs/*.py
theme:
  name: material
  font: false # no request to other servers
plugins:
  - search
  - same-dir
validation:
  links:
    anchors: warn
not_in_nav: |
  /SECURITY.md
nav:
  - Start: README.md
  - All pages: docs/README.md
  - Tutorial: docs/tutorial.md
  - Guides:
      - For git users: docs/for-git-users.md
      - Keep machines in sync: docs/watch.md
      - Branches: docs/branches.md
      - Merge driver for git: docs/git-driver.md
      - Import from git: docs/git-project.md
      - Python library: docs/library.md
      - Live documents: docs/live.md
      - Servers: docs/serving.md
      - Hooks: docs/hooks.md
      - Erase a secret: docs/erase.md
      - Upgrade to 0.6.0: docs/upgrading.md
  - Reference:
      - Commands: docs/cli.md
      - Output for scripts: docs/scripting.md
      - Python API: docs/api.md
      - Documents: docs/formats/documents.md
      - How JSON merges: docs/json-merges.md
      - When a clean merge can be wrong: docs/wrong-merges.md
      - Merge rules: docs/formats/rules.md
      - Conflicts: docs/suggestions.md
      - Glossary: docs/glossary.md
      - Formats:
          - Objects: docs/formats/objects.md
          - Conflict files: docs/formats/conflicts.md
          - Packs: docs/formats/pack.md
          - Refs: docs/formats/refs.md
          - Sync protocol: docs/formats/wire.md
          - Folders and buckets: docs/formats/storage.md
          - Git histories: docs/formats/git.md
  - Explanations:
      - Laws: docs/laws.md
      - Ideas: docs/ideas.md
      - Architecture: docs/architecture.md
      - Decisions: docs/decisions.md
      - Reliability: docs/reliability.md
      - Security: docs/security.md
      - Performance: benchmarks/README.md
      - Benchmark results: benchmarks/RESULTS.md
  - Contributing: CONTRIBUTING.md
  - Changes: CHANGELOG.md

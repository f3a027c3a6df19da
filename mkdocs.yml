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
      - For git users: docs/guides/for-git-users.md
      - Keep machines in sync: docs/guides/watch.md
      - Branches: docs/guides/branches.md
      - Merge driver for git: docs/guides/git.md
      - Import from git: docs/guides/git-project.md
      - Python library: docs/guides/library.md
      - Live documents: docs/guides/live.md
      - Servers: docs/guides/serving.md
      - Hooks: docs/reference/hooks.md
      - Erase a secret: docs/guides/erase.md
      - Upgrade to 0.6.0: docs/guides/upgrading.md
  - Reference:
      - Commands: docs/reference/cli.md
      - Output for scripts: docs/reference/scripting.md
      - Python API: docs/reference/api.md
      - Documents: docs/reference/documents.md
      - How JSON merges: docs/reference/merging.md
      - When a clean merge can be wrong: docs/reference/wrong-merges.md
      - Merge rules: docs/reference/rules.md
      - Conflicts: docs/guides/conflicts.md
      - Glossary: docs/reference/glossary.md
      - Formats:
          - Objects: docs/formats/objects.md
          - Conflict files: docs/formats/conflicts.md
          - Packs: docs/formats/pack.md
          - Refs: docs/formats/refs.md
          - Sync protocol: docs/formats/wire.md
          - Folders and buckets: docs/formats/storage.md
          - Git histories: docs/formats/git.md
  - Explanations:
      - Laws: docs/reference/guarantees.md
      - Ideas: docs/internals/ideas.md
      - Architecture: docs/internals/architecture.md
      - Decisions: docs/internals/decisions.md
      - Reliability: docs/guides/repair.md
      - Security: docs/reference/security.md
      - Performance: benchmarks/README.md
      - Benchmark results: benchmarks/RESULTS.md
  - Contributing: CONTRIBUTING.md
  - Changes: CHANGELOG.md

# The checks, and the tests on real Windows, macOS and Linux.
name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v7
        with:
          node-version-file: .node-version
      - run: make check

  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - run: git config --global core.autocrlf false # tests compare the bytes of fixtures
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # some tests run earlier releases from the history
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - run: pip install -e . --group test
      - run: pyvcs demo
      - run: pytest -q -n auto --dist worksteal

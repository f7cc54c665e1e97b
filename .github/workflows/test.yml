# Runs the commands of the README. This workflow has been checked with actionlint, and has never run.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  make:
    name: make ${{ matrix.target }} on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        target: [demo ONCE=1, test, lint, test-packages]
        os: [ubuntu-24.04]
        include:
          - { os: macos-15, target: demo ONCE=1 }
          - { os: macos-15, target: test }
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      # With CI set, a test fails if its program, such as Prometheus, is missing. Without it, that test is skipped and counted.
      - run: env -u CI make ${{ matrix.target }}

  without-proc:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: scripts/install complete
      # Under root, PostgreSQL runs as a user of its own, who must be able to reach the checkout.
      - run: chmod o+x "$HOME"
      - run: sudo env "PATH=$PATH" scripts/without-proc

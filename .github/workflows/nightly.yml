# The whole suite, and a hunt with fresh seeds. It runs each night, and before a release.
name: Whole suite

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  suite:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v5
        with:
          # Released versions are built from their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # bin/test installs the control plane of Kubernetes and SeaweedFS with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: sudo --preserve-env=JAVA_HOME env "PATH=$PATH" .ci/run soak
      # "make release" reads these records of the parts that have passed.
      - uses: actions/upload-artifact@v6
        with:
          name: passed
          if-no-files-found: error
          include-hidden-files: true
          path: target/passed/
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: |
            target/*.log
            **/target/*-reports/

  hunt:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          # Released versions are built from their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: bin/test hunt 150
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: finds
          path: target/hunt/*.log

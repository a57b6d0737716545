# For a tag: the whole suite, and then the files of a release and the image. They are kept with the run, and published nowhere.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  tests:
    uses: ./.github/workflows/nightly.yml

  files:
    needs: tests
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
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
      - run: sudo .ci/install
      # "make release" names the parts of the whole suite that have no record for this tree.
      - uses: actions/download-artifact@v7
        with:
          name: passed
          path: target/passed
      # Helm and Docker are part of the runner's image.
      - run: make release release-image
      - uses: actions/upload-artifact@v6
        with:
          name: release
          if-no-files-found: error
          path: |
            target/release/
            target/lograft-image-*.tar

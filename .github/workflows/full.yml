name: Full test tier

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade test builds the previous release.
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version-file: clients/go/go.mod
      # .ci/s3 installs its S3 server from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
      - run: ./gamut test --full
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: |
            target/gamut/*.log
            target/gamut/parts/*.log
            lab/simulation/failures
            tests/browser/target/pictures

name: Gate

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # Debian 12 with Node. Some slow tests mount disks and create namespaces.
      image: node:26-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v4
        with:
          # The previous release is built from the history, and the history's length selects the slow classes.
          fetch-depth: 0
      - name: Let git read the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: bash .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs
          path: TestResults/ci

name: Models

# The models read no product code, so they run only when they change.
on:
  pull_request:
    paths: [tests/models/**]
  push:
    branches: [main]
    paths: [tests/models/**]

permissions:
  contents: read

jobs:
  models:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container: debian:12
    steps:
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates gcc git libc6-dev spin
      - uses: actions/checkout@v4
      - run: tests/models/run

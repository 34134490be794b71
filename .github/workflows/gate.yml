name: Gate
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      # The lab makes namespaces, and its engines need a /tmp that is no overlay file system.
      options: --privileged --init --cgroupns host --shm-size 2g --volume /tmp
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates curl git libatomic1 libicu72
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: artifacts/lab

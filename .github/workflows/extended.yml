name: Extended checks
on:
  schedule:
    - cron: 17 1 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  areas:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.read.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: read
        run: |
          names=$(awk '/^[a-z]/ { print $3 }' tests/extended/checks.txt | jq -cnR '[inputs] | unique')
          echo "names=$names" >> "$GITHUB_OUTPUT"
  checks:
    needs: areas
    strategy:
      fail-fast: false
      matrix:
        area: ${{ fromJSON(needs.areas.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 360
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
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run-extended --area "$AREA"
        env:
          AREA: ${{ matrix.area }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.area }}
          path: |
            artifacts/extended
            tests/extended/checks.txt

name: Platforms
on:
  schedule: [{cron: "0 3 * * 1"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  check:
    strategy:
      fail-fast: false
      matrix: {target: [check-first-use, check-debian13, check-arm64]}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: buildpack-deps:bookworm
      options: --init --privileged --shm-size=4g
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: make ${{ matrix.target }}

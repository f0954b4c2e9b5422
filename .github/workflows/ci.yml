name: CI
on:
  push: {branches: [main]}
  pull_request:
permissions: {contents: read}
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    container:
      image: buildpack-deps:bookworm
      options: --init --privileged --shm-size=4g --volume /dev:/dev   # The tests create namespaces and loop devices.
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with: {name: test-logs, path: build/release/test-logs}

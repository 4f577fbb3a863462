# A simulator that has changed must still catch every planted bug.
name: Simulators
on:
  push:
    branches: [main]
    paths: ["**/src/test/java/**/sim/**", "**/src/test/java/**/planted/**", "sanity-tests/planted*/**"]
  pull_request:
    paths: ["**/src/test/java/**/sim/**", "**/src/test/java/**/planted/**", "sanity-tests/planted*/**"]
permissions:
  contents: read
jobs:
  planted:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: ./.github/actions/toolchain
      - run: .ci/as-root deploy/dev/verify planted planted-controller

name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The ASHLAR_SEED of a run to repeat
permissions:
  contents: read
jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false} # upgrade checks build earlier releases
      - uses: ./.github/actions/toolchain
        with: {free-space: true}
      - run: .ci/as-root deploy/dev/verify --all --part ${{ matrix.part }}/${{ strategy.job-total }}
        env:
          ASHLAR_KUBERNETES_FROM: source
          ASHLAR_SEED: ${{ inputs.seed || format('{0}0000', github.run_number) }}
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: part-${{ matrix.part }}
          path: target/*-logs
  explore:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: ./.github/actions/toolchain
      - run: .ci/as-root deploy/dev/explore 120
      - if: failure()
        uses: actions/upload-artifact@v6
        with: {name: explore, path: target/explore-logs}

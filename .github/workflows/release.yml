name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  all: # with the planted bugs and the rotation, which CI leaves out
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false} # upgrade checks build earlier releases
      - uses: ./.github/actions/toolchain
      - run: .ci/as-root deploy/dev/verify --all --no-guests --no-benchmarks --part ${{ matrix.part }}/${{ strategy.job-total }}
        env:
          ASHLAR_SEED: "1"
      - if: failure()
        uses: actions/upload-artifact@v4
        with: {name: "part-${{ matrix.part }}", path: target/*-logs}
  publish:
    needs: [ci, all]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: ./.github/actions/toolchain
      - run: .ci/as-root .ci/publish
        env:
          GH_TOKEN: ${{ github.token }}

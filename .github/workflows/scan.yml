# Fails if the image's SBOM has a serious advisory for which a fixed version exists.
name: Scan
on:
  schedule:
    - cron: "37 4 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  sbom:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: ./.github/actions/toolchain
      - run: .ci/as-root deploy/image/build
      - uses: anchore/scan-action@v7
        with:
          sbom: target/image/rootfs/usr/share/sbom/ashlar.cdx.json
          only-fixed: true
          severity-cutoff: high
          output-format: table

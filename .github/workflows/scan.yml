# Fails if the image's SBOM, or an image that the chart names, has a serious advisory for which a fixed version exists.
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
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      images: ${{ steps.list.outputs.images }}
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - id: list
        run: |
          images=$(sed -n 's/^ *image: //p' deploy/helm/ashlar/values.yaml | jq -Rcn '[inputs]')
          echo "images=$images" >>"$GITHUB_OUTPUT"
  sidecars:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        image: ${{ fromJSON(needs.list.outputs.images) }}
    steps:
      - uses: anchore/scan-action@v7
        with:
          image: ${{ matrix.image }}
          only-fixed: true
          severity-cutoff: high
          output-format: table
  go: # only tests use these modules, so an advisory holds up no release
    if: github.ref_type != 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: anchore/scan-action@v7
        with:
          path: sanity-tests
          only-fixed: true
          severity-cutoff: high
          output-format: table

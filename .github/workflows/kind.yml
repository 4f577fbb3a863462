name: kind
on:
  schedule:
    - cron: "47 3 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  getting-started:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: azure/setup-helm@v4
      - uses: helm/kind-action@v1
        with: {install_only: true}
      # The three nodes allocate 30 GiB.
      - name: Make space for the pools
        run: |
          sudo rm -rf /usr/local/lib/android /usr/share/dotnet /opt/ghc /opt/hostedtoolcache/CodeQL
          df -h /
      - run: sanity-tests/kubernetes/on-kind
      - if: failure()
        run: kind export logs target/kind-logs
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: kind-${{ matrix.runner }}
          path: target/kind-logs

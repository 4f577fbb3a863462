name: Toolchain
description: The JDK, Go, Node.js and Python, with the download caches. The scripts install everything else.
inputs:
  free-space:
    description: Removes unused SDKs. A runner is promised 14 GB, and the pools of the laptop check take 30 GiB.
    default: "false"
runs:
  using: composite
  steps:
    - if: inputs.free-space == 'true'
      shell: bash
      run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /opt/ghc /opt/hostedtoolcache/CodeQL && df -h /
    - uses: actions/setup-java@v5
      with: {distribution: temurin, java-version: "25"}
    - uses: actions/setup-go@v6
      with: {go-version: "1.27", cache: false}
    - uses: actions/setup-node@v6
      with: {node-version: "26"}
    - uses: actions/setup-python@v6
      with: {python-version-file: .python-version}
    - uses: actions/cache@v5
      with:
        path: |
          ~/.m2/repository
          ~/.cache/ashlar/kubernetes
        key: ${{ github.job }}-${{ hashFiles('pom.xml', 'sanity-tests/kubernetes/tools/**', 'sanity-tests/kubernetes/lib/tools', 'sanity-tests/kubernetes/ecosystem/**') }}
        restore-keys: ${{ github.job }}-

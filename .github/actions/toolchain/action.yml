name: Toolchain
description: The JDK, Go and Node.js, with the download caches. The scripts install everything else.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with: {distribution: temurin, java-version: "25"}
    - uses: actions/setup-go@v6
      with: {go-version: "1.26", cache: false}
    - uses: actions/setup-node@v6
      with: {node-version: "22"}
    - uses: actions/cache@v4
      with:
        path: |
          ~/.m2/repository
          ~/.cache/ashlar/kubernetes
        key: ${{ github.job }}-${{ hashFiles('pom.xml', 'sanity-tests/kubernetes/tools/**', 'sanity-tests/kubernetes/lib/tools', 'sanity-tests/kubernetes/ecosystem/**') }}
        restore-keys: ${{ github.job }}-

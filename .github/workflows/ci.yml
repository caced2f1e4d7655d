name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part: [gate, engine, isolated, connectors, packages, server, extended-engine, extended-connectors, extended-server, cluster, moves, extended-isolated]
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # .ci/run installs Debian's packages as root, and tests the image and a second machine in namespaces of its own.
    container:
      image: debian:12
      options: --init --privileged --shm-size=1g
    env:
      LANG: C.UTF-8
      CI_MAVEN_REPOSITORY: /opt/maven-repository
    steps:
      - name: Install basic tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git procps zstd
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Cache the libraries
        uses: actions/cache@v4
        with:
          path: /opt/maven-repository
          key: maven-${{ matrix.part }}-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-${{ matrix.part }}-
      - name: Cache the programs that Debian lacks
        if: matrix.part != 'gate'
        uses: actions/cache@v4
        with:
          path: /opt/millrace-test-programs
          key: programs-${{ hashFiles('.ci/install-programs') }}
      - run: .ci/run ${{ matrix.part }}
      - name: Keep this build out of the cache
        run: rm -rf "$CI_MAVEN_REPOSITORY/io/millrace"
      - name: Keep the test reports
        if: failure() || hashFiles('target/flaky/*') != ''
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.part }}
          path: |
            target/build.log
            **/target/first-failures
            **/target/surefire-reports

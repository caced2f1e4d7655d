name: Soak

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      minutes:
        description: How long to run
        default: '180'

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # .ci/install-programs installs Debian's packages as root.
    container:
      image: debian:12
      options: --init --shm-size=1g
    env:
      LANG: C.UTF-8
      MILLRACE_TEST_PROGRAMS: /opt/millrace-test-programs
      MINUTES: ${{ inputs.minutes || '180' }}
    steps:
      - name: Install basic tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git procps
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/install-programs
      - run: .ci/soak "$MINUTES"
      - name: Keep the output of what failed
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: soak-reports
          path: |
            target/soak
            **/target/surefire-reports

name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # The tests use Debian's servers, and the test hosts are made from Debian's packages.
      image: debian:12
      # The test hosts need namespaces and cgroups, and mount file systems.
      options: --init --privileged --cgroupns=host
    steps:
      - name: Install what the next steps need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git procps
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25}
      - name: Install Maven
        env:
          VERSION: 3.10.3
        run: |
          curl -fsS "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$VERSION/apache-maven-$VERSION-bin.tar.gz" | tar -xz -C /opt
          echo "/opt/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
      # For the clients in the tests.
      - uses: actions/setup-go@v6
        with: {go-version: "1.27", cache: false}
      - uses: actions/setup-node@v6
        with: {node-version: 26}
      # For OpenTofu and actionlint.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install Python
        run: |
          micromamba create --quiet --yes --prefix /opt/python --override-channels --channel conda-forge "python=$(cat .python-version)"
          echo /opt/python/bin >>"$GITHUB_PATH"
      - name: Run the checks
        run: .ci/run
      - name: Keep the reports of a failed run
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: |
            ec2cluster-*/**/target/*-reports/*.txt
            ec2cluster-cli/target/hosts/*/*.log

name: CI

on:
  push:
    branches: [main]
  pull_request:
  # The nightly workflow calls this one for each part of the full run.
  workflow_call:
    inputs:
      part:
        type: string
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      # The tests use Debian's servers, and the test hosts are made from Debian's packages.
      image: debian:12
      # The test hosts need namespaces and cgroups, and mount file systems.
      options: --init --privileged --cgroupns=host
    steps:
      - name: Install a JDK and Maven
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git maven openjdk-17-jdk-headless procps
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build earlier commits.
          fetch-depth: 0
          persist-credentials: false
      # For OpenTofu and actionlint.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run the checks
        env:
          PART: ${{ inputs.part }}
          CI_FULL: ${{ inputs.part && '1' || '' }}
          # Each night has other samples.
          CI_SEED: ${{ inputs.part && github.run_number || 1 }}
        run: .ci/run ${PART:+"$PART"}
      - name: Keep the reports of a failed run
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ inputs.part || 'commit' }}
          path: |
            ec2cluster-*/target/*-reports/*.txt
            ec2cluster-cli/target/hosts/*/*.log

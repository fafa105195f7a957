# Runs .ci/run as root on Debian 12, where it installs the programs that the tests drive.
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
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      # Tests mount small disks, make network namespaces, and kill processes whose children must be reaped.
      options: --privileged --init --shm-size=10g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install Git and Python
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git python3 python3-venv
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: .ci/run

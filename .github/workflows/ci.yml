# Runs what .ci/run and `scripts/test.sh --slower` do, with one job for each tier and one for the manual. Once a week, or on request, it runs the tier `exhaustive` instead of the others.
# As there, no failed part stops another, each test has a time limit, and scripts/test.sh passes --maxfail, since CI is set.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  quick:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { system: ubuntu-24.04, python: "3.11" }
          - { system: ubuntu-24.04, python: "3.14" }
          - { system: macos-15, python: "3.14" }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      - run: ./scripts/test.sh

  manual:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      - run: ./scripts/site.sh

  tier:
    strategy:
      fail-fast: false
      matrix:
        tier: ${{ fromJSON(contains('schedule workflow_dispatch', github.event_name) && '["exhaustive"]' || '["default", "e2e", "resilience", "proofs"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.tier == 'exhaustive' && 360 || 90 }}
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
      - if: matrix.tier == 'default'
        run: ./scripts/test.sh --install-programs --full
      - if: matrix.tier != 'default'
        run: ./scripts/test.sh --install-programs --tier ${{ matrix.tier }}

# Fails if a package of the lock has a known vulnerability. CONTRIBUTING.md says how to take the update.
name: Advisories

on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  pip-audit:
    strategy:
      fail-fast: false
      matrix:
        python: ["3.11", "3.14"] # the lock has other versions for each, and pip-audit reads only its own
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      - run: python -m pip install "pip-audit~=2.9"
      - run: python -m pip_audit --strict --disable-pip --require-hashes --requirement requirements.lock

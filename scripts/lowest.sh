#!/bin/sh
# With the lowest versions that both packages allow: a demonstration election, and the tests of the tables, the web API
# and the voting site. Arguments go to pytest in place of those tests.
# They need the programs that `test.sh --install-programs --tier e2e` installs.
set -eu
cd "$(dirname "$0")/.."
VENV=${VENV:-.venv/lowest}
"${PYTHON:-python3}" -m venv "$VENV"
"$VENV/bin/python" scripts/parts/lowest.py > "$VENV/lowest.txt"
"$VENV/bin/python" -m pip install --quiet --disable-pip-version-check uv # pip searches for minutes among old versions
"$VENV/bin/uv" pip install --quiet --python "$VENV/bin/python" -e . -e ./site -r "$VENV/lowest.txt"
"$VENV/bin/evote" demo --parameters toy-512 --voters 12
. scripts/parts/programs.sh
require_programs all
[ $# -gt 0 ] || set -- tests/web tests/examples tests/site tests/desk tests/released tests/cli/test_table_import.py tests/cli/test_documents.py tests/cluster
unset PYTHONDONTWRITEBYTECODE
exec "$VENV/bin/python" -m pytest -n auto --dist worksteal --tier default --tier e2e --tier resilience -W default::DeprecationWarning "$@" # old libraries warn of each other

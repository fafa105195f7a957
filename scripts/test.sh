#!/bin/sh
# Every check of the project on a fresh machine: style, types, import rules, tests. Arguments go to pytest.
EXTRAS='.[dev]' SITE=1
(cd "$(dirname "$0")" && . ./parts/postgres.sh && . ./parts/browser.sh) & # what is missing is installed meanwhile
. "$(dirname "$0")/parts/environment.sh"
unset PYTHONDONTWRITEBYTECODE # the tests start a thousand processes: everything is compiled once for all
PYTHONPYCACHEPREFIX=$("$VENV/bin/python" -c 'import sys; print(sys.prefix + "/compiled")')
export PYTHONPYCACHEPREFIX PYDANTIC_DISABLE_PLUGINS=1 # none of them searches all packages for one
"$VENV/bin/ruff" check .
"$VENV/bin/ruff" format --check src site tests benchmarks examples
"$VENV/bin/mypy"
"$VENV/bin/lint-imports"
wait
. scripts/parts/postgres.sh
. scripts/parts/browser.sh
has_room_in_memory() {
    df -Pk /dev/shm 2>/dev/null | awk 'END { exit $4 < 8000000 }' && ! grep -q ' /dev/shm .*noexec' /proc/mounts
}
if [ -z "${TMPDIR:-}" ] && has_room_in_memory; then # the tests write and sync millions of small files
    TMPDIR=$(mktemp -d /dev/shm/evote.XXXX)
    chmod 1777 "$TMPDIR" # PostgreSQL runs as another user
    export TMPDIR
    set -- --basetemp "$TMPDIR/t" "$@" # short: sockets lie below it
    trap 'rm -rf "$TMPDIR"' EXIT
    trap 'exit 130' INT TERM
fi
"$VENV/bin/python" -m pytest -n 3 --dist worksteal --benchmark-disable "$@"

#!/bin/sh
# Style, types, import rules and the default tier of the tests, on a fresh machine. tests/README.md describes the tiers.
#   --tier NAME   run this tier instead, without the other checks; may be repeated
#   --run-slow    run all tiers
#   --shuffle     run the tests in random order
#   --coverage    also report the line coverage of library and site
# Other arguments go to pytest.
tiers=default checks=1 complete=--complete coverage=
for argument; do
    shift
    case $argument in
    --shuffle) set -- "$@" -p randomly && continue ;;
    --coverage) coverage=1 && set -- "$@" --cov --cov-report= && continue ;;
    --tier | --tier=*) tiers=all checks= complete= ;;
    --run-slow) tiers=all ;;
    -q | -v | -x | --durations=* | --randomly-seed=*) ;;
    *) complete= ;; # it may select only some tests
    esac
    set -- "$@" "$argument"
done

. "$(dirname "$0")/parts/programs.sh"
install_programs $tiers & # while pip works
EXTRAS='.[dev]' SITE=1
. "$(dirname "$0")/parts/environment.sh"
wait
require_programs $tiers
[ -z "$missing" ] || complete= # what skipped tests cover would be missed

unset PYTHONDONTWRITEBYTECODE # compile once, for all workers and all the processes that they start
PYTHONPYCACHEPREFIX=$(cd "$VENV" && pwd)/compiled
export PYTHONPYCACHEPREFIX PYDANTIC_DISABLE_PLUGINS=1 # no process searches all packages for a plugin
has_room_in_memory() {
    df -Pk /dev/shm 2>/dev/null | awk 'END { exit $4 < 8000000 }' && ! grep -q ' /dev/shm .*noexec' /proc/mounts
}
if [ -z "${TMPDIR:-}" ] && has_room_in_memory; then # the tests write and sync very many small files
    TMPDIR=$(mktemp -d /dev/shm/evote.XXXX)
    chmod 1777 "$TMPDIR" # PostgreSQL runs as another user
    export TMPDIR
    set -- --basetemp "$TMPDIR/t" "$@" # short: sockets lie below it
    trap 'rm -rf "$TMPDIR"' EXIT
    trap 'exit 130' INT TERM
fi

status=0
if [ -n "$checks" ]; then
    "$VENV/bin/ruff" check .
    "$VENV/bin/ruff" format --check src site tests benchmarks examples
    { "$VENV/bin/mypy" && "$VENV/bin/lint-imports"; } >"$VENV/types.log" 2>&1 & # beside the tests
    types=$!
fi
"$VENV/bin/python" -m pytest -n auto --maxprocesses 8 --dist worksteal --benchmark-disable $complete "$@" || status=$?
if [ -n "$checks" ]; then
    if wait $types; then echo "Style, types and import rules are right."; else cat "$VENV/types.log" && status=1; fi
fi
if [ -n "$coverage" ]; then
    for part in src/evote site/voting_site; do
        echo "Lines run in $part: $("$VENV/bin/coverage" report --include="$part/*" --format=total) %"
    done
    "$VENV/bin/coverage" html
fi
exit $status

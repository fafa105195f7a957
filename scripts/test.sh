#!/bin/sh
# Usage: test.sh [OPTIONS] [PATHS]
# Installs the project into .venv, checks its style, and runs the quick tests of the protocol. See tests/README.md.
#   --full              run the whole default tier, and check types, imports and completeness
#   --rest              run what --full adds to the quick tests; completeness needs both, as in .ci/run
#   --merge             run the few tests of the tiers e2e and resilience that every merge runs: those marked `merge`
#   --slower            run all other tests of the tiers e2e, resilience and proofs, which needs Coq
#   --tier NAME         run only this tier: default, e2e, resilience, proofs, exhaustive or timing; may be repeated
#   --run-slow          run the checks and all tiers
#   --shuffle           run the tests in random order
#   --coverage          as --full, and report the line coverage of library and site
#   --install-programs  as root on Debian, install the programs that the tests need, such as PostgreSQL and Chromium
# Other arguments go to pytest. Paths, which start at the clone, and options such as -k select from the whole tier.
QUICK='unit/core unit/keys unit/ballot unit/tally unit/verify unit/test_five_parts.py unit/test_forged_setup.py
    unit/test_real_election.py property vectors adversarial records/test_selftest_archive.py web/test_elections.py
    architecture/test_readme.py'
quick=1 full= rest= share= tiers= timing= checks=1 complete=--complete coverage= install= before=
for argument; do
    shift
    [ "$before" != --tier ] || argument=--tier=$argument
    before=$argument
    case $argument in
    -h | --help) sed -n '2,13s/^# //p' "$0" && exit ;;
    --full) quick= full=1 rest= ;;
    --rest) quick= rest=1 ;;
    --merge | --slower) quick= share="$share$argument" checks= complete= ;;
    --install-programs) install=1 ;;
    --tier) ;;
    --tier=timing) quick= timing=1 checks= complete= ;;
    --tier=*) quick= tiers="$tiers $argument" checks= complete= ;;
    --run-slow) quick= tiers="--tier=default --tier=e2e --tier=resilience --tier=proofs --tier=exhaustive" timing=1 ;;
    --shuffle) set -- "$@" -p randomly ;;
    --coverage) quick= coverage=1 && set -- "$@" --cov --cov-report= ;;
    -q | -v | -vv | -s | -x | -r?* | -n?* | --tb=* | --durations=* | --maxfail=* | --timeout=* | --randomly-seed=* | --cov-* | --cost=*) set -- "$@" "$argument" ;;
    *) quick= complete= && set -- "$@" "$argument" ;; # it may select only some tests
    esac
done
[ "$before" != --tier ] || { echo "--tier needs a name: default, e2e, resilience, proofs, exhaustive or timing." >&2 && exit 2; }
[ -z "$rest" ] || [ -z "$tiers$timing$coverage" ] || { echo "--rest takes neither a tier nor --coverage." >&2 && exit 2; }
case $share$full$rest$tiers$timing$coverage in
--merge) tiers="--tier=e2e --tier=resilience" ;;
--slower) tiers="--tier=proofs --tier=e2e --tier=resilience" ;;
--merge* | --slower*) echo "Run --merge or --slower without the other, --full, --rest, --tier, --run-slow and --coverage." >&2 && exit 2 ;;
esac
[ -n "$tiers$timing" ] || tiers=--tier=default
case $tiers in *=proofs*) with_coq=1 ;; *) with_coq= ;; esac
case $(echo $tiers$timing | sed 's/--tier=proofs//g; s/ //g') in
'') programs_for=proofs && set -- -o testpaths=tests/proofs "$@" ;; # collecting all other tests takes long
--tier=default) programs_for=default ;;
*) programs_for=all ;;
esac
if [ -n "$quick" ]; then
    programs_for=quick complete=
    for path in $QUICK; do set -- "$@" "tests/$path"; done
elif [ -n "$rest" ]; then
    for path in $QUICK; do set -- "$@" "--ignore=tests/$path"; done
elif [ "$share" = --merge ]; then
    programs_for=merge
    marked=$(cd "$(dirname "$0")/.." && grep -rlF --include='test_*.py' mark.merge tests | sort | xargs)
    set -- -m merge -o "testpaths=$marked" "$@" # collecting all other tests takes long
elif [ "$share" = --slower ]; then
    set -- -m 'proofs or not merge' "$@"
fi
if [ -n "$quick$rest" ]; then # only both parts together are complete, so .ci/run gives them a common folder
    if [ -n "${EVOTE_TEST_RUN:-}" ]; then set -- "$@" "--used=$EVOTE_TEST_RUN/used.json"; else complete=; fi
fi
[ -z "${CI:-}${EVOTE_TEST_RUN:-}" ] || set -- --maxfail=10 "$@" # a broken page can make each of its tests wait for minutes

types= scratch=
trap '[ -z "$types" ] || kill $types 2>/dev/null || true; wait; [ -z "$scratch" ] || rm -rf "$scratch"' EXIT
trap 'exit 130' INT TERM
. "$(dirname "$0")/parts/programs.sh"
if [ -n "$install" ]; then
    install_programs $programs_for & # while pip works
fi
EXTRAS='.[dev]' SITE=1
. "$(dirname "$0")/parts/environment.sh"
wait
require_programs $programs_for
if [ $programs_for = merge ] || [ $programs_for = all ]; then
    install_patroni
    # These tests often wait for servers and leases, so one more worker keeps the processors busy.
    export PYTEST_XDIST_AUTO_NUM_WORKERS="${PYTEST_XDIST_AUTO_NUM_WORKERS:-$(($(getconf _NPROCESSORS_ONLN) + 1))}"
fi
[ -z "$with_coq" ] || [ -z "$(missing_packages proofs)" ] || { echo "The proofs were not checked." >&2 && exit 1; }
[ -z "$missing" ] || complete= # what skipped tests cover would be missed

unset PYTHONDONTWRITEBYTECODE # compile once, for all workers and all the processes that they start
PYTHONPYCACHEPREFIX=$VENV/compiled
export PYTHONPYCACHEPREFIX PYDANTIC_DISABLE_PLUGINS=1 # no process searches all packages for a plugin
. scripts/parts/scratch.sh
if has_scratch_in_memory; then
    scratch=$(mktemp -d /dev/shm/evote.XXXX)
    chmod 1777 "$scratch" # PostgreSQL runs as another user
    export TMPDIR="$scratch"
    set -- --basetemp "$scratch/t" "$@" # short: sockets lie below it
fi

status=0 failures=
failed() { status=$1 failures="${failures:+$failures, }$2"; } # a failed step does not keep the others from running
times >"$VENV/times.log" # the installation is not counted
if [ -n "$checks" ]; then
    "$VENV/bin/ruff" check . || failed $? "ruff check"
    "$VENV/bin/ruff" format --check src site proofs tests benchmarks examples || failed $? "ruff format"
fi
if [ -n "$checks" ] && [ -z "$quick" ]; then
    "$VENV/bin/lint-imports" >"$VENV/checks.log" || { failed $? "import rules" && cat "$VENV/checks.log"; }
    "$VENV/bin/mypy" >"$VENV/checks.log" 2>&1 & # beside the tests
    types=$!
fi
if [ -n "$tiers" ]; then
    "$VENV/bin/python" -m pytest -n auto --maxprocesses 8 --dist worksteal --benchmark-disable $tiers $complete "$@" || failed $? tests
fi
if [ -n "$types" ]; then
    wait $types || { failed $? types && cat "$VENV/checks.log"; }
    case $failures in '' | tests) echo "Style, types and import rules are right." ;; esac
    types=
fi
if [ -n "$timing" ]; then # alone, in one process; 5 means that the paths given have no such test
    "$VENV/bin/python" -m pytest --tier=timing "$@" || { code=$? && [ $code = 5 ] && [ -n "$tiers" ]; } || failed $code "timing tests"
fi
if [ -n "$coverage" ]; then
    for part in src/evote site/voting_site; do
        echo "Lines run in $part: $("$VENV/bin/coverage" report --include="$part/*" --format=total) %"
    done
    "$VENV/bin/coverage" html
fi
times >>"$VENV/times.log" # its second line gives the children's user and system time, as 1m2.5s
awk -F '[ms ]+' 'NR % 2 == 0 { used = 60 * ($1 + $3) + $2 + $4 - used } END { printf "This run used %d core-seconds.\n", used }' "$VENV/times.log"
[ $status = 0 ] || echo "FAILED: $failures. See above."
if [ -n "$quick" ]; then
    echo "Not run: types, imports, and most tests of the office, commands and site (./scripts/test.sh --full); browsers, crash recovery and Coq (--merge and --slower)."
fi
exit $status

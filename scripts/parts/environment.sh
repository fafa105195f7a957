# Makes the virtual environment $VENV, and installs into it the library with $EXTRAS, and the site if $SITE is set.
# All versions are those of requirements.lock; install.py says what else $EXTRAS can be.
# Sourced by the other scripts. It leaves them in the clone; the caller's folder is $CALLER.
set -eu
CALLER=$PWD
cd "$(dirname "$0")/.."
PYTHON=${PYTHON:-python3}
VENV=${VENV:-.venv}
if [ ! -x "$VENV/bin/python" ] || [ ! -x "$VENV/bin/pip" ]; then
    "$PYTHON" -c 'import sys; sys.exit(sys.version_info < (3, 11))' || {
        echo "evote needs Python 3.11 to 3.14; set PYTHON to one." >&2
        exit 2
    }
    "$PYTHON" -m venv "$VENV"
fi
VENV=$(cd "$VENV" && pwd)
"$VENV/bin/python" scripts/parts/install.py "$EXTRAS" ${SITE:+./site}

# Makes the virtual environment $VENV and installs $EXTRAS into it, and the site if $SITE is set. Sourced by the other scripts.
set -eu
cd "$(dirname "$0")/.."
PYTHON=${PYTHON:-python3}
VENV=${VENV:-.venv}
"$PYTHON" -c 'import sys; sys.exit(sys.version_info < (3, 11))' || {
    echo "evote needs Python 3.11 or later; set PYTHON to one." >&2
    exit 2
}
[ -x "$VENV/bin/python" ] || "$PYTHON" -m venv "$VENV"
"$VENV/bin/python" -m pip install --quiet --no-compile --disable-pip-version-check -e "$EXTRAS" ${SITE:+-e ./site}

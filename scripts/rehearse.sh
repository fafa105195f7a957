#!/bin/sh
# Three whole elections through the guided sessions, by a program that answers as nervous people do. Arguments: 1, 2, 3.
EXTRAS='.[dev]'
. "$(dirname "$0")/parts/environment.sh"
unset PYTHONDONTWRITEBYTECODE
PYTHONPATH=tests exec "$VENV/bin/python" -m terminal_faults.elections "$@"

#!/bin/sh
# Usage: lock.sh [--upgrade-package NAME]... [--upgrade]
# Writes requirements.lock from both pyproject.toml. Versions that still fit are kept, unless an option says otherwise.
#   --upgrade-package NAME   take the newest version of this package
#   --upgrade                take the newest version of all
case " $* " in *" -h "* | *" --help "*) sed -n '2,5s/^# //p' "$0" && exit ;; esac
EXTRAS='.[lock]'
. "$(dirname "$0")/parts/environment.sh"
PYTHONPATH=scripts/parts exec "$VENV/bin/python" scripts/make/lock.py "$@"

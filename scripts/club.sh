#!/bin/sh
# A members' site with embedded votes, on a fresh machine: makes the environment, and starts examples/club with its scheduler,
# on a temporary SQLite database under a temporary key.
EXTRAS='.[web]'
. "$(dirname "$0")/parts/environment.sh"
exec "$VENV/bin/python" examples/club/demo.py "$@"

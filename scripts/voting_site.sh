#!/bin/sh
# A voting site with an election that is open, on a fresh machine: makes the environment, the election, and serves both.
EXTRAS='.[site]'
. "$(dirname "$0")/parts/environment.sh"
PYTHONPATH=examples exec "$VENV/bin/python" -m voting_site.demo "$@"

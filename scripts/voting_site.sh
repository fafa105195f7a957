#!/bin/sh
# A voting site with an election that is open, on a fresh machine: makes the environment, the election, and serves both.
EXTRAS=. SITE=1
. "$(dirname "$0")/parts/environment.sh"
cd "$CALLER" # paths among the arguments start there
exec "$VENV/bin/evote-site" demo "$@"

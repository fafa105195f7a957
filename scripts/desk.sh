#!/bin/sh
# The organiser's desk on a fresh machine: makes the environment, and opens the desk in a browser.
EXTRAS=. SITE=1
. "$(dirname "$0")/parts/environment.sh"
cd "$CALLER" # paths among the arguments start there
exec "$VENV/bin/evote-site" desk "$@"

#!/bin/sh
# A voting site on a fresh machine: makes the environment, and serves the site in a folder, which may be new.
EXTRAS=. SITE=1
. "$(dirname "$0")/parts/environment.sh"
cd "$CALLER" # paths among the arguments start there
exec "$VENV/bin/evote-site" serve "$@"

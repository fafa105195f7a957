#!/bin/sh
# A whole election on a fresh machine: makes the environment, then runs `evote demo` with the arguments given.
EXTRAS='.[documents]'
. "$(dirname "$0")/parts/environment.sh"
cd "$CALLER" # paths among the arguments start there
exec "$VENV/bin/evote" demo "$@"

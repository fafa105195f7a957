#!/bin/sh
# The documentation as a website, on a fresh machine: open build/manual/index.html, or put the folder on any web server.
EXTRAS='.[docs]'
. "$(dirname "$0")/parts/environment.sh"
rm -rf build/manual
exec "$VENV/bin/python" -m sphinx -q -E -W --keep-going -c scripts/site -d build/doctrees . build/manual

#!/bin/sh
# The software that runs with each wheel in dist/, as a CycloneDX list beside it: installs the wheel with its part of the lock, and lists them.
EXTRAS='.[release]'
. "$(dirname "$0")/parts/environment.sh"
installed=$(mktemp -d)
trap 'rm -rf "$installed"' EXIT
"$PYTHON" -m venv --without-pip "$installed"
install() { "$VENV/bin/python" -m pip --python "$installed/bin/python" install --quiet --disable-pip-version-check --no-deps "$@"; }
list() { # wheel, its pyproject.toml, its kind, its part of the lock
    "$VENV/bin/python" scripts/parts/lock_file.py "$4" >"$installed/requirements.txt"
    install --require-hashes --requirement "$installed/requirements.txt"
    install "$1"
    env -u SOURCE_DATE_EPOCH "$VENV/bin/cyclonedx-py" environment --pyproject "$2" --mc-type "$3" \
        --output-reproducible --output-file "${1%-py3-none-any.whl}.cdx.json" "$installed/bin/python"
}
list dist/evote-*.whl pyproject.toml library library
list dist/evote_site-*.whl site/pyproject.toml application site

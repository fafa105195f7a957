#!/bin/sh
# The software that runs with each wheel in dist/, as a CycloneDX list beside it: installs the wheel and lists what came along.
EXTRAS='.[release]'
. "$(dirname "$0")/parts/environment.sh"
installed=$(mktemp -d)
trap 'rm -rf "$installed"' EXIT
"$PYTHON" -m venv --without-pip "$installed"
list() { # wheel, its pyproject.toml, its kind
    "$VENV/bin/python" -m pip --python "$installed/bin/python" install --quiet --disable-pip-version-check "$1"
    env -u SOURCE_DATE_EPOCH "$VENV/bin/cyclonedx-py" environment --pyproject "$2" --mc-type "$3" \
        --output-reproducible --output-file "${1%-py3-none-any.whl}.cdx.json" "$installed/bin/python"
}
list dist/evote-*.whl pyproject.toml library
list dist/evote_site-*.whl site/pyproject.toml application

#!/bin/sh
# The software that runs with the wheel in dist/, as a CycloneDX list beside it: installs the wheel alone and lists what came along.
EXTRAS='.[release]'
. "$(dirname "$0")/parts/environment.sh"
installed=$(mktemp -d)
trap 'rm -rf "$installed"' EXIT
"$PYTHON" -m venv --without-pip "$installed"
wheel=$(ls dist/*.whl)
"$VENV/bin/python" -m pip --python "$installed/bin/python" install --quiet --disable-pip-version-check "$wheel"
env -u SOURCE_DATE_EPOCH "$VENV/bin/cyclonedx-py" environment --pyproject pyproject.toml --mc-type library \
    --output-reproducible --output-file "${wheel%-py3-none-any.whl}.cdx.json" "$installed/bin/python"

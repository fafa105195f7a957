#!/bin/sh
# The source distribution, the wheels of library and site, and the trustee's page, into dist/: the same bytes from the same commit, wherever it is built.
EXTRAS='.[release]'
. "$(dirname "$0")/parts/environment.sh"
if [ -n "$(git status --porcelain)" ]; then
    echo "Commit or stash your changes first: what is in dist/ must follow from a commit." >&2
    exit 1
fi
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH
rm -rf dist
"$VENV/bin/python" -m hatchling build
(cd site && "$VENV/bin/python" -m hatchling build -t wheel -d ../dist)
cp src/evote/web/trustee.html dist/
(cd dist && sha256sum -- *.whl *.tar.gz trustee.html)

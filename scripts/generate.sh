#!/bin/sh
# Usage: generate.sh [STEP]...
# Writes the generated files anew. Steps run in this order, each after a change to what it names; by default, the first five.
#   messages    a message, or its translation; stops if one lacks a translation
#   client      the browser client, the checker, the trustee's page, a script of the voter's screens, or a package that they bundle; needs npm
#   reference   a regime or a stage, for the manual's tables
#   formats     a published format: the schemas and the test vectors
#   tutorial    a guided session
#   minutes     the minutes, for the examples in the manual
#   pictures    how the site or the trustee's page looks; needs Chromium and Caddy, and no test checks them
usage() { sed -n '2,10s/^# //p' "$0"; }
for step; do # first, so that a question or a typo installs nothing
    case $step in
    -h | --help) usage && exit ;;
    messages | client | reference | formats | tutorial | minutes | pictures) ;;
    *) echo "Not understood: $step" >&2 && usage >&2 && exit 2 ;;
    esac
done
steps=${*:-messages client reference formats tutorial}
EXTRAS='.[dev]' SITE=1
. "$(dirname "$0")/parts/environment.sh"

wanted() { case " $steps " in *" $1 "*) echo "Generating: $1" >&2 ;; *) return 1 ;; esac; }
generate() { for name; do "$VENV/bin/python" "scripts/make/$name.py"; done; }

if wanted messages; then # before the client: the checker embeds the voters' languages
    generate catalogues site_catalogue voter_catalogues
fi
if wanted client; then
    (
        cd clients/js
        npm ci --silent
        node trustee/vendor/make.js
        node checker/vendor/make.js
        for task in types check checker trustee screens; do npm run --silent "$task"; done
    )
fi
if wanted reference; then
    generate tables
fi
if wanted formats; then
    generate schemas
    "$VENV/bin/python" tests/vectors/make.py
fi
if wanted tutorial; then
    EVOTE_WRITE_TUTORIAL=1 "$VENV/bin/python" -m pytest -q tests/wizard/test_tutorial.py
fi
if wanted minutes; then
    generate minutes_example
fi
if wanted pictures; then
    generate site_pictures desk_pictures trustee_pictures
fi

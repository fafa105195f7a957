#!/bin/sh
# Usage: standby.sh [--takeovers N]
# Holds a vote on two servers, kills the active one, goes on voting, counts and verifies. It first installs what is missing.
# The servers listen on loopback, and are removed at the end.
#   --takeovers N   from 1 to 20, by default 2; every second one also kills the primary database
usage() { sed -n '2,5s/^# //p' "$0"; }
case " $* " in # first, so that a question or a typo installs nothing
*" -h "* | *" --help "*) usage && exit ;;
"  " | " --takeovers"[\ =][1-9]" " | " --takeovers"[\ =]1[0-9]" " | " --takeovers"[\ =]"20 ") ;;
*) echo "Not understood: $*" >&2 && usage >&2 && exit 2 ;;
esac
[ "$(uname)" = Linux ] || { echo "This demonstration needs Linux." >&2 && exit 2; }
. "$(dirname "$0")/parts/programs.sh"
install_programs standby
missing=$(missing_packages standby | xargs)
[ -z "$missing" ] || { echo "Some programs are missing. On Debian: sudo apt-get install $missing" >&2 && exit 2; }
EXTRAS='.[dev]' SITE=1
. "$(dirname "$0")/parts/environment.sh"
install_patroni
PYTHONPATH=$PWD/tests:$PWD exec "$VENV/bin/python" -m support.standby.demo "$@"

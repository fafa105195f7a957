#!/bin/sh
# A vote that survives its server, on one Linux machine: installs what is missing, then runs the demonstration.
[ "$(uname)" = Linux ] || { echo "This demonstration needs Linux." >&2 && exit 2; }
. "$(dirname "$0")/parts/programs.sh"
case " $* " in
*" -h "* | *" --help "*) ;;
*)
    install_programs standby
    missing=$(missing_packages standby | xargs)
    [ -z "$missing" ] || { echo "Some programs are missing. On Debian: sudo apt-get install $missing" >&2 && exit 2; }
    ;;
esac
EXTRAS='.[dev]' SITE=1
. "$(dirname "$0")/parts/environment.sh"
PYTHONPATH=$PWD/tests:$PWD exec "$VENV/bin/python" -m support.standby.demo "$@"

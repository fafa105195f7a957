#!/bin/sh
# Usage: install.sh site|patroni FOLDER
# Installs or upgrades a server's software in the virtual environment FOLDER, at the versions of requirements.lock.
#   site      the commands evote and evote-site, as they are in this clone
#   patroni   Patroni, for the databases of a site with a standby; give it a folder of its own
usage() { sed -n '2,5s/^# //p' "$0"; }
case " $* " in *" -h "* | *" --help "*) usage && exit ;; esac
case $#:${1:-}:${2:-} in
2:site:[!-]* | 2:patroni:[!-]*) ;;
*) usage >&2 && exit 2 ;;
esac
case $2 in /*) VENV=$2 ;; *) VENV=$PWD/$2 ;; esac
EXTRAS=--$1 SITE=
. "$(dirname "$0")/parts/environment.sh"

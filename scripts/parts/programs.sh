# The programs that tests drive: PostgreSQL and Chromium for the default tier, more for the others. Sourced by scripts.
has() { PATH=$PATH:/usr/sbin command -v "$1" >/dev/null 2>&1; }
has_chromium() { has chromium || has google-chrome; }
has_system_python() { /usr/bin/python3 -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; }
has_postgres() {
    for programs in "$(dirname "$(command -v initdb || echo /nowhere/initdb)")" \
        /usr/lib/postgresql/*/bin "$(pg_config --bindir 2>/dev/null || echo /nowhere)"; do
        if [ -x "$programs/initdb" ] && [ -x "$programs/postgres" ]; then return 0; fi
    done
    return 1
}

missing_packages() { # Debian's names, for the tiers $1: `quick`, `default`, `merge`, `proofs` or `all`; or for `standby`
    [ "$1" != quick ] || return 0
    if [ -n "${with_coq:-}" ]; then # only the tier `proofs` sets it
        { has coqc && has ocamlfind; } || echo coq # it depends on OCaml, ocamlfind and gcc
        [ -f "$(ocamlfind query zarith 2>/dev/null)/zarith.cmxa" ] || echo libzarith-ocaml-dev # and this on GMP
    fi
    [ "$1" != proofs ] || return 0
    has_postgres || echo postgresql
    if [ "$1" != default ]; then
        has etcd || echo etcd-server
        has haproxy || echo haproxy
        has openssl || echo openssl
        [ "$(id -u)" != 0 ] || has_system_python || echo python3-venv # for Patroni
    fi
    [ "$1" != standby ] || return 0
    has_chromium || has chromium-headless-shell || echo chromium-headless-shell
    [ "$1" != default ] || return 0
    has_chromium || echo chromium
    has npm || echo npm # if its Node is too old, the tests use Playwright's
    has git || echo git
    has etcdctl || echo etcd-client
    [ "$1" = all ] || return 0
    has ip || echo iproute2
    has systemd-analyze || echo systemd
    has mcopy || echo mtools
    has caddy || echo caddy
    has pgbouncer || echo pgbouncer
    { has mariadbd && has mariadb-install-db && has mariadb; } || echo mariadb-server-core mariadb-client-core
    has promtool || echo prometheus
    has nginx || echo nginx-light
    [ -d /usr/share/lemonldap-ng/portal ] || echo liblemonldap-ng-portal-perl # with nginx, it pulls in no server
    perl -MStarlet -MIO::String -MString::Random -e1 2>/dev/null || echo starlet libio-string-perl libstring-random-perl # for that portal
    has firefox-esr || has firefox || echo firefox-esr
    { has WebKitWebDriver && has xvfb-run; } || echo webkit2gtk-driver xvfb xauth
}

install_programs() { # only as root on Debian: nobody is asked for a password
    wanted=$(missing_packages "$1" | xargs)
    [ -n "$wanted" ] && [ "$(id -u)" = 0 ] && has apt-get || return 0
    echo "Installing Debian's $wanted for the tests." >&2
    # No package may start a server of its own; the tests start private ones.
    defaults=/etc/postgresql-common/createcluster.d/evote-tests.conf
    mkdir -p "${defaults%/*}"
    echo "create_main_cluster = false" >"$defaults"
    (
        policy=/usr/sbin/policy-rc.d # systemd ignores RUNLEVEL; an administrator's own policy stays
        if [ ! -e "$policy" ] && [ ! -L "$policy" ]; then
            trap 'rm -f "$policy"' EXIT
            trap 'exit 1' HUP INT TERM
            printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod 755 "$policy"
        fi
        apt-get update -qq && RUNLEVEL=1 DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends $wanted
    ) >/dev/null || echo "They could not be installed." >&2
    rm -f "$defaults"
}

install_patroni() { # into $VENV/patroni, as the guide does; a Patroni of the system is never used
    [ "$(uname)" = Linux ] && has etcd || return 0
    interpreter=$VENV/bin/python
    # Root's tests run it as another user, who may not be able to read root's own Python.
    if [ "$(id -u)" = 0 ] && has_system_python; then interpreter=/usr/bin/python3; fi
    PYTHON=$interpreter ./scripts/install.sh patroni "$VENV/patroni"
}

require_programs() { # sets $missing; a test fails rather than skips if its program is here, and always in CI
    missing=$(missing_packages "$1" | xargs)
    if has_postgres || [ -n "${CI:-}" ]; then export EVOTE_REQUIRE_POSTGRES=1; fi
    if [ -z "$missing" ] || [ -n "${CI:-}" ]; then export EVOTE_REQUIRE_BROWSER=1; fi
    [ -z "$missing" ] || echo "*** Some tests cannot run. On Debian, they need: apt-get install $missing ***" >&2
}

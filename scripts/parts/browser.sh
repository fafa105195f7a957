# Provides browsers, npm, a proxy and FAT tools for the tests, from Debian's packages if they are missing. Sourced by test.sh.
has() { PATH=$PATH:/usr/sbin command -v "$1" >/dev/null 2>&1; }
has_browser() { has chromium || has google-chrome; }

wanted=
has_browser || wanted="$wanted chromium chromium-headless-shell"
has npm || wanted="$wanted npm" # if its Node is too old, the tests use Playwright's
has git || wanted="$wanted git"
has mcopy || wanted="$wanted mtools"
has nginx || wanted="$wanted nginx-light"
has firefox-esr || has firefox || wanted="$wanted firefox-esr"
{ has WebKitWebDriver && has xvfb-run; } || wanted="$wanted webkit2gtk-driver xvfb xauth"
if [ -n "$wanted" ] && [ "$(id -u)" = 0 ] && has apt-get; then
    echo "For the tests, installing Debian's$wanted." >&2
    {
        apt-get update -qq
        # RUNLEVEL=1: installed, and not started
        RUNLEVEL=1 DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends $wanted
    } >/dev/null || echo "They could not be installed." >&2
fi
if has_browser && has nginx; then
    export EVOTE_REQUIRE_BROWSER=1
else
    echo "*** NO BROWSER OR NO NGINX: their tests are skipped. Debian: apt-get install chromium nginx-light ***" >&2
fi

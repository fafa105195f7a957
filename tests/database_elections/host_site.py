# SPDX-License-Identifier: GPL-3.0-or-later
"""An integrator's program: `python host_site.py KIND URL [SOCKET]`, with `EVOTE_DATABASE` and `EVOTE_KEY`.

The cookie `member` says who is signed in. Under Django, a middleware refuses whoever has the cookie `second-step=due`.
`CLOCK_AHEAD` puts this machine's clock ahead by some seconds.
"""

from __future__ import annotations

import logging
import os
import socket
import sys
import time
from http.cookies import SimpleCookie

from evote.web import Elections

urlpatterns = []


def second_step(get_response):
    from django.http import HttpResponseForbidden

    def middleware(request):
        if request.COOKIES.get("second-step") == "due":
            return HttpResponseForbidden("Finish signing in.")
        return get_response(request)

    return middleware


def configure_django(votes: Elections) -> None:
    import django
    from django.conf import settings
    from django.urls import path

    usual = ["security.SecurityMiddleware", "common.CommonMiddleware", "csrf.CsrfViewMiddleware"]
    settings.configure(
        SECRET_KEY="the site's own",
        ALLOWED_HOSTS=["localhost"],
        ROOT_URLCONF=__name__,
        MIDDLEWARE=[*(f"django.middleware.{name}" for name in usual), f"{__name__}.second_step"],
    )
    django.setup()
    urlpatterns.append(
        path("votes/", votes.django(authenticate=lambda request: request.COOKIES.get("member")))
    )


def django_wsgi(votes: Elections):
    from django.core.wsgi import get_wsgi_application

    configure_django(votes)
    return get_wsgi_application()


def django_asgi(votes: Elections):
    from django.core.asgi import get_asgi_application

    configure_django(votes)
    return get_asgi_application()


def plain_wsgi(votes: Elections):
    def own_pages(_environ, start_response):
        start_response("404 Not Found", [])
        return []

    def member_of(environ):
        cookie = SimpleCookie(environ.get("HTTP_COOKIE", "")).get("member")
        return cookie and cookie.value

    return votes.wsgi(own_pages, authenticate=member_of)


def plain_asgi(votes: Elections):
    return votes.asgi(authenticate=lambda request: request.cookies.get("member"))


def main(kind: str, url: str, descriptor: str = "") -> None:
    logging.basicConfig(level=logging.WARNING)
    if ahead := os.environ.get("CLOCK_AHEAD"):
        import time_machine

        time_machine.travel(time.time() + int(ahead)).start()
    votes = Elections(
        os.environ["EVOTE_DATABASE"], url=url, sign_in="/login?next={next}", zone="Europe/Paris"
    )
    if kind == "scheduler":
        votes.run()
    app, listening = globals()[kind](votes), socket.socket(fileno=int(descriptor))
    if kind.endswith("asgi"):
        import uvicorn

        uvicorn.Server(uvicorn.Config(app, log_level="error", lifespan="off")).run([listening])
    else:
        import waitress

        logging.getLogger("waitress.queue").setLevel(logging.ERROR)
        waitress.serve(app, sockets=[listening], threads=8)


if __name__ == "__main__":
    main(*sys.argv[1:])

# SPDX-License-Identifier: GPL-3.0-or-later
"""The routes and methods of both APIs and of the voting site. As a program, given a sealed election, it prints them."""

import re
import sys
import tempfile
from pathlib import Path

from django.test import RequestFactory
from django.urls import get_resolver
from django.urls.resolvers import URLPattern, URLResolver

from evote import BallotBox
from evote.office import Exchange
from evote.web import create_app, create_trustee_app
from support.django_in_process import configured, site_application, site_environment


def api(folder):
    """The routes that the OpenAPI documents of the web API and of the trustees' API name."""
    with BallotBox.open(folder) as box:
        app = create_app(box, authenticate=lambda _: "", host="vote.example.org", record=folder / "record")
        for path, methods in app.openapi()["paths"].items():
            yield from (f"api {path} {method.upper()}" for method in methods)
        yield f"api {app.openapi_url} GET"
    for path, methods in create_trustee_app(Exchange(folder)).openapi()["paths"].items():
        yield from (f"trustee {path} {method.upper()}" for method in methods)


def pages(resolver, prefix=""):
    """The site's addresses with the methods that they allow, as a refusal of another one names them."""
    for one in resolver.url_patterns:
        path = prefix + str(one.pattern)
        if isinstance(one, URLResolver):
            yield from pages(one, path)
        elif isinstance(one, URLPattern):
            values = dict.fromkeys(re.findall(r"<(?:\w+:)?(\w+)>", str(one.pattern)), "x")
            answer = one.callback(RequestFactory().generic("TRACE", "/"), **values)
            yield from (f"site /{path} {method}" for method in answer.get("Allow", "ANY").split(", "))


def mounted():
    """What the site's ASGI application serves beside the pages."""
    for path in filter(
        None, (re.sub("[0-9a-f]{12}$", "<place>", one.path) for one in site_application().routes)
    ):
        yield f"site {path} " + ("(the web API)" if path.startswith("/vote/") else "GET")


def addresses(lines):
    """What a placeholder is called is not part of an address."""
    return {re.sub(r"<[^>]*>|\{[^}]*\}", "*", line): line for line in lines}


def today(election):
    """Every route of the site that Django is set up for."""
    return addresses({*api(election), *pages(get_resolver()), *mounted()})


def gone(election, lines):
    now = today(election)
    return sorted(line for address, line in addresses(lines).items() if address not in now)


if __name__ == "__main__":
    with (
        tempfile.TemporaryDirectory() as folder,
        configured(site_environment(Path(folder), ELECTIONS=sys.argv[1])),
    ):
        print("\n".join(sorted(today(Path(sys.argv[1])).values())))

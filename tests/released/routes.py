# SPDX-License-Identifier: GPL-3.0-or-later
"""Print every route and method of the web API and of the voting site, one a line, sorted.

Run it with the settings of docs/how-to/voting-site.md and an election folder that is sealed.
"""

import re

import django
from django.test import RequestFactory
from django.urls import get_resolver
from django.urls.resolvers import URLPattern, URLResolver

from evote import BallotBox
from evote.web import create_app


def api(folder):
    """The routes that the web API's own OpenAPI document names."""
    with BallotBox.open(folder) as box:
        paths = create_app(
            box, authenticate=lambda _: "", host="vote.example.org", record=folder / "record"
        ).openapi()["paths"]
    for path, methods in paths.items():
        for method in methods:
            yield f"api {path} {method.upper()}"
    yield "api /v1/openapi.json GET"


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


if __name__ == "__main__":
    django.setup()
    from django.conf import settings

    mounted = [
        "site /vote/<place> (the web API)",
        "site /published/<place> GET",
        "site /static/site GET",
        "site /static/client GET",
    ]
    print("\n".join(sorted({*api(settings.ELECTIONS[0]), *pages(get_resolver()), *mounted})))

# SPDX-License-Identifier: GPL-3.0-or-later
"""The tag `{% public name other=value %}…{% endpublic %}`, for a part of a page that many voters share.

The part sees only the values that the tag names, so nothing personal can get in unnoticed. It is rendered once for
each combination of these values, vote, seal and language.
"""

from __future__ import annotations

from collections.abc import Hashable
from functools import lru_cache

from django import template
from django.template.base import FilterExpression, NodeList, Parser, Token
from django.urls import get_script_prefix
from django.utils.translation import get_language

from voting_site.elections.registry import served_elections
from voting_site.votes import current_vote

register = template.Library()


@lru_cache(maxsize=512)
def _entry(*_key: Hashable) -> list[str]:
    """Return the list that holds a fragment once it is rendered."""
    return []


class _PublicNode(template.Node):
    def __init__(self, nodelist: NodeList, names: dict[str, FilterExpression]) -> None:
        self.nodelist, self._names = nodelist, names

    def render(self, context: template.Context) -> str:
        values = {name: expression.resolve(context) for name, expression in self._names.items()}
        vote = current_vote()
        seals = tuple(served.name for served in served_elections(vote))
        entry = _entry(self, vote, seals, get_language(), get_script_prefix(), *values.values())
        if not entry:
            entry.append(self.nodelist.render(context.new(values)))
        return entry[0]


@register.tag
def public(parser: Parser, token: Token) -> template.Node:
    """Compile `{% public %}`."""
    named = (word.partition("=") for word in token.split_contents()[1:])
    names = {name: parser.compile_filter(value or name) for name, _, value in named}
    nodelist = parser.parse(("endpublic",))
    parser.delete_first_token()
    return _PublicNode(nodelist, names)

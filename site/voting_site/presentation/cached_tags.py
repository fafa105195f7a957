# SPDX-License-Identifier: GPL-3.0-or-later
"""Django's `translate` and `url` tags, rendered once if their only argument is a literal."""

from __future__ import annotations

import re
from collections.abc import Callable

from django import template
from django.template import defaulttags
from django.template.base import Parser, Token
from django.templatetags import i18n
from django.urls import get_script_prefix
from django.utils.translation import get_language

register = template.Library()
_ONE_LITERAL = re.compile(r"""\w+ ("[^"]*"|'[^']*')""")


class _CachedNode(template.Node):
    """Renders a node once for each value of `varies_with`."""

    def __init__(self, node: template.Node, varies_with: Callable[[], object]) -> None:
        self._node, self._varies_with = node, varies_with
        self._rendered: dict[object, str] = {}

    def render(self, context: template.Context) -> str:
        key = self._varies_with(), context.autoescape
        if key not in self._rendered:
            self._rendered[key] = self._node.render(context)
        return self._rendered[key]


@register.tag
def translate(parser: Parser, token: Token) -> template.Node:
    """Compile `{% translate %}`."""
    node = i18n.do_translate(parser, token)
    return _CachedNode(node, get_language) if _ONE_LITERAL.fullmatch(token.contents) else node


@register.tag
def url(parser: Parser, token: Token) -> template.Node:
    """Compile `{% url %}`, whose result differs from vote to vote."""
    node = defaulttags.url(parser, token)
    return _CachedNode(node, get_script_prefix) if _ONE_LITERAL.fullmatch(token.contents) else node

# SPDX-License-Identifier: GPL-3.0-or-later
"""Django's templates, with right-to-left names isolated wherever a page shows them."""

from __future__ import annotations

from typing import Any

from django.template.backends.django import DjangoTemplates, Template
from django.utils.safestring import SafeString

from evote.web._hosting.screens.rendering import isolate_names


class _Page(Template):
    def render(self, context: Any = None, request: Any = None) -> SafeString:
        page = super().render(context, request)
        # A desk page's status caches its election once read. Reading it here could fail, on a page about a damaged one.
        cached = getattr((context or {}).get("status"), "__dict__", {})
        return SafeString(str(isolate_names(page, cached.get("election"))))


class PageTemplates(DjangoTemplates):
    """The template backend of the site and of the desk."""

    def get_template(self, template_name: str) -> Any:
        """Return a template; those of plain text are left as they are."""
        found: Any = super().get_template(template_name)
        return _Page(found.template, self) if template_name.endswith(".html") else found

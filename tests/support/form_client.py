# SPDX-License-Identifier: GPL-3.0-or-later
"""A browser without JavaScript for an application in this process: it follows links, fills in forms, presses buttons."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from typing import Self
from urllib.parse import urljoin

import httpx
from bs4 import BeautifulSoup, Tag
from starlette.types import ASGIApp

from support.asgi import AsgiTransport
from support.completeness import recording
from support.django_in_process import HOST, messages_sent
from support.waiting import DEADLINE


def text_of(element: Tag) -> str:
    return " ".join(element.get_text(" ").split())


class Tab:
    """One browser with its cookies and its current page. A server error fails the test.

    Without an application, it asks the server at `origin`.

    Attributes:
        http: For requests that no page leads to.
        response: The last answer that was shown.
    """

    def __init__(
        self, application: ASGIApp | None, origin: str = f"https://{HOST}", language: str = "en"
    ) -> None:
        unkept = httpx.Limits(max_keepalive_connections=0)
        self.http = httpx.Client(
            transport=AsgiTransport(application) if application else httpx.HTTPTransport(limits=unkept),
            timeout=DEADLINE,
            base_url=origin,
            headers={"Accept": "text/html,*/*;q=0.8", "Accept-Language": language},
            follow_redirects=True,
        )
        self._origin = origin

    def visit(self, address: str) -> Self:
        return self._show(self.http.get(address))

    def follow(self, text: str) -> Self:
        """Follow the first link whose text begins so."""
        return self.visit(self._address(self._named("a[href]", text)[0]["href"]))

    @cached_property
    def page(self) -> BeautifulSoup:
        """The last answer, parsed on first use; what is typed is kept in it."""
        is_page = self.response.headers.get("content-type", "").startswith("text/html")
        return BeautifulSoup(self.response.text if is_page else "", "html.parser")

    @property
    def text(self) -> str:
        """What the main part of the page says."""
        return text_of(self.page.main or self.page)

    @property
    def path(self) -> str:
        return self.response.url.path

    def field(self, name: str) -> Tag:
        """Return a field by its `name`, or by the beginning of its label."""
        if found := self.page.find(("input", "select", "textarea"), attrs={"name": name}):
            return found
        label = self._named("label", name)[0]
        return (
            self.page.find(id=label["for"])
            if label.get("for")
            else label.select_one("input, select, textarea")
        )

    def fill(self, values: dict[str, object] | None = None, /, **named: object) -> Self:
        """Type texts, choose options or radio buttons by value, tick boxes by True, attach files as (name, bytes)."""
        for name, value in ((values or {}) | named).items():
            field = self.field(name)
            if field.get("type") == "file":
                self._files.append((field, value))
            elif field.name == "select":
                _choose(field.select("option"), field.find("option", value=str(value)), "selected")
            elif field.get("type") == "radio":
                group = self.page.find_all("input", attrs={"name": field["name"]})
                chosen = (
                    field
                    if value is True
                    else next((one for one in group if one["value"] == str(value)), None)
                )
                _choose(group, chosen, "checked")
            elif field.get("type") == "checkbox":
                field.attrs.pop("checked", None)
                field.attrs.update({"checked": ""} if value else {})
            elif field.name == "textarea":
                field.string = str(value)
            else:
                field["value"] = str(value)
        return self

    def press(self, button: str | Tag, index: int = 0) -> Self:
        """Submit a form by a button, or by the beginning of its text; `index` chooses among several."""
        if isinstance(button, str):
            button = self._named("button:not([type=button], [aria-hidden], [disabled])", button)[index]
        form = self._form_of(button)
        data: dict[str, list[str]] = {}
        for name, value in self._entries(form, button):
            data.setdefault(name, []).append(value)
        address = self._address(button.get("formaction") or form.get("action", ""))
        if form.get("method", "get").lower() == "get":
            answer = self.http.get(address, params=data)
        else:
            files = [(field["name"], file) for field, file in self._files if self._form_of(field) is form]
            assert not files or form.get("enctype") == "multipart/form-data"
            answer = self.http.post(address, data=data, files=files or None, headers={"Origin": self._origin})
        self._show(answer)
        recording.note_button(button.get(recording.SOURCE, ""), answer.status_code)
        return self

    def _entries(self, form: Tag, button: Tag) -> Iterator[tuple[str, str]]:
        for field in self.page.descendants:  # a selector takes several times as long
            if field.name not in ("input", "select", "textarea", "button") or not field.has_attr("name"):
                continue
            kind = field.get("type", "")
            if self._form_of(field) is not form or kind == "file" or _is_inert(field):
                continue
            if field.name == "select":
                option = field.select_one("option[selected]") or field.option
                yield field["name"], option.get("value", text_of(option))
            elif field.name == "textarea":
                yield field["name"], field.get_text().removeprefix("\n").replace("\n", "\r\n")
            elif kind in ("checkbox", "radio"):
                if field.has_attr("checked"):
                    yield field["name"], field.get("value", "on")
            elif field.name == "input" or field is button:
                yield field["name"], field.get("value", "")

    def _form_of(self, field: Tag) -> Tag | None:
        if field.get("form"):
            return self.page.find(id=field["form"])
        return next((one for one in field.parents if one.name == "form"), None)

    def _named(self, selector: str, text: str) -> list[Tag]:
        elements = self.page.select(selector)
        found = [one for one in elements if text_of(one).startswith(text)]
        assert found, f"{self.path} has no «{text}», but {[text_of(one) for one in elements]}\n{self.text}"
        return found

    def _address(self, link: str) -> str:
        return urljoin(str(self.response.url), link)

    def _show(self, answer: httpx.Response) -> Self:
        assert answer.status_code < 500, answer.text
        messages_sent()
        self.response = answer
        vars(self).pop("page", None)
        self._files: list[tuple[Tag, object]] = []
        return self


def _is_inert(field: Tag) -> bool:
    """Tell whether a field is disabled, or only part of a template."""
    return any(
        one.name == "template" or (one.has_attr("disabled") and field.css.match(":disabled"))
        for one in (field, *field.parents)
    )


def _choose(options: list[Tag], chosen: Tag | None, attribute: str) -> None:
    assert chosen is not None, f"not among {[one.get('value') for one in options]}"
    for one in options:
        one.attrs.pop(attribute, None)
    chosen[attribute] = ""

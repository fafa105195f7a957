# SPDX-License-Identifier: GPL-3.0-or-later
"""Noting which items of the inventory the tests use.

- A command counts once it has succeeded, a route once it has answered with neither an error nor a request to sign in.
- A button counts once a test has pressed it and the answer was no error.
- A function or method counts once it is called, a class once it has an instance or a subclass in a test.
- An abstract method counts once an implementation of it is called.
- A rule counts once an error, finding or alert has named it.
- A rule that no error can name is never executed: it counts if a test that ran names it.
"""

from __future__ import annotations

import inspect
import linecache
import sys
from collections.abc import Callable
from functools import cache, wraps
from itertools import count
from pathlib import Path
from types import FunctionType

import click
import pytest
from django.core.handlers.base import BaseHandler
from django.core.management import BaseCommand
from django.template.loaders.filesystem import Loader
from fastapi.routing import APIRoute
from jinja2 import DictLoader

from evote import EvoteError, Finding
from evote.office.remote.status import Alert
from evote.web._hosting.screens import rendering
from support.completeness import inventory

SOURCE = "data-source"
"""The attribute by which a button tells which line of a template it comes from."""
used: set[str] = set()
_OFTEN = 20_000  # calls that cost as much as replacing a function in every module


def note_button(source: str, status: int = 200) -> None:
    if status < 400:
        used.add(f"button {source}")


def note_test(item: pytest.Item) -> None:
    """Note what a test's function and parameters name, and what its module's docstring does."""
    text = _source_of(item.function) + (item.module.__doc__ or "") + item.name
    used.update(f"rule {rule}" for rule in inventory.only_named().intersection(inventory.RULE.findall(text)))
    used.update(f"name {base.__name__}" for base in getattr(item.cls, "__mro__", ()))


@cache
def _source_of(function: Callable) -> str:
    code = inspect.unwrap(function).__code__
    if hasattr(function, "hypothesis"):  # its code is a generated wrapper
        return inspect.getsource(function)
    last = max(end or 0 for _, end, _, _ in code.co_positions())  # `getsource` would tokenize
    return "".join(linecache.getlines(code.co_filename)[code.co_firstlineno - 1 : last])


def start() -> None:
    """Instrument the product. Call it before any test module is imported."""
    _record_commands()
    _record_routes()
    _label_buttons()
    for kind in (
        EvoteError,
        Finding,
        Alert,
    ):  # before the names, which wrap the constructors that subclasses inherit
        _after(kind, "__init__", lambda _, made, *__, **___: used.add(f"rule {made.check}"))
    _record_names()


def _after(owner: type, name: str, note: Callable[..., object]) -> None:
    """Call `note` with the result and the arguments of every call of a method that returns."""
    original = getattr(owner, name)

    @wraps(original)
    def noting(*args: object, **kwargs: object) -> object:
        result = original(*args, **kwargs)
        note(result, *args, **kwargs)
        return result

    setattr(owner, name, noting)


def _record_commands() -> None:
    invoke = click.Command.invoke

    def noting(command: click.Command, context: click.Context) -> object:
        words, root = [], context
        while root.parent:
            words, root = [root.info_name, *words], root.parent
        program = "evote-site" if root.command.callback.__module__.startswith("voting_site") else "evote"
        name = " ".join(["command", program, *words])
        try:
            result = invoke(command, context)
        except (SystemExit, click.exceptions.Exit) as end:
            used.update([] if (end.code if isinstance(end, SystemExit) else end.exit_code) else [name])
            raise
        used.add(name)
        return result

    click.Command.invoke = noting
    _after(
        BaseCommand,
        "execute",
        lambda _, command, /, *__, **___: used.add(f"command django {command.__module__.rpartition('.')[2]}"),
    )


def _record_routes() -> None:
    from django.conf import settings

    def note_page(answer, _, request) -> None:
        is_sent_away = "sign-in/?next=" in answer.get("Location", "")
        is_answered = answer.status_code < 400 or request.path == "/r"  # its page is sent as «not found»
        if request.resolver_match and is_answered and not is_sent_away:
            used.add(f"route {settings.ROOT_URLCONF} /{request.resolver_match.route}")

    handle = APIRoute.handle

    async def noting(route: APIRoute, scope, receive, send) -> None:
        async def sending(message) -> None:
            if message.get("status", 400) < 400:
                used.add(f"route api {route.name}")
            await send(message)

        await handle(route, scope, receive, sending)

    _after(BaseHandler, "_get_response", note_page)
    APIRoute.handle = noting


def _label_buttons() -> None:
    read_django, read_jinja = Loader.get_contents, DictLoader.get_source

    def labelled(text: str, path: Path) -> str:
        if not any(map(path.is_relative_to, inventory.TEMPLATES)):
            return text
        return inventory.BUTTON.sub(
            lambda found: f'<button {SOURCE}="{inventory.button_name(path, found)}"', text
        )

    def get_source(loader, environment, name):
        text, *rest = read_jinja(loader, environment, name)
        is_screen = text == rendering.template_sources().get(name)  # by value: a test may clear that cache
        path = Path(f"{rendering.TEMPLATES}/{name}")  # pathlib refuses Django's subclass of str
        return labelled(text, path) if is_screen else text, *rest

    Loader.get_contents = lambda loader, origin: labelled(read_django(loader, origin), Path(origin.name))
    DictLoader.get_source = get_source


def _record_names() -> None:
    done: set[tuple[type, str]] = set()
    functions: dict[Callable, Callable] = {}
    for name, value in inventory.exported().items():
        if not inventory.is_executable(value):
            continue
        if inspect.isfunction(value):
            functions.setdefault(value, _noting_calls(value, f"name {name}"))
            continue
        _record_instances(value, f"name {name}")
        if inspect.isabstract(value):
            _record_implementations(value)
        for owner, method in set(inventory.methods(value)) - done:
            done.add((owner, method))
            _record_method(owner, method, f"name {owner.__name__}.{method}")
    _replace_everywhere(functions)


def _record_method(owner: type, method: str, item: str) -> None:
    """Note a method's calls, then get out of its way."""
    member = vars(owner)[method]

    def restore() -> None:
        if vars(owner).get(method) is noting:  # a test may have patched it
            setattr(owner, method, member)

    if isinstance(member, property):
        noting = member.getter(_noting(member.fget, item, restore))
    elif inspect.isfunction(member):
        noting = _noting(member, item, restore)
    else:
        noting = type(member)(_noting(member.__func__, item, restore))
    setattr(owner, method, noting)


def _record_implementations(interface: type) -> None:
    """Count an abstract method once an implementation of it is called, in a subclass defined before or after this."""

    def record(subclass: type) -> None:
        used.add(f"name {interface.__name__}")
        for method in interface.__abstractmethods__ & vars(subclass).keys():
            if inspect.isfunction(member := vars(subclass)[method]) or isinstance(member, property):
                _record_method(subclass, method, f"name {interface.__name__}.{method}")

    for subclass in interface.__subclasses__():
        record(subclass)
    interface.__init_subclass__ = classmethod(record)


def _record_instances(kind: type, item: str) -> None:
    if hasattr(
        kind, "model_fields"
    ):  # pydantic makes instances without calling Python code, so note their use
        kind.__getattribute__ = _first_use(kind, item)
    elif not kind.__name__.endswith("Suite"):  # pytest collects no class that has a constructor
        constructor = "__new__" if issubclass(kind, tuple | str) else "__init__"
        setattr(kind, constructor, _noting(getattr(kind, constructor), item))


def _first_use(kind: type, item: str) -> Callable:
    def once(instance: object, name: str) -> object:
        used.add(item)
        if "__getattribute__" in vars(kind):
            del kind.__getattribute__
        return getattr(instance, name)

    return once


def _noting(
    function: Callable, item: str, when_often: Callable[[], object] = lambda: None, often: int = 100
) -> Callable:
    calls = count(1)

    @wraps(function)
    def noting(*args: object, **kwargs: object) -> object:
        used.add(item)
        if next(calls) == often:
            when_often()
        return function(*args, **kwargs)

    return noting


def _noting_calls(function: Callable, item: str) -> Callable:
    """Note a function's calls, and get out of the way of one that is called very often."""
    noting = _noting(function, item, lambda: _replace_everywhere({noting: function}), _OFTEN)
    return noting


def _replace_everywhere(replacements: dict[Callable, Callable]) -> None:
    for name, module in list(sys.modules.items()):
        if name.partition(".")[0] in ("evote", "voting_site", "support"):
            for attribute, value in vars(module).copy().items():
                if type(value) is FunctionType and value in replacements:
                    setattr(module, attribute, replacements[value])

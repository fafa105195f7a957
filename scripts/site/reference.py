# SPDX-License-Identifier: GPL-3.0-or-later
"""The reference pages' text: every command's help, and every name at a package's door."""

from __future__ import annotations

import inspect
import re
from collections.abc import Iterator
from importlib import import_module
from pkgutil import iter_modules
from typing import Any, Final

import click

import evote
from evote.cli import main
from evote.cli.terminal.speech import localised, speaking

_WIDTH: Final = 84
_COLON: Final = "\N{RATIO}"
_SPECIAL: Final = re.compile(r"`[^`]+`|[*|\\]|_(?=\W|$)")


def commands() -> str:
    """Return Markdown with the English help of every command."""
    with speaking(["--lang", "en"]):
        return "\n\n".join(_help_of(localised(main), "evote", None))


def _help_of(command: click.Command, name: str, parent: click.Context | None) -> Iterator[str]:
    settings = command.context_settings | {"terminal_width": _WIDTH}
    context = click.Context(command, parent, info_name=name, **settings)
    yield f"{'##' if parent is None or parent.parent is None else '###'} {context.command_path}"
    yield f"```text\n{command.get_help(context)}\n```"
    if isinstance(command, click.Group):
        for below in command.list_commands(context):
            found = command.get_command(context, below)
            if found is not None:
                yield from _help_of(found, below, context)


def python() -> str:
    """Return Markdown that has Sphinx document the public names, then those that only a package's door has."""
    parts = _door("evote", evote.__all__)
    for package in iter_modules(evote.__path__, "evote."):
        names = getattr(import_module(package.name), "__all__", ()) if package.ispkg else ()
        parts += _door(package.name, [name for name in names if name not in evote.__all__])
    return "\n\n".join(parts)


def _door(module: str, names: list[str]) -> list[str]:
    if not names:
        return []
    found = import_module(module)
    directives = [
        f".. {_kind(getattr(found, name))}:: {module}.{name}"
        for name in names
        if callable(getattr(found, name))
    ]
    return [
        f"## {module}",
        str(found.__doc__).partition("\n")[0],
        "```{eval-rst}",
        "\n\n".join(directives),
        "```",
    ]


def _kind(value: object) -> str:
    if inspect.isclass(value):
        return "autoexception" if issubclass(value, BaseException) else "autoclass"
    return "autofunction" if inspect.isfunction(value) else "autodata"


def signature_of(kind: str, value: Any) -> tuple[str, str] | None:
    """Return the signature to show where the one that Python knows says too much; else None.

    A published object shows its fields' types by name, and an error only what it adds to its root.
    """
    if kind == "exception" and value is not evote.EvoteError:
        return "", ""
    if kind == "class" and hasattr(value, "model_fields"):
        types = {
            name: text
            for base in reversed(value.__mro__)
            for name, text in inspect.get_annotations(base).items()
        }
        return f"({', '.join(f'{name}: {types[name]}' for name in value.model_fields)})", ""
    return None


def read_docstring(kind: str, lines: list[str]) -> None:
    """Turn the Markdown of a docstring into what Sphinx reads, in place."""
    lines[:] = [_SPECIAL.sub(_escaped, line) for line in lines]
    if kind == "property" and lines:
        lines[0] = lines[0].replace(":", _COLON)


def finish_docstring(lines: list[str]) -> None:
    """Put back, in place, what `read_docstring` hid: the first colon of a property's sentence is no end of a type."""
    lines[:] = [line.replace(_COLON, ":") for line in lines]


def _escaped(found: re.Match[str]) -> str:
    return f"`{found[0]}`" if found[0].startswith("`") else f"\\{found[0]}"

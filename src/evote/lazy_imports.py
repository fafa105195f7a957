# SPDX-License-Identifier: GPL-3.0-or-later
"""Loading a package's public names on first use (PEP 562), so that a command loads only what it needs."""

from __future__ import annotations

from collections.abc import Callable, Container
from importlib import import_module
from typing import Any


def lazy_names(public: Container[str], *modules: str) -> Callable[[str], Any]:
    """Return a `__getattr__` that takes each public name from the first of these modules that has it."""

    def load(name: str) -> Any:
        for module in map(import_module, modules if name in public else ()):
            if name in vars(module):
                return vars(module)[name]
        raise AttributeError(name)

    return load

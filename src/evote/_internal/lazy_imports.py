# SPDX-License-Identifier: GPL-3.0-or-later
"""Loading a package's public names on first use (PEP 562), so that a command loads only what it needs."""

from __future__ import annotations

import ast
import sys
from collections.abc import Callable
from functools import cache
from importlib import import_module
from typing import Any


def lazy_exports(package: str) -> Callable[[str], Any]:
    """Return a module `__getattr__` that performs each of a package's `if TYPE_CHECKING:` imports on first use.

    Type checkers and the interpreter thus read the same statements, and cannot disagree on where a name comes from.
    `dir()` and `help()` show these names too.
    """
    names = vars(sys.modules[package])
    names.setdefault("__dir__", lambda: sorted({*names, *names["__all__"]}))

    def load(name: str) -> Any:
        if name not in names["__all__"]:
            raise AttributeError(f"module {package!r} has no attribute {name!r}")
        module, original = _imports_of(package)[name]
        return (
            import_module(f"{package}.{name}")
            if module == package
            else getattr(import_module(module), original)
        )

    return load


@cache
def _imports_of(package: str) -> dict[str, tuple[str, str]]:
    """Return the module and original name of everything that a package's `__init__` imports."""
    source = sys.modules[package].__spec__.loader.get_source(package)  # type: ignore[union-attr]
    imports = (node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.ImportFrom))
    return {
        name.asname or name.name: (str(node.module), name.name) for node in imports for name in node.names
    }

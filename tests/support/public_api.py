# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules whose `__all__` is the library's public interface."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from pkgutil import iter_modules

import evote

PUBLIC_MODULES = (
    "evote",
    *(
        module.name
        for module in iter_modules(evote.__path__, "evote.")
        if module.ispkg and "._" not in module.name
    ),
    *(
        f"evote.frontend.{name}"
        for name in ("commands", "databases", "drafts", "files", "tables", "text", "wizards")
    ),
    *("evote.box.stores", "evote.keys.dkg", "evote.params", "evote.record.paths"),
    *("evote.errors", "evote.languages", "evote.notices", "evote.phrases", "evote.software"),
)


@cache
def public_names(module: str) -> tuple[str, ...]:
    """Return what a module exports; nothing if it is private."""
    is_public = module in (*PUBLIC_MODULES, "evote.opaque")
    return tuple(getattr(import_module(module), "__all__", ())) if is_public else ()

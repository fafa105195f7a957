# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes out of a trial's servers the costs that have nothing to do with casting, publishing or closing."""

import pkgutil
import sys
from contextlib import ExitStack, suppress
from functools import cache
from importlib import import_module
from pathlib import Path
from unittest.mock import patch

from evote import RecordFolder
from evote._core.encoding.canonical_document_base import Part
from evote.office.remote import advance
from evote.software import software
from evote.web._hosting import job_runner
from evote.web._hosting.jobs import publish

_PACKAGES = ("evote.office", "evote.storage", "evote.verify.claims")
_MODULES = (
    "voting_site.asgi",
    "voting_site.command",
    "voting_site.standby.serving",
    "uvicorn.lifespan.on",
    "anyio._backends._asyncio",
    "multiprocessing.popen_spawn_posix",
)
_for_ever = ExitStack()


def _build_validators(kind: type[Part]) -> None:
    for subclass in kind.__subclasses__():
        subclass.model_rebuild(raise_errors=False)
        _build_validators(subclass)


def load() -> None:
    """Import the site, cache documents as the default tier does, and shorten the pauses of background work."""
    for name in _MODULES:
        import_module(name)
    for name in _PACKAGES:
        for module in pkgutil.walk_packages(import_module(name).__path__, f"{name}."):
            with suppress(ImportError):
                import_module(module.name)
    _build_validators(Part)
    sys.path.append(str(Path(__file__).parents[2]))
    _for_ever.enter_context(import_module("support.shortcuts").computing_once())
    software()
    with patch("voting_site.standby.term_start.proof_pool"):  # each worker starts its own
        import_module("voting_site.standby.term_start").preload()
    job_runner.RETRY_SECONDS = advance._RETRY_SECONDS = 1
    publish._EVERY_SECONDS = 1


@cache
def settle_on(election: Path) -> None:
    """Once the site has its vote: parse the sealed files, look for no migration, and render no PDF after the end."""
    RecordFolder(election / "record").election()
    _for_ever.enter_context(patch("voting_site.standby.term_start.migrate"))
    _for_ever.enter_context(
        patch("evote.web._hosting.result_publishing.lay_out_documents", return_value=({}, {}, True))
    )

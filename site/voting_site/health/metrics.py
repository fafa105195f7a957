# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's metrics, and Prometheus's text format.

None may name an election, or count requests, sign-ins, messages or bytes: those follow the turnout.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final

CONTENT_TYPE: Final = "text/plain; version=0.0.4; charset=utf-8"
_MEANINGS: Final = {
    "ready": "1 if /readyz answers 200.",
    "disk_low": "1 if a disk is nearly full.",
    "disk_unwritable": "1 if a test write failed.",
    "site_database_unreachable": "1 if the database of accounts does not answer.",
    "election_unavailable": "1 if the files or databases of any unfinished election cannot be read.",
    "election_halted": "1 if any restored vote awaits the decision to continue.",
    "publication_overdue": "1 if any open election has missed a publication time.",
    "software_differs": "1 if the installed software is not the approved one of every unfinished election.",
    "outbox_stopped": "1 if a provider of emails or text messages refuses the site or keeps failing.",
    "backup_overdue": "1 if the last scheduled backup is too old, or there is none.",
    "backup_disk_low": "1 if the backups' folder is nearly full, or missing.",
    "spare_unavailable": "1 if the recovery folder is missing, read-only or full.",
}


@dataclass(frozen=True)
class Gauge:
    """One value. Its texts are the program's own, and so need no escaping."""

    name: str
    meaning: str
    value: float
    labels: Mapping[str, str] = field(default_factory=dict)


def gauges_of(values: Mapping[str, float]) -> list[Gauge]:
    """Return the site's own metrics among `values`. After an upgrade, a new worker may report others too."""
    return [Gauge(f"evote_{name}", text, values[name]) for name, text in _MEANINGS.items() if name in values]


def render(gauges: Iterable[Gauge]) -> str:
    """Return Prometheus's text. If several processes report one metric, the highest value counts."""
    meanings, families = {}, defaultdict[str, dict[str, float]](dict)
    for gauge in gauges:
        labels = ",".join(f'{name}="{value}"' for name, value in sorted(gauge.labels.items()))
        series, samples = gauge.name + (labels and f"{{{labels}}}"), families[gauge.name]
        meanings[gauge.name] = gauge.meaning
        samples[series] = max(gauge.value, samples.get(series, gauge.value))
    lines = []
    for name, samples in sorted(families.items()):
        lines += [f"# HELP {name} {meanings[name]}", f"# TYPE {name} gauge"]
        lines += [f"{series} {value:.15g}" for series, value in sorted(samples.items())]
    return "\n".join(lines) + "\n"

# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's tables of what the code holds: the regimes and the review's findings.

python scripts/make/tables.py    rewrite what stands between `<!-- table: NAME -->` and `<!-- end -->`

The page of the review's findings is not committed: `scripts/site/build.py` adds it to the manual.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import fields
from inspect import getdoc
from pathlib import Path

from evote._core.manifest.regime import REGIMES, Regime
from evote.office.review.checks import CHECKS

ROOT = Path(__file__).parents[2]
BLOCK = re.compile(r"<!-- table: (?P<name>[\w-]+) -->\n.*?<!-- end -->", re.DOTALL)
REVIEW = """# The review of a draft

The review names the mistakes, and likely mistakes, in a draft and its roll (BOX-17). The desk, `evote seal --check`
and `Office.review` show its findings, each with the step in which to correct it.

A finding blocks only if the sealing or the submission refuses the same thing. The desk refuses a little more, such as
a closing time that has passed in a test. An empty review does not mean that the election can be sealed: it leaves out
the steps that are still to be taken, such as the roll, lots, voting codes and the key."""
RULES = [field.name for field in fields(Regime) if field.name not in ("name", "advises_own_copy")]
# Docstrings have no catalogue, so the French headings stand here. The answers come from `REGIMES`.
FRENCH = {
    "own-rules": "vos propres règles",
    "fr-works-council": "CSE",
    "fr-civil-service": "fonction publique",
    "is_statutory": "Un texte fixe le déroulement de l’élection et les preuves à conserver.",
    "allows_early_closing": "La clôture anticipée est permise.",
    "allows_link_sign_in": "La connexion par le seul lien est permise.",
    "allows_server_key": "Le serveur peut détenir la clé.",
    "seals_software": "Le scellement d’un vote en base de données désigne le logiciel, comme toujours dans un dossier.",
    "has_full_minutes": "Le procès-verbal est complet, même sans scrutin de liste.",
    "keeps_shares": "Les détenteurs conservent leur fragment après le dépouillement.",
    "keeps_voter_data": "Les données des électeurs sont conservées deux ans.",
    "has_council_forms": "Les Cerfa, la représentation équilibrée et l’audience syndicale s’appliquent.",
    "offers_proxies": "Les procurations sont proposées.",
    "offers_second_round": "Un second tour est proposé.",
    "stores_shares": "Pour une élection réelle, le serveur conserve par défaut les fragments chiffrés.",
    "advises_witnesses": "Pour une élection réelle, des témoins sont conseillés.",
}


def attributes(documented: type) -> dict[str, str]:
    """Return what a class's docstring says of each attribute."""
    unwrapped = re.sub(r"\n {8}", " ", getdoc(documented) or "")
    return dict(re.findall(r"(?m)^ {4}(\w+): (.+)", unwrapped))


def regimes() -> Iterator[list[str]]:
    """Yield the headings, and a row for each rule that depends on the regime."""
    meanings = attributes(Regime)
    yield ["", *(f"`{name}`" for name in REGIMES)]
    for rule in RULES:
        yield [meanings[rule], *("yes" if getattr(regime, rule) else "no" for regime in REGIMES.values())]


def french_regimes() -> Iterator[list[str]]:
    """Yield the rows of `regimes` in French."""
    yield ["", *(FRENCH[name] for name in REGIMES)]
    for rule in RULES:
        yield [FRENCH[rule], *("oui" if getattr(regime, rule) else "non" for regime in REGIMES.values())]


def findings() -> Iterator[list[str]]:
    """Yield the headings, and a row for each check of the review."""
    yield ["kind", "step", "blocks", "when"]
    for check in CHECKS:
        yield [f"`{check.kind}`", f"`{check.step}`", "yes" if check.blocks else "", check.when]


TABLES = {"regimes": regimes, "regimes-fr": french_regimes}


def markdown(rows: Iterator[list[str]]) -> str:
    """Return the headings and the rows as a table in Markdown."""
    cells = list(rows)
    head, *body = (f"| {' | '.join(row)} |" for row in cells)
    rule = "|---" * len(cells[0]) + "|"
    return "\n".join([head, rule, *body])


def block(name: str) -> str:
    """Return a table in Markdown, between its two marks."""
    return f"<!-- table: {name} -->\n\n{markdown(TABLES[name]())}\n\n<!-- end -->"


def pages(root: Path) -> list[Path]:
    """Return the pages of the manual and of the specification."""
    return [*root.glob("docs/**/*.md"), *root.glob("spec/*.md")]


def review_page() -> str:
    """Return the built manual's page of the review's findings."""
    return f"{REVIEW}\n\n## Findings\n\n{markdown(findings())}\n"


def main() -> None:
    """Rewrite the pages whose tables are out of date."""
    for page in pages(ROOT):
        text = page.read_text(encoding="utf-8")
        updated = BLOCK.sub(lambda found: block(found["name"]), text)
        if updated != text:
            page.write_text(updated, encoding="utf-8")


if __name__ == "__main__":
    main()

# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation site builds without warnings, dead links or third-party requests."""

from __future__ import annotations

import re
import runpy
import subprocess
import sys
from functools import cache
from pathlib import Path
from urllib.parse import unquote

import pytest

import evote
from evote.office.review.checks import CHECKS

ROOT = Path(__file__).parents[2]
sys.path.insert(0, str(ROOT / "scripts" / "site"))

import navigation  # noqa: E402
from equations import to_mathml  # noqa: E402
from links import faults  # noqa: E402
from navigation import BUILT, contents  # noqa: E402


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("documentation") / "manual"
    subprocess.run([sys.executable, ROOT / "scripts" / "site" / "build.py", folder], check=True)
    return folder


def test_markdown_links_and_anchors_resolve() -> None:
    """As a code host shows them."""

    def prose(page: Path) -> str:
        return re.sub(r"(?s)```.*?```", "", page.read_text(encoding="utf-8"))

    @cache
    def anchors(page: Path) -> set[str]:
        return {
            re.sub(r"[^\w -]", "", one.lower()).replace(" ", "-")
            for one in re.findall(r"(?m)^#+ (.*)", prose(page))
        }

    dead = []
    for page in {*pages().values(), *ROOT.glob("tests/**/README.md"), *ROOT.glob("examples/*.md")}:
        for path, anchor in re.findall(r"\]\(([^):#\s]*)(?:#([^)\s]*))?\)", prose(page)):
            target = (page.parent / path).resolve() if path else page
            if not target.exists() or (anchor and unquote(anchor) not in anchors(target)):
                dead.append(f"{page.relative_to(ROOT)}: {path}#{anchor}")
    assert not dead, "\n".join(dead)


@cache
def pages() -> dict[str, Path]:
    """Return the site's sources by their names in the navigation."""
    settings = runpy.run_path(str(ROOT / "scripts" / "site" / "conf.py"))
    patterns = [pattern.replace("**.md", "**/*.md") for pattern in settings["include_patterns"]]
    found = [page for pattern in patterns for page in ROOT.glob(pattern)]
    return {page.relative_to(ROOT).with_suffix("").as_posix(): page for page in found}


def test_indexes_put_every_page_into_the_navigation_once() -> None:
    listed = [page for lists in contents().values() for below in lists.values() for page in below]
    assert sorted(["README", *listed]) == sorted([*pages(), *BUILT]), "Link it from docs/README.md."


def test_navigation_follows_the_index_and_then_the_links_of_other_pages(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    files = {
        "docs/README": "# Manual\n## Trustee\n| [a](trustee.md) | [b](fr/detenteur.md) |\n"
        "## The project\n[c](../CONTRIBUTING.md)",
        "docs/trustee": "[a](README.md)",
        "docs/fr/detenteur": "# Détenteur",
        "docs/orphan": "# Nothing leads here",
        "CONTRIBUTING": "[a](docs/adr/README.md) [b](tests/README.md#cost)",
        "docs/adr/README": "- [a](0001.md)",
        "docs/adr/0001": "# A decision",
        "tests/README": "[a](fuzz/README.md)",
        "tests/fuzz/README": "# Fuzzing",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / f"{name}.md").write_text(text, encoding="utf-8")
    monkeypatch.setattr(navigation, "ROOT", tmp_path)
    assert list(contents()["README"].items()) == [
        ("Start", ["docs/README"]),
        ("Trustee", ["docs/trustee"]),
        ("The project", ["CONTRIBUTING"]),
        ("Reference", list(BUILT)),
        ("More", ["docs/adr/README", "tests/README", "tests/fuzz/README"]),
        ("En français", ["docs/fr/detenteur"]),
    ]
    assert contents()["docs/adr/README"] == {"": ["docs/adr/0001"]}


def test_every_equation_of_the_manual_converts_to_mathml() -> None:
    text = "".join(page.read_text(encoding="utf-8") for page in pages().values())
    equations = re.findall(r"(?s)```equation\n(.*?)```", text)
    assert equations
    assert all(to_mathml(equation).startswith("<math") for equation in equations)


@pytest.fixture(scope="module")
def generator() -> dict:
    return runpy.run_path(str(ROOT / "scripts" / "make" / "reference.py"))


@pytest.fixture(scope="module")
def full_reference(generator: dict) -> dict[str, str]:
    return generator["full_pages"]()


@pytest.mark.e2e
def test_full_reference_has_every_public_name(generator: dict, full_reference: dict[str, str]) -> None:
    for module, names in generator["modules"]().items():
        page = full_reference[f"python/{module}.md"]
        elsewhere = "".join(re.findall(r"(?m)^Also exports .*", page))
        homes = dict(re.findall(r"\[(\w+)\]\(([\w.]+)#", elsewhere))
        for name in names:
            home = full_reference[f"python/{homes[name]}"] if name in homes else page
            assert f"\n### {name}\n" in home, (module, name)


@pytest.mark.e2e
def test_full_reference_leads_with_the_five_packages(full_reference: dict[str, str]) -> None:
    linked = dict.fromkeys(re.findall(r"\]\(python/evote\.(\w+)\.md", full_reference["python.md"]))
    assert list(linked)[:5] == ["keys", "ballot", "board", "tally", "verify"]


@pytest.mark.e2e
def test_full_reference_escapes_the_names_of_constructors(full_reference: dict[str, str]) -> None:
    assert "\n#### Board.\\_\\_init\\_\\_\n" in full_reference["python/evote.board.md"]
    assert re.findall(r"(?m)^#+ .*__.*", "".join(full_reference.values())) == []


@pytest.mark.e2e
def test_signature_links_the_type_that_its_own_module_means(generator: dict) -> None:
    """Two modules each have an `Alert`, and only the box's is public."""
    signature, code = generator["_signature"], "alerts(limit: int) -> Sequence[Alert]"
    assert signature(code, "evote.box").endswith("```\n\nTypes: [Alert](evote.box.md#alert)")
    assert "Types" not in signature(code, "evote.office.remote.status")


@pytest.mark.exhaustive
def test_documentation_site_builds_with_all_pages_and_no_dead_links(site: Path) -> None:
    read = {
        path.relative_to(site).as_posix(): path.read_text(encoding="utf-8") for path in site.rglob("*.html")
    }
    assert {f"{page.relative_to(ROOT).with_suffix('')}.html" for page in ROOT.glob("docs/**/*.md")} <= set(
        read
    )
    assert read["index.html"] == read["README.html"]
    assert '<html class="no-js" lang="fr"' in read["docs/fr/poste.html"]
    assert '<html class="no-js" lang="en"' in read["docs/desk.html"]
    reference = "".join(text for name, text in read.items() if name.startswith("docs/reference/python/"))
    assert all(f'id="{name.lower().replace("_", "-")}"' in reference for name in evote.__all__)
    assert "Board.__init__" in read["docs/reference/python/evote.board.html"]
    assert '<a class="type" href="evote.html#draft">' in read["docs/reference/python/evote.keys.html"]
    assert "<p>Types: " not in reference
    assert 'id="evote-tally-finish"' in read["docs/reference/commands.html"]
    assert 'href="#evote-tally-finish"><code' in read["docs/reference/commands.html"]
    assert "proofs.modulus_certificate" in read["spec/checks.html"]
    assert "<munder><mo>∏</mo><mi>b</mi></munder>" in read["spec/tally.html"]
    assert re.search(r'href="\.\./\.\./spec/\w+\.html#box-7', read["docs/reference/python.html"])
    assert re.search(r'href="(\.\./){3}spec/checks\.html#[a-z]{3}-\d', reference)  # a rule without a section
    assert all(f'href="{page}.html"' in read["README.html"] for page in BUILT)
    assert "<!-- files:" not in read["proofs/README.html"]
    assert f">{CHECKS[0].kind}<" in read["spec/review.html"]
    assert 'href="../paper.pdf"' in read["proofs/paper.html"]
    assert (site / "paper.pdf").read_bytes().startswith(b"%PDF-")
    assert [name for name in read if "seance" in name] == []
    assert "Office.voters" in read["docs/reference/python/evote.html"]


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ('href="b.html#there"', 'href="c.html#there"'),
        ('href="b.html#there"', 'href="b.html#gone"'),
        ('src="a.js"', 'src="https://cdn.example/a.js"'),
        ('src="a.js"', 'src="//cdn.example/a.js"'),
        ("url(a.png)", "url(https://fonts.example/a.png)"),
    ],
)
def test_documentation_checker_detects_dead_links_and_third_party_resources(
    tmp_path: Path, before: str, after: str
) -> None:
    files = {
        "a.html": '<a href="b.html#there">b</a> <a href="https://example.org">x</a> <script src="a.js"></script>',
        "b.html": '<h1 id="there">b</h1>',
        "a.js": "",
        "a.css": "body { background: url(a.png) }",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    assert faults(tmp_path) == []

    for name, text in files.items():
        (tmp_path / name).write_text(text.replace(before, after))
    assert len(faults(tmp_path)) == 1


def test_equation_is_converted_to_mathml() -> None:
    assert to_mathml("R^{−n} = (a + 1) / n") == (
        '<math display="block"><mrow><msup><mi>R</mi><mrow><mo form="prefix">−</mo><mi>n</mi></mrow></msup><mo>=</mo>'
        "<mfrac><mrow><mi>a</mi><mo>+</mo><mn>1</mn></mrow><mi>n</mi></mfrac></mrow></math>"
    )


@pytest.mark.parametrize("wrong", ["C_u = (a", "C_u = a)", "C_u = a^", "C_u ⊕ a"])
def test_mathml_conversion_rejects_malformed_equation(wrong: str) -> None:
    with pytest.raises(ValueError, match="equation"):
        to_mathml(wrong)

# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-4, MAN-26, DOC-3: one election in five scripts, from the import to the PDF. It needs no font."""

from __future__ import annotations

import pypdfium2
import pytest

from evote import KeyPolicy
from evote._core.encoding.text_decoding import name_key
from evote.office.documents.render import render_documents
from evote.office.documents.text_direction import Isolator
from evote.storage.tables.common_columns import VOTER_ID
from evote.storage.tables.row_errors import BadLine
from support.embedded import hosting, page_of
from support.hosted import OPENS, START, hosted_draft

PERSIAN, SINHALA, HEBREW = "سارا نیک\u200cنام", "ප්\u200dරියා සිල්වා", "דנה לוי"
TITLE, PARTY = "האם לאשר את תקציב 2027 של Riverside?", "هم\u200cبستگی"
ELECTORS = (PERSIAN, SINHALA, "Bo Duc 🚴\u200d♀\ufe0f", f"\u202b{HEBREW}\u202c", "\u2068Ada Roy\u2069")
ROLL = "voter_id,name\n" + "".join(f"{number},{name}\n" for number, name in enumerate(ELECTORS, 1))
LISTS = (
    f"list,candidate\n{PARTY},{PERSIAN}\n{PARTY},{HEBREW}\n{PARTY},{SINHALA}\n医师,王伟\n医师,Şebnem O’Hara\n"
)


def marked(text: str) -> str:
    return text.replace("\u2068", "[").replace("\u2069", "]")


def test_election_in_five_scripts_keeps_its_names_from_import_to_pdf(tmp_path) -> None:
    draft = hosted_draft(KeyPolicy.server_held("The club"), title=f"{PARTY} 2027", languages=["en"])
    draft = draft.replace(contests=[draft.contests[0].replace(title=TITLE, seats=4)])
    with hosting(tmp_path) as host:
        vote = host.votes.create("agm", draft)
        vote.office.import_roll(ROLL.encode())
        vote.office.import_lists(LISTS.encode(), add=False, removing=lambda _: True)
        vote.submit()
        host.at(START)
        host.at(OPENS)
        assert marked(page_of(host.browser("1").get("agm/")).h1.text) == "Hello [سارا نیکنام]"
        ballot = host.browser("1").get("agm/ballot/council/")
        assert all(text in marked(ballot.text) for text in (f"[{TITLE}]", f"[{PERSIAN}]", SINHALA, "王伟"))
        first, second, _blank = (box["value"] for box in page_of(ballot).select("[name=choice]"))
        for voter in "12345":
            host.cast(voter, first if voter < "4" else second)
        host.count()
        results = host.browser("1").get("agm/results/")
        assert f"[{PARTY}] (" in marked(results.text)
        files, is_verified = render_documents(vote.office.folder)
    assert is_verified
    assert f"[{PERSIAN}], [{HEBREW}]" in marked(files["minutes-en.html"].decode())
    assert f"{PERSIAN}, {HEBREW}" in files["results-en.csv"].decode()
    with pypdfium2.PdfDocument(files["minutes-en.pdf"]) as document:
        printed = "".join(page.get_textpage().get_text_range() for page in document)
    assert set(HEBREW) <= set(printed)  # typst's own font has Hebrew


def test_joiners_are_ignored_in_comparing_names_and_refused_in_ids() -> None:
    assert name_key(PERSIAN) == name_key("نیکنام سارا")
    with pytest.raises(BadLine, match="invisible"):
        VOTER_ID.tidy(PERSIAN)


@pytest.mark.parametrize(
    "html",
    [
        f"<p>[{HEBREW}]: 3, [{PERSIAN}] (2)</p>",
        f"Adopted: [{TITLE}] 12 votes",
        f'<input value="{HEBREW}"><textarea>\n{HEBREW}</textarea><script>"{HEBREW}"</script>',
    ],
    ids=["names", "a mixed title", "forms and scripts"],
)
def test_shown_text_is_isolated_once(html: str) -> None:
    isolate = Isolator([TITLE, "דנה"], html=True)
    assert marked(isolate(isolate(html.replace("[", "").replace("]", "")))) == html

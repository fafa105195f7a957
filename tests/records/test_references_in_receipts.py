# SPDX-License-Identifier: GPL-3.0-or-later
"""REF-1: Python and JavaScript find a signed reference among any titles and names, in every form of receipt."""

from __future__ import annotations

import json
import re
import textwrap
from collections import Counter
from email.message import EmailMessage
from random import Random

import pytest
from click.testing import CliRunner

from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import (
    Reference,
    make_receipt,
    read_reference,
    sign_reference,
    signed_references,
)
from evote._core.record.signed_acts import Closing
from evote.ballot.receipt_qr_code import reference_url
from evote.cli import main
from evote.cli.receipt_files import receipt_text
from evote.office.trustee.receipts import ClosedBox, describe_receipts
from records.honest import sealed
from support.node import node, run
from support.simulator import contest

FORM = re.compile(r"A[Q-Za-f][\w-]{61}AAA[\w-]{93}", re.ASCII)
WORDS = [
    "Academic",
    "Senate",
    "ASSEMBLÉE",
    "Ad",
    "Ac",
    "AS",
    "AAA",
    "Adèle",
    "ATSEM",
    "n°3",
    "#1",
    "a_b",
    "–",
]


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    folder = tmp_path_factory.mktemp("receipts") / "election"
    return sealed(folder, {"one-all": Counter({1: 12})}, (contest("one", seats=1),))


def saved(reference, title, name):
    return (
        f"club.example.org {title}\nYour ballot is recorded.\n\nYour tracking code\nV15S-RBZ7-ZXFV\n\nElection\n{title}"
        f"\n\nBallot\n{name}\n\nBallot reference\n{reference}\n\nCheck it at https://club.example.org/proof/\n{name}"
    )


def mailed(text, encoding):
    message = EmailMessage()
    message.set_content(text, cte=encoding)
    return receipt_text(message.as_bytes())


def forms(reference, title, name):
    text = saved(reference, title, name)
    return [
        text,
        "\n".join(textwrap.wrap(text, 48)),  # printed
        textwrap.indent("\n".join(textwrap.wrap(text, 70)), "> "),  # forwarded
        mailed(text, "quoted-printable"),
        mailed(text, "base64"),
        receipt_text(text.encode("utf-16")),
        f"{title} {name}\nCode:      V15S-RBZ7-ZXFV\nReference: {reference}\n",  # evote vote
        f"{title} {name} {reference_url(reference, 'club.example.org/Academic')} {title}",  # scanned
    ]


@pytest.mark.smoke
def test_signed_reference_is_found_among_random_titles_and_names(world):
    coins, election, texts, expected = Random(1), world.election, [], []
    for _ in range(200):
        reference = sign_reference(
            election, world.reference_signer, "one", coins.randbytes(32), 1_800_000_000
        )
        title, name = (" ".join(coins.choices(WORDS, k=coins.randint(1, 7))) for _ in range(2))
        texts += (written := forms(reference, title, name))
        expected += [str(reference)] * len(written)
    first_forms = [FORM.search(re.sub(r"[^\w-]", "", text, flags=re.ASCII))[0] for text in texts]
    assert sum(map(str.__ne__, first_forms, expected)) > 20  # an earlier stretch has the same form
    assert [str(read_reference(election, text)) for text in texts] == expected
    assert [str(Reference.parse(text)) for text in texts] == expected
    assert {len(set(signed_references(election, text))) for text in texts} == {1}
    given = json.dumps([{"record": str(world.record.path), "texts": texts}])
    assert json.loads(run(node(), "test/answer-receipts.js", "read", given=given)) == expected


@pytest.mark.smoke
def test_forged_reference_in_a_title_hides_no_signed_one(world):
    reference = sign_reference(world.election, world.reference_signer, "one", bytes(32), 1_800_000_000)
    forged = str(reference)[:30] + "B" + str(reference)[31:]
    text = saved(reference, forged, forged)
    assert read_reference(world.election, text) == reference
    given = json.dumps([{"record": str(world.record.path), "texts": [text]}])
    assert json.loads(run(node(), "test/answer-receipts.js", "read", given=given)) == [str(reference)]


def test_command_takes_a_signed_reference_in_short_groups_for_no_tracking_code(world):
    reference = sign_reference(world.election, world.reference_signer, "one", bytes(32), 1_800_000_000)
    text = saved(" ".join(textwrap.wrap(str(reference), 8)), "Senate", "Student seat")
    answer = CliRunner().invoke(main, ["check", "--record", str(world.record.path)], input=text)
    assert "The signature is valid" in answer.output


def test_trustee_counts_different_ballots_and_names_a_repeated_receipt(world, tmp_path):
    closed = world.copy(tmp_path / "election")
    closed.open()
    closed.vote({"one-all": "ab"})
    closed.close()
    due = closed.election.publication_times[-1]
    first, second = (
        make_receipt(closed.election, closed.reference_signer, Ballot.from_bytes(ballot), due)
        for ballot in closed.ballots
    )
    box = ClosedBox(closed.record.path.parent, closed.election, closed.record.read("close.json", Closing))
    checked = [one for receipt in (first, second, first) for one in box.check(str(receipt.reference))]
    counted, repeated = map(str, describe_receipts(checked))
    assert counted.endswith("2 of 2.")
    assert repeated.startswith(f"The receipt of ballot {first.code} was given 2 times")
    assert "given 3 times" in str(
        list(describe_receipts(checked[:1], earlier=[one.ballot for one in checked]))[1]
    )

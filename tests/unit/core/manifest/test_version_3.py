# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-5, MAN-17, MAN-18, QST-9, QST-10: what version 3 adds to a manifest, and when it is written."""

from __future__ import annotations

import json
from collections import Counter

import pytest

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.candidate_ages import with_numbered_candidates
from evote._core.manifest.explicit_rule_defaults import complete_draft, format_version
from evote._core.manifest.result_rules import AnswerRule
from evote._core.manifest.threshold import HALF
from evote._core.manifest.validation import verify_election, verify_manifest
from evote.errors import EncodingError, ParameterError
from evote.manifest import Contest, Manifest, MostVotesRule, Profession, Threshold
from evote.storage.election.manifest_draft_file import read_draft, write_draft
from support.forgery import refused
from support.questions import contest, named, question
from support.simulator import draft, sealed_manifest

COUNCIL = question([2, 2], strike=True)
ONE_LIST = question([2], strike=True)  # with a competing list, a pair needs version 7 (SEA-29)
MOTION = named("Pour", "Contre")
TEXT = Profession(file="text.pdf", digest=bytes(32))
THIRD = Threshold(numerator=1, denominator=3)


def lists(title, *names, **fields):
    return Contest.of_lists(title, {"A": names}, seats=1).replace(**fields)


def sealed(*contests) -> Manifest:
    plan = complete_draft(draft(contests))
    return sealed_manifest(plan, {unit.id: Counter({1: 12}) for unit in plan.counting.units})


NEW_FIELDS = {
    "details": [contest(MOTION.replace(details=["Article 1.", "Article 2."]))],
    "attachment": [contest(MOTION.replace(attachment=TEXT))],
    "voters": [contest(MOTION.replace(result=AnswerRule.make(of="voters")))],
    "abstention": [contest(named("Yes", "No", "Ne se prononce pas"))],
    "no candidates": [contest(COUNCIL.replace(options=()))],
    "pair": [contest(ONE_LIST), contest(ONE_LIST, id="two").replace(substitutes_of="one")],
    "pair by titles": [lists("Titulaires", "Same"), lists("Suppléants", "Same")],
}


@pytest.mark.parametrize("contests", NEW_FIELDS.values(), ids=NEW_FIELDS)
def test_new_manifest_fields_require_version_3(contests) -> None:
    manifest = sealed(*contests)
    verify_manifest(manifest)
    assert (manifest.version, Manifest.from_bytes(manifest.to_bytes())) == (3, manifest)
    with refused(EncodingError, "ENC-5"):
        Manifest.from_bytes(canonical_json(json.loads(manifest.to_bytes()) | {"version": 2}))


def test_majority_below_half_requires_manifest_version_3() -> None:
    manifest = sealed(contest(MOTION.replace(result=AnswerRule.make(majority=THIRD))))
    verify_manifest(manifest)
    with refused(ParameterError, "QST-7"):
        verify_manifest(manifest.replace(version=2))


def test_manifest_without_new_fields_stays_version_2() -> None:
    plan = draft([contest(MOTION), lists("Titulaires", "First"), lists("Suppléants", "Second")])
    numbered = plan.replace(contests=with_numbered_candidates(plan.contests))
    assert (complete_draft(plan), format_version(plan)) == (numbered, 2)
    written = sealed(*plan.contests).to_bytes()
    assert not [
        key
        for key in (b"null", b"details", b"attachment", b"abstention", b"substitutes_of")
        if key in written
    ]


@pytest.mark.parametrize(("value", "check"), [(None, "ENC-1"), ([], "ENC-5")])
def test_unused_manifest_field_encoded_as_null_or_empty_is_rejected(value, check) -> None:
    fields = json.loads(sealed(*NEW_FIELDS["voters"]).to_bytes())
    fields["contests"][0]["questions"][0]["details"] = value
    with refused(EncodingError, check):
        Manifest.from_bytes(canonical_json(fields))


def test_draft_file_omits_unused_optional_fields(tmp_path) -> None:
    plan = draft(NEW_FIELDS["details"])
    write_draft(tmp_path, plan)
    assert read_draft(tmp_path) == plan
    assert "null" not in (tmp_path / "manifest.json").read_text()


def test_motion_attachment_is_listed_and_conflicting_digest_is_rejected() -> None:
    assert draft(NEW_FIELDS["attachment"]).attachments == (TEXT,)
    other = MOTION.replace(id="other", attachment=TEXT.replace(digest=b"x" * 32))
    with refused(ParameterError, "MAN-1"):
        verify_election(draft([contest(MOTION.replace(attachment=TEXT), other)]))


@pytest.mark.parametrize(
    ("check", "contests"),
    [
        ("MAN-17", [lists("One", "First", substitutes_of="one")]),
        ("MAN-17", [lists("One", "First", substitutes_of="missing")]),
        (
            "MAN-17",
            [lists("One", "First", substitutes_of="two"), lists("Two", "First", substitutes_of="one")],
        ),
        ("MAN-17", [lists("One", "First"), *(lists(one, "First", substitutes_of="one") for one in "BC")]),
        ("MAN-17", [contest(MOTION), lists("Two", "First", substitutes_of="one")]),
        (
            "MAN-17",
            [lists("Two", "First"), contest(COUNCIL, MOTION.replace(id="m")).replace(substitutes_of="two")],
        ),
        ("MAN-17", [lists("One", "Same", "Same"), lists("Two", "Same", substitutes_of="one")]),
        ("MAN-17", [lists("One", "Same"), lists("Two", "Same", "Same", substitutes_of="one")]),
        ("QST-9", [contest(COUNCIL.replace(options=()), MOTION.replace(id="m"))]),
        ("QST-9", [contest(MOTION.replace(options=()))]),
        (
            "QST-9",
            [contest(question([1], result=MostVotesRule.make(seats=1)).replace(options=(), blank=False))],
        ),
        ("QST-10", [contest(MOTION.replace(result=AnswerRule.make(abstentions=["missing"])))]),
        ("QST-10", [contest(named("Abstention", abstentions=["o1"]))]),
    ],
)
def test_draft_with_invalid_version_3_fields_is_rejected(check, contests) -> None:
    with refused(ParameterError, check):
        verify_election(draft(contests))


def test_ambiguous_candidate_name_across_full_member_and_substitute_contests_is_rejected() -> None:
    with refused(ParameterError, "MAN-18"):
        complete_draft(draft([lists("Titulaires", "Prénom Nom"), lists("Suppléants", "NOM Prenom")]))


@pytest.mark.parametrize(
    ("majority", "of", "least"),
    [
        (HALF, "valid", 1),
        (HALF, "voters", 0),
        (HALF, "registered", 0),
        (HALF.replace(numerator=0), "valid", 0),
    ],
)
def test_draft_makes_empty_ballots_blank_only_if_they_would_raise_required_majority(
    majority, of, least
) -> None:
    asked = question([1, 1], least=0, most=2, result=MostVotesRule.make(seats=2, majority=majority, of=of))
    (found,) = complete_draft(draft([contest(asked)])).questions.values()
    assert (found.least, found.blank) == (least, bool(least))


@pytest.mark.parametrize(
    ("contests", "pairs"),
    [
        ([("Full members", "Full members"), ("Substitutes", "Substitutes")], {"substitutes": "full-members"}),
        (
            [
                ("Titulaires 1", "1er"),
                ("Titulaires 2", "2e"),
                ("Suppléants 2", "2e"),
                ("Suppléants 1", "1er"),
            ],
            {"suppleants-1": "titulaires-1", "suppleants-2": "titulaires-2"},
        ),
        (
            [
                (f"{kind} {site}", "Cadres")
                for kind in ("Titulaires", "Suppléants")
                for site in ("nord", "sud")
            ],
            {"suppleants-nord": "titulaires-nord", "suppleants-sud": "titulaires-sud"},
        ),
        ([("Titulaires", "1er"), ("Suppléants", "2e")], {}),
        ([("Titulaires et suppléants", "1er"), ("Suppléants", "1er")], {}),
        ([("CSPM", "PH"), ("CSN", "PH")], {}),
    ],
)
def test_full_and_substitute_contests_are_paired_by_title_within_college(contests, pairs) -> None:
    assert (
        draft([lists(title, "Same", college=college, body="CSE") for title, college in contests]).pairs
        == pairs
    )

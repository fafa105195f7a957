# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-6: chunked parsing gives the same result as parsing at once, and locates errors."""

from __future__ import annotations

import json
import random
import re
from collections.abc import Callable
from pathlib import Path

import pytest

from evote._core.encoding import streaming
from evote._core.encoding.canonical_document_base import Document, Part, canonical_json
from evote._core.manifest.templates import small_list_election
from evote._core.record.amendments import Amendment
from evote._core.record.minutes import Minutes
from evote._core.record.signed_acts import Closing, End
from evote.errors import EncodingError
from evote.manifest import Draft, Manifest
from records.memory_bombs import FILES
from support.second_verifier import SECOND

EXAMPLES = Path(__file__).parents[4] / "examples"
RECORD = EXAMPLES / "record-eventful"
DRAFT = json.dumps(
    json.loads(small_list_election(1_718_690_400).to_bytes()), indent=2, ensure_ascii=False
).encode()


def outcome(read: Callable[[bytes], Document], data: bytes) -> Document | None:
    try:
        return read(data)
    except EncodingError:
        return None


def changed(data: bytes, source: random.Random) -> bytes:
    """Return JSON in which one token is replaced, dropped or doubled."""
    token = source.choice(list(re.finditer(rb'"[^"]*"|\w+|[^\w\s]', data)))
    new = source.choice((b"", token[0] * 2, b"null", b"[]", b"{}", b"1", b'"a"', b" " + token[0], b"[[1],2]"))
    return data[: token.start()] + new + data[token.end() :]


@pytest.mark.parametrize(
    ("read", "data"),
    [
        pytest.param(Manifest.from_bytes, (RECORD / "manifest.json").read_bytes(), id="manifest"),
        pytest.param(Closing.from_bytes, (RECORD / "close.json").read_bytes(), id="closing"),
        pytest.param(Amendment.from_bytes, (RECORD / "amendments/2.json").read_bytes(), id="amendment"),
        pytest.param(Minutes.from_bytes, min((RECORD / "minutes").iterdir()).read_bytes(), id="minutes"),
        pytest.param(Draft.from_edited_text, DRAFT, id="draft"),
    ],
)
def test_chunked_parsing_matches_parsing_at_once(monkeypatch, read, data: bytes) -> None:
    source = random.Random(1)
    cases = [data, data + b"x", data[:-1], *(changed(data, source) for _ in range(60))]
    expected = [outcome(read, one) for one in cases]
    assert (
        expected[0].to_bytes() == streaming.write_in_pieces(expected[0]) == canonical_json(json.loads(data))
    )
    for commas in (0, 8):
        monkeypatch.setattr(streaming, "_PIECE_COMMAS", commas)
        assert [outcome(read, one) for one in cases] == expected


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        (b'"liste-b"', b'"Liste B"', "contest 1, list 2, 'id': lower-case letters"),
        (b'"witness_quorum"', b'"witnes_quorum"', "'witnes_quorum': unknown key"),
        (b'"witnesses": []', b'"witnesses": [], "witnesses": []', "'witnesses' appears twice"),
        (b'"seats": ', b'"seats": 1, "seats": ', "'seats' appears twice"),
        (b'"languages": [', b'"languages": [' + b'"fr",' * 20, "'languages': too many items .at most 2"),
        (b'"liste-b",', b'"liste-b"', "line {next_line} column"),
        (b'"liste-b",', b'"liste-b,', "line {line} column"),
        (b'"ballot": "list"', b'"ballot": [' + b"0," * 20 + b"0]", "line {line} column"),
        (b'"eligibility":', b'"eligibility"', "line {line} column"),
    ],
)
def test_chunked_parse_error_names_location_in_draft(monkeypatch, old: bytes, new: bytes, said: str) -> None:
    line = DRAFT.count(b"\n", 0, DRAFT.index(old)) + 1
    monkeypatch.setattr(streaming, "_PIECE_COMMAS", 19)
    with pytest.raises(EncodingError, match=said.format(line=line, next_line=line + 1)):
        Draft.from_edited_text(DRAFT.replace(old, new, 1))


@pytest.mark.e2e
def test_documents_with_very_long_lists_parse() -> None:
    data = FILES["well-formed"]("manifest", 1 << 17)
    assert len(Manifest.from_bytes(data).contests[0].sections) == 1000
    assert re.fullmatch(SECOND.shape("evote/manifest").encode(), data)
    end = End.make(election=bytes(32), files=[{"path": "a", "digest": bytes(32)}] * 10_001)
    assert End.from_bytes(end.to_bytes()) == end


def test_example_record_files_match_second_verifier_grammar() -> None:
    files = [path.read_bytes() for path in EXAMPLES.glob("record*/**/*.json")]
    assert len(files) > 50
    for data in files:
        assert re.fullmatch(SECOND.shape(json.loads(data)["type"]).encode(), data)


def test_list_without_a_declared_limit_is_bounded_too(monkeypatch) -> None:
    class Numbers(Part):
        values: tuple[int, ...]

    monkeypatch.setattr(streaming, "_PIECE_COMMAS", 0)
    monkeypatch.setattr(streaming, "_MAX_VALUES", 3)
    assert Numbers.from_edited_text(b'{"values":[1,2,3]}').values == (1, 2, 3)
    with pytest.raises(EncodingError) as caught:
        Numbers.from_edited_text(b'{"values":[1,2,3,4]}')
    assert caught.value.check == "ENC-5"

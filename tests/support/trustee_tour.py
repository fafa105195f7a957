# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted election whose trustees use the page, from the key meeting to the signed minutes."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence

from evote import Choice
from evote._core.crypto.password_encryption import decrypt_with_password
from evote._core.encoding.base64url import encode_base64url
from evote._core.record.key_share import KeyShareFile, KeyShareSecret
from support.browser_trustee import BrowserTrustee, make_key
from support.hosted import TRUSTEES, VOTES, HostedElection
from support.trustee_page_fixtures import Server


def make_key_and_seal(hosted: HostedElection, committee: Sequence[BrowserTrustee]) -> None:
    """Hold the first meeting, at which the first two trustees sign. All have opened their links."""
    hosted.exchange.open_key_meeting()
    hosted.exchange.submit()
    hold_first_meeting(hosted, committee)


def hold_first_meeting(hosted: HostedElection, committee: Sequence[BrowserTrustee]) -> None:
    """The trustees' part of that meeting, once it is open and the draft is submitted."""
    make_key(*committee)
    for stage in (BrowserTrustee.sign_seal, BrowserTrustee.sign_opening):
        for trustee in committee[:2]:
            stage(trustee)
    for trustee in committee:
        assert trustee.election_id() == hosted.office.election.id.hex()
    committee[0].until(lambda: hosted.stage == "scheduled")


def vote(
    hosted: HostedElection, committee: Sequence[BrowserTrustee], votes: Sequence[str | Choice] = VOTES
) -> None:
    """Let the vote take place while the trustees are away."""
    for trustee in committee:
        trustee.leave()
    hosted.run_until("closing", votes=votes)
    for trustee in committee:
        trustee.set_clock(hosted.clock.now)


def count(committee: Sequence[BrowserTrustee]) -> None:
    """Hold the second meeting up to the unsigned minutes. All three compare, and the first two decrypt."""
    for trustee in committee:
        trustee.open()
        trustee.unlock()
    sent = {trustee: trustee.fingerprint() for trustee in committee}
    for trustee in committee:
        trustee.compare([fingerprint for sender, fingerprint in sent.items() if sender is not trustee])
    for trustee in committee[:2]:
        trustee.decrypt()
    for trustee in committee:
        trustee.reaches("minutes")


def assert_no_secret_leaks(
    server: Server, committee: Sequence[BrowserTrustee], stores: Sequence[str]
) -> None:
    """Search every request, the server's files, and what `STORED` has read from the browsers."""
    assert all("evote/key-share" in store for store in stores)
    on_server = b"".join(file.read_bytes() for file in server.hosted.root.rglob("*") if file.is_file())
    in_browsers = "".join(json.dumps(json.loads(store), ensure_ascii=False) for store in stores).encode()
    everything = bytes(server.received) + on_server + in_browsers
    for name, trustee in zip(TRUSTEES, committee, strict=True):
        for secret in _secrets_of(server.hosted, name, trustee.code):
            assert secret not in everything


def _secrets_of(hosted: HostedElection, trustee: str, code: str) -> Iterator[bytes]:
    """Yield a trustee's code, key share and signing key, in each form in which they could leak."""
    yield from (code.encode(), re.sub(r"\W", "", code).encode())
    file = KeyShareFile.from_bytes(hosted.seat(trustee).read_share())
    secret = KeyShareSecret.from_bytes(decrypt_with_password(file.sealed.box, code, file.header.to_bytes()))
    for value in (secret.key_share, secret.signing_seed):
        yield from (value, value.decode("latin-1").encode(), encode_base64url(value).encode())
        yield from (value.hex().lstrip("0").encode(), str(int.from_bytes(value)).encode())

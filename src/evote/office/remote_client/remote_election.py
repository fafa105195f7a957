# SPDX-License-Identifier: GPL-3.0-or-later
"""`RemoteElection`: an election on a server, as a trustee reaches it with their link.

Spec: RMT-20
"""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Final, Self

from evote._core.encoding.base64url import encode_base64url
from evote._core.record.attendance_list import MAX_LIST_BYTES
from evote._core.record.key_share import KeyShareFile
from evote._core.record.remarks import publishable_remarks
from evote.errors import CouldNotCheck, EncodingError, EvoteError, StateError
from evote.languages import Language
from evote.office.ceremony.replaced_keys import follow_keys_of_copy
from evote.office.remote_client.file_listing import MAX_LISTING_BYTES, ListedFile, parse_listing, verify_room
from evote.office.remote_client.http_connection import ApiConnection, Link, ServerRefusal, unusable_answer
from evote.office.remote_client.local_copy import LocalCopy, updating_copy
from evote.office.remote_client.server_state import MAX_STATE_BYTES, RemoteState, have_decrypted, parse_state
from evote.office.trustee.decisions import decisions_file, has_decisions, read_decisions
from evote.office.trustee.others_decryptions import note_decrypted
from evote.storage.election.acts_awaiting_signatures import act_of_signature
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.trustee_inbox import CHECKED, DESTROYED, DRILL_CONTRIBUTION, DRILL_SHARES, INBOX
from evote.storage.election.unsealed_key_record_reader import CIRCLE_FILES, KEYS_FILE
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress

_KEYS: Final = f"ceremony/{KEYS_FILE}"
_MAX_PASSES: Final = 8
_REMARK_STAGES: Final = ("opening", "scheduled", "closing", "decryption", "tie", "minutes")


@dataclass(frozen=True, slots=True)
class Synced:
    """What `RemoteElection.sync` has done.

    Attributes:
        state: The server's state after the upload. The copy is at least as new.
        sent: The files that the server has accepted, by their names in the copy.
        refused: (name, error) for the others. One that came at the wrong stage is sent again next time; an invalid one
            is moved to `.sync/refused/`.
        received: How many files were downloaded.
    """

    state: RemoteState
    sent: list[str] = field(default_factory=list)
    refused: list[tuple[str, EvoteError]] = field(default_factory=list)
    received: int = 0


class RemoteElection:
    """An election on a server, reached with a trustee's link. The server is not trusted.

    Certificates are checked against the system's authorities, or those in `SSL_CERT_FILE`. Plain HTTP is allowed only
    on this machine's loopback. Used as a context manager, it closes its connection at the end.

    Every method raises `CouldNotCheck` if there is no usable answer, and `StateError` if the server refuses the link
    (RMT-19) or the request.

    Args:
        link: `https://…/#TOKEN`; secret. It is never stored, or quoted in an error.
        language: That of the server's messages.

    Attributes:
        address: The link without its token; not secret.

    Raises:
        ParameterError: It is no such link (RMT-20).
    """

    def __init__(self, link: str, *, language: Language = "en") -> None:
        parsed = Link.parse(link)
        self.address = parsed.address
        self._api = ApiConnection(parsed, language)
        self._owner: tuple[str, str] | None = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._api.channel.close()

    def _get(self, route: str, limit: int) -> bytes | None:
        """Return the untrusted answer to `GET route`; None if the server has nothing there."""
        try:
            return self._api.request("GET", route, limit=limit)
        except ServerRefusal as refusal:
            if refusal.status != HTTPStatus.NOT_FOUND:
                raise
            return None

    def state(self) -> RemoteState:
        """Ask the server for the election's stage and for what is due."""
        if (data := self._get("state", MAX_STATE_BYTES)) is None:
            raise StateError(
                "There is no election at {url}. Check the link.", url=self.address, check="RMT-20"
            )
        state = parse_state(data, self._api.shown)
        # A trustee who was taken for another would not be asked for that one's fingerprint of the box (RMT-11).
        owner = state.you.id, state.you.role
        self._owner = self._owner or owner
        if owner != self._owner:
            raise StateError(
                "The server now says that this link is somebody else's. Stop, and tell the other trustees.",
                check="RMT-20",
            )
        return state

    def send_remarks(self, text: str) -> None:
        """Replace this trustee's remarks for the minutes. The minutes are proposed again, and must be signed again."""
        self._api.request("POST", "remarks", json.dumps({"text": publishable_remarks(text)}).encode())

    def end_log(self) -> None:
        """As the chair, close the remarks, so that the log ends; refused until a quorum has signed the minutes."""
        self._api.request("POST", "end", b"")

    def fetch_attendance(self) -> bytes:
        """Return the committee's list (ATT-7), secret and unverified, to check voting codes; the server logs this."""
        data = self._api.request("POST", "attendance", b"", limit=MAX_LIST_BYTES)
        if len(data) > MAX_LIST_BYTES:
            raise unusable_answer("attendance")
        return data

    def store_share(self, file: KeyShareFile) -> None:
        """Give the server this trustee's encrypted share file. Its code must be random: the server can try guesses."""
        self._api.request("PUT", "share", file.to_bytes())

    def fetch_share(self, keys: bytes) -> KeyShareFile | None:
        """Return this trustee's encrypted share file for the key with this digest, or None if the server has none."""
        if (data := self._get(f"share?keys={keys.hex()}", KeyShareFile.max_bytes)) is None:
            return None
        try:
            file = KeyShareFile.from_bytes(data)
        except EncodingError:
            raise unusable_answer("share") from None
        if file.header.keys != keys:
            raise unusable_answer("share")
        return file

    def sync(self, copy: LocationLike, progress: Progress = no_progress) -> Synced:
        """Upload what trustees have posted in a local copy, then download what has changed on the server.

        A station also uploads a key that was made in the copy. Afterwards `Trustee` works on the copy as on one that
        `Office.export` wrote. Of the downloads, only the seal's succession and the log's growth are verified here.

        Args:
            copy: A new folder, or one that this method has filled from the same address.
            progress: Called with the number of files downloaded, and their total.

        Raises:
            StateError: The folder holds something else (RMT-20), or a key for which no meeting is open (EXC-5).
            BoardInconsistency: The server's election does not continue the copy's (RMT-15, BRD-15), which is kept.
        """
        state = self.state()
        if state.you.role == "observer":
            raise StateError("An observer's link serves only to make the key.", check="RMT-20")
        trustee = state.you.id if state.you.role == "trustee" else ""
        with updating_copy(as_location(copy), self.address, trustee) as local:
            follow_keys_of_copy(local.folder)  # one that was dealt here, or that an earlier release fetched
            done = Synced(state)
            if not trustee and local.is_new(_KEYS):
                self._send_key(local, done)
            self._send_decisions(as_location(copy), done)
            keep = self._send_inbox(local, done)
            state = self.state() if done.sent else state
            listing = self._download(local, progress)
            received = local.apply(listing, keep | _unlisted_signatures(local, listing, state))
            # Those who have decrypted in this copy had this box, and at a shared laptop send each other nothing.
            here = {name.split("/")[1] for name in keep if _is_decryption_share(name.rpartition("/")[2])}
            note_decrypted(local.folder, [one for one in have_decrypted(state) if one not in here])
            follow_keys_of_copy(local.folder)
        return Synced(state, done.sent, done.refused, received)

    def _send_key(self, local: LocalCopy, done: Synced) -> None:
        """Upload a key that was made in a station's copy (EXC-5), or set it aside if the server has no use for it."""
        names = [
            name for name in (_KEYS, *(f"ceremony/{file}" for file in CIRCLE_FILES)) if name in local.digests
        ]
        if done.state.meeting != "laptop":
            listed = self._listing().get(_KEYS)
            if listed is None:  # a download would remove it, and the ceremony would have to be repeated
                raise StateError(
                    "This copy holds a new key, but the organiser has no key meeting open for it.",
                    check="EXC-5",
                )
            if self._file(_KEYS, listed) == local.read(_KEYS):  # the answer to an earlier upload was lost
                return
        files = {name.removeprefix("ceremony/"): encode_base64url(local.read(name)) for name in names}
        try:
            self._api.request("PUT", "key", json.dumps(files).encode())
        except ServerRefusal as refusal:
            done.refused.append((_KEYS, refusal))
            for name in reversed(names):
                local.set_aside(name)
        else:
            done.sent.append(_KEYS)
            local.note_sent(_KEYS)

    def _send_decisions(self, copy: Location, done: Synced) -> None:
        """Add the bureau's decisions to this participant's remarks, if they lack any (ELG-11, CKP-3, RMT-11)."""
        state = done.state
        if state.stage not in _REMARK_STAGES or state.remarks_closed or not has_decisions(copy):
            return
        election, sent = ElectionFolder(copy).election(), state.remarks.get(state.you.id, "")
        if missing := read_decisions(copy, election, missing_from=sent):
            name = decisions_file(copy, election).name
            try:
                self.send_remarks("\n".join([*missing, *sent.splitlines()]))
            except ServerRefusal as refusal:
                done.refused.append((name, refusal))
            else:
                done.sent.append(name)

    def _send_inbox(self, local: LocalCopy, done: Synced) -> set[str]:
        """Upload the new files of the inbox, and return the names of those that the download must leave alone."""
        state, keep = done.state, set()
        posts = [name for name in local.digests if name.startswith(f"{INBOX}/")]
        for name in sorted(posts, key=lambda name: (not name.endswith(DRILL_CONTRIBUTION), name)):
            _, trustee, file = name.split("/")
            if state.you.role == "trustee" and trustee != state.you.id:
                continue
            # The server lists no decryption shares. They are kept, and sent again if it has lost them.
            is_share = _is_decryption_share(file)
            if local.is_new(name) or (is_share and state.stage == "decryption" and trustee in state.awaited):
                try:
                    self._api.request("PUT", name, local.read(name))
                except ServerRefusal as refusal:
                    done.refused.append((name, refusal))
                    if refusal.status == HTTPStatus.CONFLICT:
                        keep.add(name)
                    else:
                        local.set_aside(name)
                    continue
                done.sent.append(name)
                local.note_sent(name)
            if is_share:
                keep.add(name)
        return keep

    def _listing(self) -> dict[str, ListedFile]:
        return parse_listing(self._api.request("GET", "files", limit=MAX_LISTING_BYTES))

    def _file(self, name: str, listed: ListedFile) -> bytes | None:
        """Download a file; None if it is no longer as listed."""
        data = self._get(f"files/{name}", listed.size)
        return data if data is not None and len(data) == listed.size else None

    def _download(self, local: LocalCopy, progress: Progress) -> dict[str, ListedFile]:
        """Download until the copy has every file of one listing, and return that.

        Files can change between two requests, and a mixture of two states would read as a faulty record (ANS-1). So a
        listing counts only if the server gives it again after the last download.
        """
        listing = self._listing()
        for _ in range(_MAX_PASSES):
            local.discard_downloads(listing)
            missing = [name for name, listed in listing.items() if local.lacks(name, listed)]
            verify_room(local.folder, sum(listing[name].size for name in missing))
            for count, name in enumerate(missing, 1):
                if (data := self._file(name, listing[name])) is None:
                    break
                local.receive(name, listing[name], data)
                progress("files", count, len(missing))
            before, listing = listing, self._listing()
            is_whole = listing == before and not any(local.lacks(name, listing[name]) for name in missing)
            if is_whole and local.accept_history(listing):
                return listing
        local.discard_downloads({})  # if one was damaged on its way, the next update must not reuse it
        raise CouldNotCheck(
            "The server's files keep changing, or are not as it lists them. The copy is as before; try again.",
            check="RMT-20",
        )


def _unlisted_signatures(local: LocalCopy, listing: dict[str, ListedFile], state: RemoteState) -> set[str]:
    """Return the copy's signatures that the server holds and does not list, or their act would seem due again."""
    names = set()
    for name in local.digests:
        if name.startswith(f"{INBOX}/") and name not in listing:
            _, trustee, file = name.split("/")
            if trustee in state.signers and f"acts/{act_of_signature(file)}.json" in listing:
                names.add(name)
    return names


def _is_decryption_share(file: str) -> bool:
    """Tell whether a file in a trustee's inbox is, by its name, a decryption share (EXC-1)."""
    return file not in (DRILL_CONTRIBUTION, DRILL_SHARES, CHECKED, DESTROYED) and not act_of_signature(file)

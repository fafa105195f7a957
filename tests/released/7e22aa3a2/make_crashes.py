"""How crashes.tar.xz was made: every distinct folder that a kill leaves, in a vote of `Elections(folder)` with a server-held key.

    git archive 7e22aa3a2 | tar -x -C OLD
    PYTHONPATH=OLD/src:OLD/tests python make_crashes.py

The points are those of the release's sweeps: before and after each creation, sync, renaming and removal of a file and each
commit (`support/dying.py`), and half way through a new file (`support/kills.py`). As in `support/hosted_crashes.py`, the files
are copied at each point. `blobs/` has each content once, and `known.json` each folder, with the receipts given until then.
The vote has backups, without which it gets no recovery folder. They cannot be compressed, and are left out.
"""

# ruff: noqa
import copy, os, stat, sys, tempfile, time
from collections import Counter
from contextlib import chdir, contextmanager
from pathlib import Path

sys.dont_write_bytecode = True
import pytest, stored
from evote.storage import folder as folder_storage
from in_folders import EXTENDED, REASON, site, ticked
from make_helpers import PUBLISHES, created, packed
from stored import GRACE, HOUR, KNOWN, OPENS, cast, travels
from support.dying import Dying, _file_name

blobs, crashes, seen, numbers = {}, {}, set(), Counter()


class Copying(Dying):
    def __init__(self, name):
        self.name = name

    def step(self, what, last=None):
        paths = [path for top in map(Path, ("votes", "spare")) for path in (top, *sorted(top.rglob("*")))]
        files = {
            str(path): (
                stat.S_IMODE(path.stat().st_mode),
                "" if path.is_dir() else blobs.setdefault(path.read_bytes(), f"{len(blobs):04}"),
            )
            for path in paths
        }
        if (key := (tuple(files.items()), len(KNOWN["agm"]["cast"]))) not in seen:
            step = (
                "count"
                if self.name == "closing" and any("/record/sums" in one for one in files)
                else self.name
            )
            seen.add(key), numbers.update([step])
            crashes[f"{step}-{numbers[step]:03}"] = {
                "step": step,
                "where": what,
                "now": int(time.time()),
                "root": os.getcwd(),
                "known": copy.deepcopy(KNOWN["agm"]),
                "files": files,
            }


@contextmanager
def watched(name):
    copying, create = Copying(name), folder_storage.create_file

    def by_halves(path, data, *, mode):
        (
            create(path, data[: len(data) // 2], mode=mode),
            copying.step(f"half of{_file_name(path)}"),
            remove(path),
            create(path, data, mode=mode),
        )

    with pytest.MonkeyPatch.context() as patch:
        remove = os.unlink
        patch.setattr(folder_storage, "create_file", by_halves), copying.watch(patch.setattr)
        yield
    copying.step("at the end")


def watched_cast(votes, voter, choice):
    """Note the ballot before it is sent."""

    def noting(*given):
        KNOWN["agm"]["unanswered"] = {
            "voter": voter,
            "choice": choice,
            "ballot": (ballot := encrypt(*given)).to_bytes().decode(),
        }
        return ballot

    with pytest.MonkeyPatch.context() as patch, watched("cast"):
        encrypt = stored.encrypt_ballot
        (
            patch.setattr(stored, "encrypt_ballot", noting),
            cast(votes, "agm", voter, choice),
            KNOWN["agm"].pop("unanswered"),
        )


@contextmanager
def unwatched(name):
    yield


def until_extended(watched, first_cast):
    """In the end, two ballots are published, and two wait."""
    os.mkdir("spare", 0o700), os.mkdir("backups", 0o700)
    KNOWN["agm"]["id"] = created(site(OPENS - HOUR), "agm").election_id
    with watched("opening"):
        votes = ticked(OPENS)
    assert list(Path("spare").glob("*/slot.key"))
    first_cast(votes, "1", "blue"), first_cast(votes, "2", "green")
    with watched("publication"):
        votes = ticked(PUBLISHES + 60)
    cast(votes, "agm", "3", "blue")
    with watched("amendment"):
        votes["agm"].extend_vote(EXTENDED, reason="More time."), votes.tick()
    cast(votes, "agm", "4", "blue")
    return votes


with packed("crashes.tar.xz"):
    with tempfile.TemporaryDirectory() as folder, chdir(folder), travels:
        until_extended(watched, watched_cast)
        with watched("closing"):
            votes = ticked(EXTENDED + GRACE)
        assert votes["agm"].status().stage == "ended"
    with tempfile.TemporaryDirectory() as folder, chdir(folder), travels:
        votes = until_extended(unwatched, lambda votes, *given: cast(votes, "agm", *given))
        with watched("cancellation"):
            votes["agm"].cancel_vote(reason=REASON), votes.tick()
        assert votes["agm"].status().stage == "cancelled"
    os.mkdir("blobs"), [Path("blobs", name).write_bytes(data) for data, name in blobs.items()]
    KNOWN.clear(), KNOWN.update(crashes=crashes), print(dict(numbers))

"""How postgresql.tar.xz and standby-elections.tar.xz were made, with the clock set to January 2020.

git archive 7e22aa3a2 | tar -x -C OLD
PYTHONPATH=OLD/src:OLD/tests python make_postgresql.py
"""

# ruff: noqa
import os, shutil, sys
from contextlib import closing
from pathlib import Path

sys.dont_write_bytecode = True
from evote import KeyPolicy, RecordFolder, Trustee
from evote.standby import Lease, LossWatch, Mirror, SharedFolder
from in_folders import DATABASES, EXTENDED, ROLES, database_server, empty, take_over, ticked
from make_helpers import created, dump, packed
from stored import ALONE, CLOSES, GRACE, HOUR, KNOWN, OPENS, SAVED, cast, do, travels

CODES = {
    "chair": "brume tilleul 47 cargo",
    "clerk": "orage menthe 83 piston",
    "observer": "falaise cumin 26 radar",
}


def vote_in(votes, name, **voters):
    KNOWN[name]["id"] = votes[name].election_id
    [cast(votes, name, voter, choice) for choice, ids in voters.items() for voter in ids], votes.tick()


def ceremony(vote):
    files = vote.office.deal_keys(CODES, "shares")
    vote.office.drill([Trustee.open(vote.office.folder, files[one], code) for one, code in CODES.items()])
    for one, code in CODES.items():
        (
            (own := Path("closing", one)).mkdir(parents=True),
            shutil.move(files[one], own),
            (own / "code").write_text(code + "\n"),
        )
    shutil.rmtree("shares")


def ballots_in_log(folder):
    record = RecordFolder(folder)
    return sum(bool(entry.ballot_digest) for _, entry in record.log(record.election()).entries())


def postgresql():
    with packed("postgresql.tar.xz"), database_server(empty(ROLES[1:3])) as cluster:
        with travels:
            at = lambda now: ticked(now, databases=DATABASES)
            os.mkdir("spare", 0o700), os.mkdir("backups", 0o700), created(votes := at(OPENS - HOUR), "voting")
            vote = created(
                votes, "closing", KeyPolicy.of({one: one.title() for one in CODES}, threshold=2), ceremony
            )
            [Path("closing", one, "token").write_text(vote.issue_token(one)) for one in CODES]
            [do(votes, "closing", ("chair", "clerk"), "sign") for _ in ("seal", "opening")]
            (
                vote_in(votes := at(OPENS + 60), "voting", blue="1", green="2"),
                vote_in(votes, "closing", blue="1", green="2"),
            )
            (
                vote_in(votes := at(SAVED), "closing", green="34"),
                votes["voting"].extend_vote(EXTENDED, reason="More time."),
                votes.tick(),
            )
            (
                vote_in(votes := at(CLOSES + GRACE - 400), "voting", blue="34"),
                do(votes, "closing", ["chair"], "sign", *ALONE),
            )
            votes = at(now := CLOSES + GRACE + 600)  # for a backup with every ballot
            assert ballots_in_log("votes/elections/voting/record") == 2
            assert not votes.check()
        for name in ("voting", "closing"):  # they cannot be compressed, so only the newest stays
            [one.unlink() for one in sorted(Path("backups", name).iterdir())[:-1]]
        KNOWN.update(root=os.getcwd(), now=now), dump(cluster)


def standby():
    with packed("standby-elections.tar.xz"), database_server(empty(ROLES)) as cluster:
        a = SharedFolder.create("a", "evote")
        with closing(Lease(a)) as lease, closing(Mirror(a.root)) as mirror:
            lease.create_tables(), mirror.upload()
        with closing(Mirror((b := SharedFolder.create("b", "evote", a.site_key())).root)) as mirror:
            mirror.replace_delivery_key()
        term = take_over("a")
        with travels:
            at = lambda now: ticked(now, "a")
            (
                created(at(OPENS - HOUR), "voting"),
                vote_in(at(OPENS + 60), "voting", blue="1", green="2"),
                vote_in(at(SAVED), "voting", blue="34"),
            )
            assert ballots_in_log("a/elections/voting/record") == 2
        for one in (a, b):
            with closing(Mirror(one.root)) as mirror, closing(LossWatch(one)) as losses:
                losses.check(count=True), mirror.catch_up(), mirror.report(one.root.name)
                assert mirror.is_complete
        with closing(Lease(a)) as lease:
            lease.release(term)
        dump(cluster)


for part in sys.argv[1:] or ("postgresql", "standby"):
    globals()[part]()

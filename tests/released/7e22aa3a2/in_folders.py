"""Go on with the votes that 7e22aa3a2 kept in folders: run in the unpacked archive.

crashes.tar.xz            in_folders.py crashes PATTERN...   such as "cast-*"; `known.json` has the names
postgresql.tar.xz         in_folders.py postgresql | restored
standby-elections.tar.xz  in_folders.py standby a | b        the server that takes over
"""

# ruff: noqa
import copy, os, sys, tempfile, time
from collections import Counter
from contextlib import chdir, closing, contextmanager
from fnmatch import fnmatch
from pathlib import Path

import time_machine
from evote import verify
from evote.standby import Lease, LossWatch, Mirror, SharedFolder, restrict_after_losses
from evote.web import Elections
from stored import ALONE, CLOSES, GRACE, HOUR, KEY, KNOWN, NEXT_KEY, SAVED, URL
from stored import alerts, browser, cannot_cast, cast, counted, decrypt, do, end, still_open, told, travels
from support import shortcuts
from support.postgres import PASSWORDS, Servers, require_programs

EXTENDED, REASON = CLOSES + HOUR, "A list was left out."
ROLES = [f"evote_{one}" for one in ("site", "register", "box", "files")]
DATABASES = tuple(f"postgresql+psycopg://{role}@/{role}?service={role}" for role in ROLES[1:3])


def site(now, folder="votes", **more):
    """Start the site at that time, without its scheduler. It uses `backups` and the recovery folder `spare`, if they are there."""
    travels.enter_context(time_machine.travel(now))
    more |= {"backup_to": "backups", "backup_key": NEXT_KEY} if os.path.isdir("backups") else {}
    more |= {"spare": "spare"} if os.path.isdir("spare") else {}
    return Elections(
        folder,
        key=KEY,
        url=URL,
        sign_in="/login?next={next}",
        zone="America/Chicago",
        notify=told.append,
        **more,
    )


def ticked(*given, **named):
    (votes := site(*given, **named)).tick()
    return votes


def move_here(folder):
    """A vote names its recovery folder and its backups by absolute paths, at which a test cannot mount them."""
    for file in Path("votes").rglob("*"):
        if file.is_file() and folder.encode() in (data := file.read_bytes()):
            file.write_bytes(data.replace(folder.encode(), bytes(Path(Path(folder).name).absolute())))


def accept_upgrade(votes, name):
    """The upgrade page's step for a vote that has sealed the digest of the software."""
    if "software" in alerts(votes[name]) and votes[name].status().stage in ("scheduled", "voting"):
        votes[name].accept_software(reason="An upgrade.")
        (
            travels.enter_context(time_machine.travel(time.time() + 60)),
            votes.tick(),
        )  # an opening that has failed is not retried at once


def counted_as_cast(votes, name):
    return counted(
        votes,
        name,
        **{"blue": 0, "green": 0} | Counter(one["choice"] for one in KNOWN[name]["cast"].values()),
    )


def lay_out(crash, blobs):
    """Write `votes` and `spare` as a kill left them. Each path has its mode, and a file also the name of its contents."""
    for name, (mode, blob) in sorted(crash["files"].items()):
        Path(name).write_bytes((blobs / blob).read_bytes()) if blob else Path(name).mkdir()
        Path(name).chmod(mode)
    move_here(f"{crash['root']}/spare"), os.mkdir("backups", 0o700)  # the backups get a new disk


def after_crash(crash):
    """Every receipt holds. Whoever got no answer asks again: the voter with the same ballot, or the organiser."""
    known = KNOWN["agm"] = copy.deepcopy(crash["known"])
    vote = (votes := ticked(crash["now"] + 60))["agm"]
    accept_upgrade(votes, "agm")
    if sent := known.get("unanswered"):
        answer = (
            browser(votes, "agm", sent["voter"])
            .post("v1/ballot", content=sent["ballot"])
            .raise_for_status()
            .json()
        )
        known["cast"][sent["voter"]] = sent | {"receipt": {one: answer[one] for one in ("reference", "code")}}
    if crash["step"] == "cancellation":
        if vote.status().stage != "cancelled":
            still_open(votes, "agm"), vote.cancel_vote(reason=REASON), votes.tick()
        assert (found := (vote.election_id, vote.status().stage, alerts(vote))) == (
            known["id"],
            "cancelled",
            [],
        ), found
        cannot_cast(votes, "agm", "5")
        assert REASON in browser(votes, "agm", "5").get("", follow_redirects=True).text, "the reason is lost"
        report = verify.audit_record("votes/elections/agm/record", election=known["id"])
        assert report.cancelled and not report.failures, report.failures
        return
    if crash["step"] == "amendment" and vote.closes.timestamp() != EXTENDED:
        vote.extend_vote(EXTENDED, reason="More time."), votes.tick()
    assert vote.closes.timestamp() == (
        CLOSES if crash["step"] in ("opening", "cast", "publication") else EXTENDED
    ), vote.closes
    if crash["step"] not in ("closing", "count"):
        (
            cast(votes, "agm", "5", "blue"),
            cast(votes, "agm", "6" if "1" in known["cast"] else "1", "blue"),
            still_open(votes, "agm"),
        )
    counted_as_cast(votes := ticked(EXTENDED + GRACE + 180), "agm")
    assert not (found := alerts(votes["agm"])), found


def crashes(*patterns):
    blobs, failed = Path("blobs").absolute(), False
    names = [name for name in KNOWN["crashes"] if any(fnmatch(name, one) for one in patterns)]
    assert names, f"no crash is named {patterns}"
    for name in names:
        with tempfile.TemporaryDirectory(dir=blobs.parent) as folder, chdir(folder), travels:
            os.environ["EVOTE_STATE_HOME"] = f"{folder}/state"
            try:
                lay_out(crash := KNOWN["crashes"][name], blobs), after_crash(crash)
            except Exception as error:
                failed = not print(
                    f"BROKEN: {name}, {crash['where']}: {' '.join(repr(error).split())[:400]}", flush=True
                )
    sys.exit(failed)


@contextmanager
def database_server(script):
    """Start PostgreSQL, and run a script on it. The stored folders name libpq's services, and so no host and no port."""
    with closing(Servers(require_programs())) as servers:
        (cluster := servers.new("stored")).sql(f"DROP ROLE {', '.join(PASSWORDS)}"), cluster.psql(script)
        (file := servers.folder / "services").write_text(
            "".join(
                f"[{one}]\nhost={cluster.address}\nport={cluster.port}\ndbname={one}\nuser={one}\npassword=toy\n"
                for one in ROLES
            )
        )
        os.environ["PGSERVICEFILE"] = str(file)
        yield cluster


def empty(roles):
    return "".join(
        f"CREATE ROLE {one} LOGIN PASSWORD 'toy'; CREATE DATABASE {one} OWNER {one}; REVOKE CONNECT ON DATABASE {one} FROM PUBLIC;\n"
        for one in roles
    )


def go_on(votes, name):
    """Two ballots are published, and two wait."""
    accept_upgrade(votes, name)
    assert (found := alerts(votes[name])) == [], found
    still_open(votes, name), cast(votes, name, "5", "green")


def postgresql():
    """`voting` is open, with a server-held key. In `closing`, the chair has signed the closing, so the clerk's signature suffices."""
    with database_server(Path("databases.sql").read_text()), travels:
        [move_here(f"{KNOWN['root']}/{one}") for one in ("spare", "backups")]
        go_on(votes := ticked(KNOWN["now"] + 60, databases=DATABASES), "voting")
        assert (found := votes["closing"].status().signers) == ("chair",), found
        cannot_cast(votes, "closing", "5"), do(votes, "closing", ["clerk"], "sign", *ALONE)
        (
            decrypt(votes, "closing", quorum := ("chair", "clerk")),
            end(votes, "closing", quorum),
            counted(votes, "closing", blue=1, green=3),
        )
        counted(ticked(EXTENDED + GRACE, databases=DATABASES), "voting", blue=3, green=2)


def restored():
    """The machine and both databases are lost. The backups and the recovery folder have every ballot."""
    with database_server(empty(ROLES[1:3])), travels:
        votes = site(KNOWN["now"] + 300, "new", databases=DATABASES)
        assert votes.restore("voting") == "halted"
        votes["voting"].continue_vote(), votes.tick(), accept_upgrade(votes, "voting")
        assert (found := votes["voting"].yet_to_vote()) == ["5", "6"], (
            found
        )  # no `still_open`: a restore replaces the key that signs receipts
        cannot_cast(votes, "voting", "4"), cast(votes, "voting", "5", "green")
        counted(ticked(EXTENDED + GRACE, "new", databases=DATABASES), "voting", blue=3, green=2)


def take_over(root):
    """As `help(evote.standby)` says. Return the term."""
    (folder := SharedFolder(root)).clear_term()
    with (
        closing(Lease(folder)) as lease,
        closing(Mirror(folder.root)) as mirror,
        closing(LossWatch(folder)) as losses,
    ):
        mirror.catch_up(compare=True), mirror.replace_delivery_key()
        assert mirror.is_complete and (term := lease.acquire()), "it cannot take over"
        lease.fence(term), mirror.catch_up(), folder.write_term(term)
        assert (found := losses.check(count=True)) == (False, False, ()), found
    restrict_after_losses(folder)
    return term


def standby(server):
    """`a` was active, and `b` had caught up. The other server follows to the end."""
    with database_server(Path("databases.sql").read_text()):
        take_over(server)
        with travels:
            go_on(ticked(SAVED + 60, server), "voting")
            counted(ticked(CLOSES + GRACE, server), "voting", blue=3, green=2)
        with closing(Mirror(Path({"a": "b", "b": "a"}[server]).absolute())) as mirror:
            mirror.catch_up(compare=True)
            assert mirror.is_complete and not mirror.differences(), mirror.differences()


if __name__ == "__main__":
    os.environ["EVOTE_STATE_HOME"] = os.path.abspath("state")
    with shortcuts.computing_once():
        globals()[sys.argv[1]](*sys.argv[2:])

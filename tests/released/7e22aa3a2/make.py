"""How stored.tar.xz was made, with the clock set to January 2020.

    git archive 7e22aa3a2 | tar -x -C OLD
    PYTHONPATH=OLD/src:OLD/tests python make.py
"""
# ruff: noqa
import json, os, re, shutil, sqlite3, subprocess, sys, tempfile
from contextlib import closing as closed
from datetime import timedelta
from pathlib import Path

sys.dont_write_bytecode = True
from evote import Contest, KeyPolicy, Office, Trustee
from evote.manifest import real_draft
from evote.software import software
from evote.storage import copy_files
from stored import ALONE, CLOSES, FIRST_KEY, GRACE, HOUR, KEY, KNOWN, MEMBERS, OPENS, REAL_URL, SAVED, SOON, URL
from stored import alerts, browser, cast, digests, do, host, site, toy_gaps, travels

HERE = Path(__file__).absolute().parent
CODES = {"chair": "brume tilleul 47 cargo", "clerk": "orage menthe 83 piston", "observer": "falaise cumin 26 radar"}
COUNCIL = Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Cy"]}, seats=1)
COMMITTEE, QUORUM = KeyPolicy.of({one: one.title() for one in CODES}, threshold=2), ("chair", "clerk")


def drafted(name, policy=KeyPolicy.server_held("Riverside Chess Club"), closes=CLOSES, grace=20, is_real=False):
    draft = real_draft(COUNCIL.replace(accept_small=True), title=name.title(), origin=f"club.example.org/{name}", opens=OPENS, closes=closes, policy=policy, grace=timedelta(minutes=grace), minimum=5)
    return draft.replace(languages=["en"], **{"parameters": "evote-2048"} if is_real else {"mode": "TEST", "parameters": "toy-512"})
def created(votes, name, **plan):
    KNOWN[name] = {"cast": {}}
    vote = votes.create(name, drafted(name, **plan), voters=MEMBERS, prepare=lambda vote: vote.draw_by_hand("council", ["green", "blue"], witnesses=["Ada Roy", "Bo Duc"]))
    votes.tick()
    return vote
def vote_in(votes, name, **voters):
    """Each keyword is a list, with the ids of its voters."""
    KNOWN[name]["id"] = votes[name].election_id
    [cast(votes, name, voter, choice) for choice, ids in voters.items() for voter in ids], votes.tick()
    return votes[name]
def with_trustees(name, **voters):
    """After a key ceremony in a folder, `evote host` stores the vote. A quorum signs its seal and its opening."""
    votes, KNOWN[name] = site(name, OPENS - HOUR), {"cast": {}}
    (roll := Path(name, "roll.csv")).write_text("voter_id,name\n" + "".join(f"{one},{who}\n" for one, who in MEMBERS.items()))
    (office := Office.create(f"{name}/election", drafted(name, COMMITTEE))).import_roll(roll)
    files = office.deal_keys(CODES, f"{name}/shares")
    office.drill([Trustee.open(office.folder, files[one], code) for one, code in CODES.items()])
    for (one, code), token in zip(CODES.items(), re.findall(r"/trustee/#(\S+)", host(name)), strict=True):
        (own := Path(name, one)).mkdir(), shutil.move(files[one], own), (own / "code").write_text(code + "\n"), (own / "token").write_text(token)
    shutil.rmtree(f"{name}/shares"), roll.unlink(), votes.tick(), do(votes, name, QUORUM, "sign"), do(votes, name, QUORUM, "sign")
    vote_in(site(name, SAVED), name, **voters)


def voting():
    """The vote was extended, so two ballots are published, and two wait. Three were cast before the site's key was replaced."""
    created(site("voting", OPENS - HOUR, FIRST_KEY), "voting")
    vote_in(site("voting", OPENS + HOUR, FIRST_KEY), "voting", blue="1", green="2").extend_vote(CLOSES + 24 * HOUR, reason="More time.")
    vote_in(site("voting", CLOSES + HOUR, FIRST_KEY), "voting", blue="3")
    site("voting", CLOSES + HOUR + 60, f"{KEY},{FIRST_KEY}"), vote_in(site("voting", CLOSES + HOUR + 120), "voting", green="4")
def hosted():
    with_trustees("hosted", blue="13", green="2")
def closing():
    with_trustees("closing", blue="1", green="23"), shutil.rmtree("closing/election")
    do(site("closing", CLOSES + GRACE), "closing", ["chair"], "sign", *ALONE)
def preparing():
    vote = created(votes := site("preparing", OPENS - HOUR), "preparing", policy=COMMITTEE)
    KNOWN["preparing"]["tokens"] = {one: vote.issue_token(one) for one in CODES}
    votes.tick()
def over():
    votes = site("over", OPENS - HOUR)
    [created(votes, name) for name in ("finished", "erased", "cancelled")]
    vote_in(votes := site("over", SAVED), "finished", blue="13", green="2"), vote_in(votes, "erased", blue="1", green="23")
    vote_in(votes, "cancelled", blue="1", green="2").cancel_vote(reason="A list was left out."), votes.tick()
    votes = site("over", CLOSES + GRACE)
    KNOWN["finished"]["attendance"] = votes["finished"].export_attendance(reason="For the committee").decode()
    Path("finished.tar").write_bytes(browser(votes, "finished").get("published/record.tar").raise_for_status().content)
    [KNOWN[name].update(results=votes[name].export_results()) for name in ("finished", "erased")], votes["erased"].close_file(by="Ada Roy"), votes.tick()
    for name in votes:
        copy_files(votes._votes.sealed(name).record.path, "record")
        KNOWN[name]["record"] = digests(Path("record"))
        shutil.rmtree("record")
def with_gap(name, url=URL, is_real=False):
    """Three ballots come before the gap, and one after it."""
    created(site(name, OPENS - 300, url=url), name, closes=SOON, grace=0, is_real=is_real)
    vote_in(site(name, OPENS + 60, url=url), name, blue="1", green="23")
    if is_real:
        site(name, OPENS + HOUR, url=url)[name].continue_vote(reason="A power cut.", restored=False)
    assert alerts(vote_in(votes := site(name, SAVED, url=url), name, blue="4")) == ["gap"]
    return votes
def unanswered():
    toy_gaps(), with_gap("unanswered")
def answered():
    toy_gaps(), (votes := with_gap("answered"))["answered"].continue_vote(reason="A disk was replaced.", restored=True), votes.tick()
def real():
    with_gap("real", REAL_URL, is_real=True)


assert software().digest.hex().startswith("529b65ac"), "this is not the release"
with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryDirectory() as os.environ["EVOTE_STATE_HOME"]:
    os.chdir(folder), os.environ.update(USER="organiser", LOGNAME="organiser")
    for part in (voting, hosted, closing, preparing, over, unanswered, answered, real):
        with travels:
            os.mkdir(part.__name__), part()
        with closed(sqlite3.connect(f"{part.__name__}/votes.db")) as database:
            database.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    Path("known.json").write_text(json.dumps(KNOWN, indent=1))
    subprocess.run(["tar", "cJf", HERE / "stored.tar.xz", "--owner=0", "--group=0", "--numeric-owner", "--sort=name", "--mtime=2020-01-06", *sorted(os.listdir())], check=True)

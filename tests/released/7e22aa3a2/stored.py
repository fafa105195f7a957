"""Go on with what 7e22aa3a2 stored: run in the unpacked stored.tar.xz. Arguments: the parts to try, by default all.

Each part has a folder of its name, with the SQLite database of an `Elections`. `known.json` has each ballot, with its choice and its receipt.
It compares users' own texts, rule ids, exit statuses and documented fields. Of the product's sentences, it reads only those on gaps in the minutes.
"""
# ruff: noqa
import io, json, os, sys, tarfile, time
from collections import Counter
from contextlib import ExitStack, contextmanager
from hashlib import sha256
from pathlib import Path
from unittest.mock import patch

import httpx, time_machine
from evote import Choice, PublicElection, Receipt, Reference, Slot, StateError, encrypt_ballot, verify
from evote.office import prepare_duty
from evote.storage import copy_files
from evote.web import Elections
from released.comparing import read_known, refused, within
from released.visiting import evote
from support.folders import DATA_ONLY
from support.remote_in_process import Answer, answering
from support.second_verifier import second_report

KNOWN, HOUR, GRACE = read_known(), 3600, 1860  # more than the longest grace period
URL, REAL_URL = "http://localhost:8000/votes", "https://club.example.org/votes"  # on localhost, a real vote is spared some rules
OPENS = 1578301200  # 6 January 2020
CLOSES, SAVED = OPENS + 48 * HOUR, OPENS + 2 * HOUR
SOON = SAVED + 600  # when the votes with gaps close, so that no other gap comes first
FIRST_KEY, KEY, NEXT_KEY = (sha256(f"a toy {n}".encode()).hexdigest() for n in range(3))
MEMBERS = {"1": "Ada Roy", "2": "Bo Duc", "3": "Cy Lam", "4": "Di Li", "5": "Ed Oh", "6": "Flo Ng"}
ALONE = ("--fingerprint", "none")
travels, told = ExitStack(), []  # closing the first brings back the real time


def site(folder, now, key=KEY, url=URL):
    """Start the site at that time, and let its scheduler look once."""
    travels.enter_context(time_machine.travel(now))
    votes = Elections(f"sqlite:///{folder}/votes.db", key=key, url=url, sign_in="/login?next={next}", zone="America/Chicago", backups=False, notify=told.append)
    votes.tick()
    return votes
def toy_gaps():
    """Only a real vote has gaps, and it takes no toy key. So the rule is extended to tests, also in make.py."""
    travels.enter_context(patch("evote._core.protocol.gaps._MODES", ("REAL", "TEST")))
def heard():
    return sorted((one.vote, one.kind) for one in told)
def alerts(vote):
    return [one.kind for one in vote.status().alerts]


def application(votes):
    """A WSGI site whose sign-in is a header."""
    return votes.wsgi(None, authenticate=lambda environ: environ.get("HTTP_MEMBER"))
def browser(votes, name, who=""):
    return httpx.Client(transport=httpx.WSGITransport(application(votes)), base_url=votes[name].url, headers={"Member": who, "Content-Type": "application/json"})
def cast(votes, name, voter, choice):
    """Vote through the web API, and note the ballot and its receipt."""
    http, known = browser(votes, name, voter), KNOWN[name]
    election = PublicElection.fetch(lambda path: http.get(f"v1/{path}").raise_for_status().content, election=known["id"])
    slot = Slot.from_answer(http.post("v1/slot", json={"contest": "council"}).raise_for_status().json(), contest="council", voter=voter)
    ballot = encrypt_ballot(election, slot, Choice.list(choice))
    answer = http.post("v1/ballot", content=ballot.to_bytes()).raise_for_status().json()
    ballot.check_receipt(Receipt(Reference.parse(answer["reference"]), answer["code"]))
    known["cast"][voter] = {"choice": choice, "receipt": {one: answer[one] for one in ("reference", "code")}, "ballot": ballot.to_bytes().decode()}
def cannot_cast(votes, name, voter):
    try:
        cast(votes, name, voter, "blue")
    except httpx.HTTPStatusError as error:
        assert error.response.is_client_error and error.request.url.path.endswith(("/slot", "/ballot")), error
    else:
        raise AssertionError(f"voter {voter} could vote in {name}")
def still_open(votes, name):
    """The vote is the same, and knows who has voted. Each stored ballot gets its receipt again."""
    vote, known = votes[name], KNOWN[name]
    assert (found := (vote.election_id, vote.status().stage, vote.yet_to_vote())) == (known["id"], "voting", [one for one in MEMBERS if one not in known["cast"]]), found
    for voter, one in known["cast"].items():
        assert within(one["receipt"], browser(votes, name).post("v1/receipt", content=one["ballot"]).json()), f"the receipt of voter {voter} is lost"
        assert vote.state_of(voter) == "voted", f"the mark of voter {voter} is lost"
    cannot_cast(votes, name, "1")
def downloaded(votes, name):
    with tarfile.open(fileobj=io.BytesIO(browser(votes, name).get("published/record.tar").raise_for_status().content)) as tar:
        tar.extractall(f"record-of-{name}", **DATA_ONLY)
    return Path(f"record-of-{name}/record")
def copied(votes, name):
    """A cancelled vote has no record.tar, so fetch each file that its record had."""
    http, record = browser(votes, name), Path(f"record-of-{name}/record")
    copy_files({one: http.get(f"v1/record/{one}").raise_for_status().content for one in KNOWN[name]["record"]}, record)
    return record
def digests(record):
    return {file.relative_to(record).as_posix(): sha256(file.read_bytes()).hexdigest() for file in sorted(record.rglob("*")) if file.is_file()}
def seats(results):
    """Each list's votes, and those whom it has elected."""
    return {one["list"]: (one["votes"], one["elected"]) for contest in results["contests"] for one in contest["lists"]}
def counted(votes, name, blue, green):
    """Both verifiers accept the published record. It has these votes, which are those cast, and confirms every receipt. Return it."""
    vote, known = votes[name], KNOWN[name]
    assert vote.status().stage == "ended", f"{name} is at {vote.status().stage}, with {alerts(vote)}"
    evote("verify", record := downloaded(votes, name), "--election", known["id"], "--workers", 1)
    assert not (findings := second_report(record).findings), f"the second verifier: {findings}"
    assert Counter(one["choice"] for one in known["cast"].values()) == Counter(blue=blue, green=green)
    expected = {"blue": (blue, ["Ann"] * (blue > green)), "green": (green, ["Cy"] * (green > blue))}
    assert (found := [seats(vote.export_results()), seats(json.loads(evote("results", record, "--workers", 1)))]) == [expected, expected], found
    for voter, one in known["cast"].items():
        assert verify.check_reference(record, one["receipt"]["reference"], time.time(), election=known["id"]).confirmed, f"the ballot of voter {voter} is not confirmed"
    return record
def remarked(record, *words):
    found = json.loads((record / "minutes.json").read_text())["remarks"]
    assert all(one in found for one in words), found


@contextmanager
def at_home(votes, name, one):
    """Yield a trustee's copy, share and code, between two runs of `evote sync` through their link."""
    def server(method, url, headers, body):
        answer = httpx.Client(transport=httpx.WSGITransport(application(votes))).request(method, url, headers=headers, content=body)
        return Answer(answer.status_code, answer.content)
    own = Path(name, one)
    with answering(server), patch.dict(os.environ, EVOTE_STATE_HOME=str(own.absolute() / "state")):
        evote(*(sync := ("sync", f"{URL}/{name}/trustee/#{(own / 'token').read_text()}", own / "copy")))
        yield own / "copy", own / f"{one}.share", own / "code"
        evote(*sync)
def do(votes, name, people, command, *options):
    for one in people:
        with at_home(votes, name, one) as (copy, share, code):
            evote(*command.split(), copy, *options, "--share", share, "--code-file", code)
    votes.tick()
def decrypt(votes, name, people):
    """Each has received the same fingerprint from another trustee."""
    with at_home(votes, name, people[0]) as (copy, share, _):
        fingerprint = prepare_duty(copy, "decrypt", share).fingerprint
    do(votes, name, people, "tally decrypt", *("--fingerprint", fingerprint) * 2)
def end(votes, name, quorum):
    do(votes, name, quorum, "sign"), votes[name].end_log(), votes.tick()
def host(name):
    with patch.dict(os.environ, EVOTE_DATABASE=f"sqlite:///{name}/votes.db", EVOTE_KEY=KEY):
        return evote("host", f"{name}/election", f"{URL}/{name}")


def voting():
    """The server holds the key. The vote keeps its extension, and its published and waiting ballots, under a third key of the site."""
    still_open(votes := site("voting", CLOSES + 2 * HOUR), "voting"), cast(votes, "voting", "5", "blue")
    assert (found := (votes["voting"].closes.timestamp(), votes.check(), heard())) == (CLOSES + 24 * HOUR, [], []), found
    site("voting", CLOSES + 3 * HOUR, key=f"{NEXT_KEY},{KEY}")
    counted(votes := site("voting", CLOSES + 24 * HOUR + GRACE, key=NEXT_KEY), "voting", blue=3, green=2)
    assert list(seats(votes["voting"].export_results())) == ["green", "blue"], "the drawn order is lost"
    attendance = votes["voting"].export_attendance(reason="A check").decode()
    assert all(one in attendance for one in MEMBERS.values()), "the names are lost"
    assert heard() == [("voting", "result")], heard()


def hosted():
    """An open vote with trustees knows the folder that `evote host` stored, and their links. The ceremony's shares count it."""
    votes = site("hosted", SAVED + HOUR)
    host("hosted"), still_open(votes, "hosted"), cast(votes, "hosted", "4", "blue")
    assert not heard(), heard()
    do(votes := site("hosted", CLOSES + GRACE), "hosted", quorum := ("clerk", "observer"), "sign", *ALONE)
    decrypt(votes, "hosted", quorum), end(votes, "hosted", quorum), counted(votes, "hosted", blue=3, green=1)


def closing():
    """The chair has signed the closing, so the clerk's signature suffices."""
    votes = site("closing", CLOSES + 2 * HOUR)
    assert (found := (votes["closing"].status().signers, heard())) == (("chair",), []), found
    cannot_cast(votes, "closing", "4"), do(votes, "closing", ["clerk"], "sign", *ALONE)
    decrypt(votes, "closing", quorum := ("chair", "clerk")), end(votes, "closing", quorum), counted(votes, "closing", blue=1, green=2)


def preparing():
    """A vote that has no key yet keeps its roll, its drawn order and its links. Simulated trustees make the key and count."""
    from evote.testing.simulated_trustees import SimulatedTrustees
    def played(now):
        votes = site("preparing", now)
        for _ in range(12):
            stage = votes._votes.stage("preparing")
            stage.prepare(trustees.act) if hasattr(stage, "prepare") else trustees.act_on_board(stage.board, stage.status(), time.time())
            votes.tick()
        return votes
    vote, trustees = site("preparing", OPENS - HOUR / 2)["preparing"], SimulatedTrustees(Path("preparing/trustees").absolute())
    assert (found := (vote.status().stage, {one: vote.identify(token) for one, token in KNOWN["preparing"]["tokens"].items()}, heard())) == ("key", {one: one for one in ("chair", "clerk", "observer")}, []), found
    travels.enter_context(patch.dict(os.environ, EVOTE_STATE_HOME=str(Path("preparing/state").absolute())))
    KNOWN["preparing"]["id"] = (votes := played(OPENS + 60))["preparing"].election_id
    [cast(votes, "preparing", voter, choice) for voter, choice in zip("123", ("blue", "green", "green"))], still_open(votes, "preparing")
    counted(votes := played(CLOSES + GRACE), "preparing", blue=1, green=2)
    assert list(seats(votes["preparing"].export_results())) == ["green", "blue"], "the drawn order is lost"


def over():
    """Three votes share a database. One is finished, one has also its file closed, and one is cancelled. Nobody is told of them again."""
    votes = site("over", CLOSES + 100 * 24 * HOUR)
    assert sorted(votes) == ["cancelled", "erased", "finished"], list(votes)
    for name, blue, green in (("finished", 2, 1), ("erased", 1, 2)):
        assert digests(counted(votes, name, blue, green)) == KNOWN[name]["record"], f"the record of {name} has changed"
        assert within(KNOWN[name]["results"], votes[name].export_results()), f"the results of {name} have changed"
        assert ("Ann" if blue > green else "Cy") in browser(votes, name).get("results/").raise_for_status().text, f"the page of {name} lacks the winner"
    assert votes["finished"].export_attendance(reason="A check").decode() == KNOWN["finished"]["attendance"], "the attendance list has changed"
    assert (found := [votes[name].state_of("1") for name in ("finished", "erased")]) == ["voted", "unknown"], found
    assert (found := (votes["cancelled"].election_id, votes["cancelled"].status().stage)) == (KNOWN["cancelled"]["id"], "cancelled"), found
    cannot_cast(votes, "cancelled", "4")
    assert digests(record := copied(votes, "cancelled")) == KNOWN["cancelled"]["record"], "the cancelled record has changed"
    assert (report := verify.audit_record(record, election=KNOWN["cancelled"]["id"])).cancelled and not report.failures, report.failures
    assert "A list was left out." in browser(votes, "cancelled", "4").get("", follow_redirects=True).text, "the reason is lost"
    assert not (found := (*votes.check(), *heard())), found


def held_up(name, url):
    """The gap still awaits its answer. The vote takes ballots meanwhile, and is counted only afterwards. Return its record."""
    votes = site(name, SAVED + 60, url=url)
    assert (found := (alerts(votes[name]), heard())) == (["gap"], []), found
    still_open(votes, name), cast(votes, name, "5", "green")
    site(name, SOON + 60, url=url)  # or the stop across the closing would be a further gap
    votes = site(name, SOON + 180, url=url)
    assert votes[name].status().stage == "voting", "it was closed without an answer"
    votes[name].continue_vote(reason="A flood.", restored=False), votes.tick()
    return counted(votes, name, blue=2, green=3)
def unanswered():
    toy_gaps()
    remarked(held_up("unanswered", URL), "A flood.", "09:01", "11:00")
def real():
    """A real vote, with a key of 2048 bits, has an answered gap and an unanswered one."""
    remarked(held_up("real", REAL_URL), "A power cut.", "A flood.", "09:01", "10:00", "11:00")


def answered():
    """The organiser has said that earlier data was put back. The vote asks no second answer, and its minutes give the first."""
    toy_gaps()
    votes = site("answered", SAVED + 60)
    assert (found := (alerts(votes["answered"]), heard())) == ([], []), found
    refused(StateError, "GAP-3", votes["answered"].continue_vote, reason="Again.", restored=False)
    still_open(votes, "answered"), cast(votes, "answered", "5", "blue")
    site("answered", SOON + 60)
    remarked(counted(site("answered", SOON + 180), "answered", blue=3, green=2), "A disk was replaced.", "09:01", "11:00", "may have been lost")


if __name__ == "__main__":
    failed = False
    for part in sys.argv[1:] or ("voting", "hosted", "closing", "preparing", "over", "unanswered", "answered", "real"):
        try:
            with travels:
                told.clear(), globals()[part]()
        except Exception as error:
            failed = not print(f"BROKEN: stored by 7e22aa3a2, {part}: {' '.join(repr(error).split())[:400]}")
    sys.exit(failed)

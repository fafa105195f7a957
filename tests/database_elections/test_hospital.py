# SPDX-License-Identifier: GPL-3.0-or-later
"""The doctors' election, from the commissioner's files to a verified record, in a site with two servers."""

from __future__ import annotations

import json
import time
from datetime import UTC, datetime
from pathlib import Path

import pytest
from click.testing import CliRunner

from evote import Office, StateError, Trustee
from evote.cli import main
from support.embedded import page_of
from support.hosted_archives import FORGOTTEN_DOCTOR, KEEPERS
from support.known_primes import known_primes
from support.two_servers import RemoteTrustee, Site, decrypt, sign
from support.waiting import wait_until

pytestmark = pytest.mark.exhaustive
HOSPITAL = Path(__file__).parents[2] / "examples" / "hospital"
CONTEST, DAY = "cspm-2", 86_400
WORDS = ("plum", "orbit", "walnut", "cinder", "fable", "harbour")


def evote(*words: object, **environment: str) -> str:
    result = CliRunner().invoke(main, list(map(str, words)), env=environment, catch_exceptions=False)
    assert result.exit_code == 0, result.output
    return result.stdout


def set_up(folder: Path, mode: str, opens: int) -> Office:
    hours = [f"{datetime.fromtimestamp(one, UTC):%Y-%m-%d %H:%M}+00:00" for one in (opens, opens + 8 * 3600)]
    evote(
        *("setup", folder, "--roll", HOSPITAL / "personnel.csv", "--candidates", HOSPITAL / "candidats.csv"),
        *("--bureau", HOSPITAL / "bureau.csv", "--opens", hours[0], "--closes", hours[1]),
        *("--no-ballot-audit", "--no-accept-small", *(["--test"] if mode == "TEST" else [])),
    )
    office = Office.open(folder)
    if mode == "TEST":
        office.revise(office.draft.replace(parameters="toy-512"))
    for contest in office.draft.contests:
        office.draw_by_hand(
            contest.id, [one.id for one in contest.questions[0].options], witnesses=["Ada", "Bea"]
        )
    return office


def deal_and_host(site: Site, office: Office) -> list[RemoteTrustee]:
    members = [one for group in office.draft.policy.groups for one in group.members]
    codes = {one.id: f"quiet lantern {word} violet meadow" for one, word in zip(members, WORDS, strict=True)}
    with known_primes(office.draft.parameters):
        shares = office.deal_keys(codes, site.folder / "sticks")
    office.drill([Trustee.open(office.folder, shares[one], codes[one]) for one in codes])
    printed = evote("host", office.folder, f"{site.url}/doctors", EVOTE_DATABASE=site.address)
    trustees = [RemoteTrustee(site, "doctors", *line.split()) for line in printed.splitlines()]
    assert [one.id for one in trustees] == list(codes)
    for one in trustees:
        one.share, one.code = shares[one.id], codes[one.id]
    return trustees


@pytest.mark.parametrize("mode", ["TEST", "REAL"])
def test_the_hospitals_election_outlasts_its_servers_and_waits_a_day_for_absent_trustees(
    site: Site, mode: str
):
    site.serve()
    opens = (int(time.time()) // DAY + 30) * DAY
    office = set_up(site.folder / "election", mode, opens)
    hours, manifestos = office.draft.timetable, office.attachments()
    doctors = [one.id for one in office.voters() if any(slot.contest == CONTEST for slot in one.slots)]
    chair, _secretary, *delegates = deal_and_host(site, office)
    quorum, vote = [chair, *delegates[:2]], site.votes["doctors"]
    site.set_time(opens - 600)
    sign(quorum, "seal")
    sign(quorum, "open")

    # A doctor was forgotten. The trustees keep their key and their links, and only sign again.
    url, database = f"{site.url}/doctors", {"EVOTE_DATABASE": site.address}
    (roll := site.folder / "roll.csv").write_text((HOSPITAL / "personnel.csv").read_text() + FORGOTTEN_DOCTOR)
    evote("setup", office.folder, "--roll", roll)
    evote("host", office.folder, "--reason", "A doctor was forgotten.", **database)
    sign(quorum, "seal")
    sign(quorum, "open")
    site.live_until(opens + 60)

    links = [
        link["href"] for link in page_of(site.get(f"doctors/lists/{CONTEST}/")).select("a[href$='.pdf']")
    ]
    assert {site.get(link.removeprefix("/votes/")).content for link in links} == {
        file.read_bytes() for file in (HOSPITAL / "professions").iterdir()
    }
    assert vote.state_of(FORGOTTEN_DOCTOR.partition(";")[0]) == "can-vote"
    receipts = [site.cast("doctors", one, "liste-chene", CONTEST) for one in doctors[:7]]

    site.live_until(hours.closes - 300)
    slow, late = doctors[-2:]
    assert site.get(f"doctors/ballot/{CONTEST}/", slow).status_code == 200
    site.serve("django_asgi", "plain_wsgi")  # neither has seen the ballots, or the slow doctor
    receipts += [site.cast("doctors", one, "liste-erable", CONTEST) for one in doctors[7:10]]

    site.live_until(hours.grace_ends - 60)
    with site.device("doctors", late) as device:
        refused = device.post("/ballot", device.encrypt(CONTEST, "liste-erable").to_bytes())
    assert (refused.status_code, refused.json()["error"]) == (403, "NotOpen")
    receipts.append(site.cast("doctors", slow, "liste-tilleul", CONTEST))
    assert (vote.state_of(slow), vote.state_of(late)) == ("can-vote", "missed")  # each has a second ballot

    site.start("scheduler")  # to which the workers of a real vote leave the count
    site.live_until(closed := hours.grace_ends + 60)
    assert vote.state_of(slow) == "voted"
    decrypt(quorum)
    sign(quorum, "minutes")
    wait_until(lambda: vote.status().can_end, vote.status)
    site.votes.tick()
    site.set_time(closed + DAY - 1)
    site.votes.tick()
    assert vote.status().stage == "minutes"
    assert "record.tar" not in site.get("doctors/results/").text
    site.live_until(closed + DAY)

    assert site.votes_for("doctors", CONTEST) == {"liste-chene": 7, "liste-erable": 3, "liste-tilleul": 1}
    (record,) = site.folder.glob("doctors-record/**/seal.json")
    assert {file.name: file.read_bytes() for file in record.with_name("professions").iterdir()} == manifestos
    for receipt in receipts:
        evote("check", receipt.reference, "--record", record.parent)

    codes, archive = site.folder / "keepers", site.folder / "archive.tar"
    codes.write_text("".join(f"{name}\t{code}\n" for name, code in KEEPERS.items()))
    evote("archive", url, "--out", archive, "--codes", codes, **database)
    evote("archive", "verify", archive)
    events = {
        event["operation"] for event in json.loads(evote("events", url, "--json", **database))["events"]
    }
    assert {"sealed", "opened", "integrity-checked", "closed", "attendance-exported"} <= events
    evote("purge", url, "--hold", "Case 12", **database)
    with pytest.raises(StateError, match="Case 12"):
        vote.close_file(by="Ada")


def test_a_roll_of_94_000_takes_ballots(site: Site):
    servers = site.serve()
    vote = site.open_vote(voters=94_000)
    for number, server in enumerate(servers * 3):
        site.cast("agm", str(94_000 - number), "together", server=server)
    assert "Voter 94000" in site.get("agm/", "94000").text
    site.live_until(int(vote.draft.timetable.grace_ends) + 60)
    assert site.votes_for("agm") == {"together": 6, "renewal": 0}

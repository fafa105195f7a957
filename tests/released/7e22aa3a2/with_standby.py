"""Go on with the site of standby-site.tar.xz: run in the unpacked archive. The argument, `a` or `b`, is the server that starts first.

`a` was active. Two ballots are published, two wait, and two voters have yet to use their links.
"""

# ruff: noqa
import io, json, os, re, sys, tarfile, time
from collections import Counter
from contextlib import ExitStack, suppress
from pathlib import Path

import httpx
from evote import Choice, PublicElection, Receipt, Reference, Slot, encrypt_ballot, verify
from in_folders import database_server
from released.comparing import within
from released.visiting import SITE, browser_at, evote, free_port, link_signs_in, started
from stored import KNOWN, seats
from support.folders import DATA_ONLY
from support.second_verifier import second_report


def state_of(http):
    (state,) = http.get(f"{KNOWN['api']}/voter").raise_for_status().json()["contests"].values()
    return state


def cast(url, voter, choice):
    """Sign in by the emailed link, vote, and note the ballot and its receipt."""
    link_signs_in(http := browser_at(url), KNOWN["links"][voter])
    api = KNOWN["api"]
    http.headers.update({"Content-Type": "application/json", "Evote-Voter": voter})
    election = PublicElection.fetch(
        lambda path: http.get(f"{api}/{path}").raise_for_status().content, election=KNOWN["id"]
    )
    contest = election.manifest.contests[0].id
    slot = Slot.from_answer(
        http.post(f"{api}/slot", json={"contest": contest}).raise_for_status().json(),
        contest=contest,
        voter=voter,
    )
    ballot = encrypt_ballot(election, slot, Choice.list(choice))
    answer = http.post(f"{api}/ballot", content=ballot.to_bytes()).raise_for_status().json()
    ballot.check_receipt(Receipt(Reference.parse(answer["reference"]), answer["code"]))
    KNOWN["cast"][voter] = {
        "choice": choice,
        "receipt": {one: answer[one] for one in ("reference", "code")},
        "ballot": ballot.to_bytes().decode(),
    }


def set_clock(now):
    """Only `time.time` of the servers moves, since they compare their real clock with the database's."""
    Path("clock.new").write_text(str(int(now - time.time()))), os.replace("clock.new", "clock")


def fetched(url):
    with suppress(httpx.HTTPError):
        return httpx.get(url, trust_env=False).raise_for_status().content


def go_on(first):
    url, second = f"http://localhost:{(port := free_port())}", {"a": "b", "b": "a"}[first]
    with database_server(Path("databases.sql").read_text()), ExitStack() as servers:

        def serve(name, port):
            """Return a function that waits, and the address of the server's health."""
            (file := Path(name, "settings.toml")).write_text(
                file.read_text().replace(KNOWN["url"].removeprefix("http://"), url.removeprefix("http://"))
            )
            own = {
                "PORT": str(port),
                "HEALTH_PORT": str(health := free_port()),
                "EVOTE_STATE_HOME": os.path.abspath(f"state-{name}"),
                "CLOCK_FILE": os.path.abspath("clock"),
            }
            own |= {
                "PYTHONPATH": f"{Path(__file__).parents[2] / 'support/controlled_server'}:{os.environ['PYTHONPATH']}",
                "EMAIL_BACKEND": "django.core.mail.backends.console.EmailBackend",
            }
            return servers.enter_context(
                started([*SITE, "serve", name], **KNOWN["environment"] | own)
            ), f"http://127.0.0.1:{health}"

        set_clock(KNOWN["now"] + 60)
        until, health = serve(first, port)
        until(lambda: fetched(f"{health}/readyz") is not None)
        _, other = serve(second, free_port())
        for voter, one in KNOWN["cast"].items():
            answer = browser_at(url).post(
                f"{KNOWN['api']}/receipt", content=one["ballot"], headers={"Content-Type": "application/json"}
            )
            assert within(one["receipt"], answer.raise_for_status().json()), (
                f"the receipt of voter {voter} is lost"
            )
            link_signs_in(http := browser_at(url), KNOWN["links"][voter])
            assert state_of(http) == "voted", f"the mark of voter {voter} is lost"
        cast(url, "5", "avenir"), cast(url, "6", "ensemble")
        until(lambda: re.search(rb"(?m)^evote_can_take_over 1", fetched(f"{other}/metrics") or b""))
        set_clock(KNOWN["grace_ends"] + 180)
        link = until(
            lambda: re.search(
                rb'href="([^"]*record\.tar)"', fetched(f"{url}/e/{KNOWN['name']}/results/") or b""
            )
        )[1].decode()
        with tarfile.open(fileobj=io.BytesIO(browser_at(url).get(link).raise_for_status().content)) as tar:
            tar.extractall("download", **DATA_ONLY)
    evote("verify", record := Path("download/record"), "--election", KNOWN["id"], "--workers", 1)
    assert not (findings := second_report(record).findings), f"the second verifier: {findings}"
    assert Counter(one["choice"] for one in KNOWN["cast"].values()) == Counter(avenir=4, ensemble=2)
    assert (found := seats(json.loads(evote("results", record, "--workers", 1)))) == {
        "avenir": (4, ["Ada Roy"]),
        "ensemble": (2, []),
    }, found
    for voter, one in KNOWN["cast"].items():
        assert verify.check_reference(
            record, one["receipt"]["reference"], KNOWN["grace_ends"] + 600, election=KNOWN["id"]
        ).confirmed, f"the ballot of voter {voter} is not confirmed"


if __name__ == "__main__":
    go_on(sys.argv[1])

# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: E402, T201
"""Many voters at once against the voting site: signing in, reading, encrypting for real, casting; PostgreSQL behind it.

python -m benchmarks.site                   # 500 voters at 3072 bits: some minutes
python -m benchmarks.site --voters 40 --parameters toy-512

All voters begin at the same moment. Each signs in with a one-time code, opens the page of the vote, reads the election
as a device does, encrypts, casts and checks the receipt. In the end nothing may be lost and nothing doubled.
"""

from __future__ import annotations

import argparse
import os
import re
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from functools import lru_cache
from multiprocessing import get_context
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(ROOT / "tests"), str(ROOT / "examples")]

import httpx

from evote import Receipt, RecordFolder, Reference, Slot
from evote.ballot import Choice, base_table, encrypt_ballot
from evote.box import BallotBox
from support.ports import reserved_port
from support.postgres import Servers, find_programs
from voting_site.demo import HEADER, make_election

CONTEST, GENERATORS, WORKERS = "cspm-1", 4, 2
TEXTS = Path(os.environ.get("TEXTS", "/nowhere"))


def to_file(phone: str, text: str) -> None:
    """Be the provider of text messages: a file for each phone."""
    fresh = TEXTS / f".{phone}"
    fresh.write_text(text, encoding="utf-8")
    fresh.rename(TEXTS / str(int(phone[-8:])))  # the number of the voter


@lru_cache(maxsize=1)
def read_election(folder: Path):
    """Return the election with its table, once in a process."""
    election = RecordFolder(folder / "record").election()
    return election, base_table(election.key)


def vote(address: str, folder: Path, texts: Path, number: int) -> dict[str, float]:
    """Vote once; return the seconds that each part took."""
    election, powers = read_election(folder)
    times, start = {}, time.monotonic()

    def done(what: str) -> None:
        times[what] = time.monotonic() - start - sum(times.values())

    # without TLS there are no certificates to read, which takes long
    with httpx.Client(base_url=address, timeout=300, follow_redirects=True, verify=False) as browser:

        def post(path: str, **fields: str) -> httpx.Response:
            token = re.search(r'name="csrfmiddlewaretoken" value="(\w+)"', browser.get(path).text)[1]
            answer = browser.post(
                path, data=fields | {"csrfmiddlewaretoken": token}, headers={"Referer": address}
            )
            return answer.raise_for_status()

        post("/sign-in/", identifier=f"VOTER{number}", number=str(10_000 + number))
        while not (texts / str(number)).exists():
            time.sleep(0.05)
        board = post("/sign-in/code/", code=re.search(r"\d{8}", (texts / str(number)).read_text())[0])
        done("sign in")
        page = re.search(rf"/scrutins/(\w+)/{CONTEST}/", board.text)
        api = f"/vote/{page[1]}/v1"
        if board.url.path != page[0]:  # an only ballot opens at once
            browser.get(page[0]).raise_for_status()
        for name in ("election", "seal.json", "manifest.json", "keys.json"):
            browser.get(f"{api}/{name}").raise_for_status()
        slot = browser.post(f"{api}/slot", json={"contest": CONTEST}).raise_for_status().json()
        done("read")
        own = Slot.from_answer(slot, contest=CONTEST, voter=str(number))
        ballot = encrypt_ballot(election, own, Choice("blank"), powers=powers)
        done("encrypt")
        headers = {"Content-Type": "application/json"}
        answer = (
            browser.post(f"{api}/ballot", content=ballot.to_bytes(), headers=headers)
            .raise_for_status()
            .json()
        )
        ballot.check_receipt(Receipt(Reference.parse(answer["reference"]), answer["code"]))
        done("cast")
    return times


def generate(address: str, folder: Path, texts: Path, numbers: range) -> list[dict[str, float]]:
    """Let some voters vote at once, in threads of this process."""
    read_election(folder)  # one table for all of them
    with ThreadPoolExecutor(len(numbers)) as threads:
        return list(threads.map(lambda number: vote(address, folder, texts, number), numbers))


def main() -> None:
    """Do what the command line says."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--voters", type=int, default=500)
    parser.add_argument("--parameters", default="evote-3072")
    given = parser.parse_args()
    print(measure(Path(tempfile.mkdtemp(prefix="evote-site-")), given.voters, given.parameters))


def measure(work: Path, voters: int, parameters: str) -> str:
    """Run everything; return a table. Raises AssertionError if a ballot was lost or doubled."""
    folder, texts = work / "election", work / "texts"
    texts.mkdir(parents=True)
    rows = [f"{n},VOTER{n},{10_000 + n},Voter {n},+336{n:08},,,{CONTEST}" for n in range(voters)]
    servers = Servers(find_programs())
    try:
        cluster = servers.new("site", max_connections="200")
        make_election(folder, parameters, "\n".join([HEADER, *rows]), stores=cluster.fresh_urls())
        (work / "voters.csv").write_text("\n".join([HEADER, *rows]), encoding="utf-8")
        cluster.sql("CREATE DATABASE site")
        service = f"[site]\nhost={servers.folder}\nport={cluster.port}\nuser=postgres\ndbname=site\n"
        (work / "services").write_text(service, encoding="utf-8")
        port = reserved_port()
        environment = os.environ | {
            "PYTHONPATH": os.pathsep.join(map(str, (ROOT, ROOT / "src", ROOT / "examples", ROOT / "tests"))),
            "ELECTIONS": str(folder),
            "HOST": f"localhost:{port}",
            "SECRET": "a benchmark",
            "SITE_DATABASE": "",
            "SITE_POSTGRESQL": "site",
            "PGSERVICEFILE": str(work / "services"),
            "DJANGO_SETTINGS_MODULE": "voting_site.settings",
            "WITHOUT_TLS": "1",
            "SEND_TEXT": "benchmarks.site.to_file",
            "TEXTS": str(texts),
        }
        for command in (["migrate", "--verbosity", "0"], ["load_accounts", str(work / "voters.csv")]):
            subprocess.run([sys.executable, "-m", "django", *command], env=environment, check=True)
        serve = [
            "voting_site.asgi:application",
            "--port",
            str(port),
            "--workers",
            str(WORKERS),
            "--no-access-log",
        ]
        site = subprocess.Popen(
            [sys.executable, "-m", "uvicorn", *serve, "--log-level", "warning"], env=environment
        )
        try:
            return run(f"http://localhost:{port}", folder, texts, voters)
        finally:
            site.terminate()
            site.wait()
    finally:
        servers.close()


def run(address: str, folder: Path, texts: Path, voters: int) -> str:
    """Let everybody vote, compare, and return a table of seconds."""
    while True:
        try:
            httpx.get(address, timeout=5).raise_for_status()
            break
        except httpx.HTTPError:
            time.sleep(0.2)
    start = time.monotonic()
    with ProcessPoolExecutor(GENERATORS, mp_context=get_context("spawn")) as processes:
        parts = [range(first, voters, GENERATORS) for first in range(GENERATORS)]
        futures = [processes.submit(generate, address, folder, texts, part) for part in parts]
        times = [one for future in futures for one in future.result()]
    seconds = time.monotonic() - start
    with BallotBox.open(folder) as box:
        assert box.turnout()[CONTEST] == voters == len(times)
        closing = box.close_vote()
        assert [marks.voters for marks in closing.marks if marks.voters] == [voters]
    lines = [
        f"{voters} voters in {seconds:.0f} s ({voters / seconds:.1f} a second); nothing lost, nothing doubled."
    ]
    for part in times[0]:
        waits = sorted(one[part] for one in times)
        lines.append(f"{part:8}  median {waits[voters // 2]:6.2f} s, slowest {waits[-1]:6.2f} s")
    return "\n".join(lines)


if __name__ == "__main__":
    main()

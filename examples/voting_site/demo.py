# SPDX-License-Identifier: GPL-3.0-or-later
"""A demonstration of the site.

python -m voting_site.demo [FOLDER]          makes an election that is open, and serves the site
python -m voting_site.demo FOLDER --count    closes the vote, counts, and publishes the results
"""

from __future__ import annotations

import argparse
import csv
import io
import os
import secrets
import socket
import tempfile
import time
from pathlib import Path

from evote.box import BallotBox
from evote.manifest.template import demonstration
from evote.office.sealing import seal_election
from evote.office.setup import configure_stores, create_election_folder, import_roll
from evote.trial.bureau import hold_ceremony, hold_tally
from evote.trial.electorate import Plan, cast_all
from evote.verify.local import local_engine

from .statements import bind_professions

PORT = int(os.environ.get("PORT", "8000"))
PROVIDER_PORT = int(os.environ.get("PROVIDER_PORT", PORT + 1))
HEADER = "voter,identifier,number,name,phone,email,openid,contests,rpps"
VOTERS = f"""{HEADER}
1001,ANNA7K2M,12345,Anna Lemaire,+33 6 00 00 00 01,anna@example.org,anna,cspm-1;csn,10000000001
1002,HUGO4P9T,23456,Hugo Perrin,+33 6 00 00 00 02,hugo@example.org,hugo,cspm-2;csn;cd,10000000002
1003,LINA8R3W,34567,Lina Garcia,+33 6 00 00 00 03,lina@example.org,lina,cspm-3,10000000003
1004,PAUL6T5H,45678,Paul Besson,+33 6 00 00 00 04,paul@example.org,paul,cspm-2;csn,10000000004
"""


NOBODY = Plan({})
_FIRST, _SECOND, _THIRD = "aph-amuf-cfdt", "cmh-inph-snam", "jeunes-medecins"
_CHOICES = (_FIRST, _SECOND, _FIRST, _THIRD, _FIRST, "blank", _SECOND, _FIRST)
CROWD = Plan(  # so that the results of the demonstration do not tell how those four voted
    {
        str(2000 + number): {f"cspm-{number % 3 + 1}": choice, "csn": choice, "cd": choice}
        for number, choice in enumerate(_CHOICES * 3)
    }
)


def make_election(
    folder: Path,
    parameters: str,
    voters: str = VOTERS,
    opens_in: int = -60,
    stores: tuple[str, str] = ("", ""),
    crowd: Plan = NOBODY,
) -> None:
    """Make an election in mode TEST of one hour; it is open from now on, unless it opens in some seconds.

    Args:
        folder: Where; new.
        parameters: Name of the parameter set.
        voters: Table of those who can sign in.
        opens_in: Seconds until it opens.
        stores: URLs of register and box; by default they are files.
        crowd: Synthetic voters, who vote at once.
    """
    draft = demonstration(int(time.time()) + opens_in, parameters, 5)
    create_election_folder(folder, draft)
    if any(stores):
        configure_stores(folder, *stores, spare="")
    bind_professions(folder, draft)
    hold_ceremony(folder)
    rows = csv.DictReader(io.StringIO(voters))
    roll = "".join(f"{row['voter']},{row['name']},{row['contests']}\n" for row in rows)
    import_roll(folder, crowd.roll() + roll.encode())
    seal_election(folder, reason="")
    if opens_in > 0:
        return
    with BallotBox.open(folder) as box:
        box.open_vote()
    if crowd.ballots:
        with local_engine(1) as engine:
            cast_all(folder, crowd, engine, lambda *_: None)


def main() -> None:
    """Do what the command line says."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("folder", nargs="?", type=Path, help="where the election is or shall be")
    parser.add_argument("--count", action="store_true", help="close the vote, count, and publish the results")
    given = parser.parse_args()
    if given.count and given.folder is None:
        parser.error("--count needs the folder that the site has named when it was started.")
    folder = (given.folder or Path(tempfile.mkdtemp(prefix="evote-site-"))).absolute()
    (count if given.count else serve)(folder)


def count(folder: Path) -> None:
    """Be the bureau after the vote."""
    with BallotBox.open(folder / "election") as box:
        box.close_vote()
    hold_tally(folder / "election")
    configure(folder)
    from django.core.management import execute_from_command_line

    execute_from_command_line(["voting_site", "publish_results"])
    print(f"http://localhost:{PORT}/results/ has the results, if the site is served.")
    print(f"To verify them: evote verify {folder / 'election' / 'record'}")


def configure(folder: Path) -> None:
    """Set the settings of the site."""
    os.environ |= {
        "ELECTIONS": str(folder / "election"),
        "HOST": f"localhost:{PORT}",
        "SECRET": os.environ.get("SECRET") or secrets.token_hex(32),
        "SITE_DATABASE": str(folder / "site.db"),
        "DJANGO_SETTINGS_MODULE": "voting_site.settings",
        "WITHOUT_TLS": "1",
        "EMAIL_BACKEND": os.environ.get("EMAIL_BACKEND", "django.core.mail.backends.console.EmailBackend"),
        "OPENID": os.environ.get("OPENID", f"http://localhost:{PROVIDER_PORT}"),
        "OPENID_SECRET": "demonstration",
    }


def serve(folder: Path) -> None:
    """Make what is missing, and serve."""
    for port in (PORT, PROVIDER_PORT):
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                raise SystemExit(
                    f"Port {port} is taken: set PORT to another one; the one after it is needed, too."
                )
    if not (folder / "election").exists():
        print("Making the key and casting some ballots: this takes about a minute.", flush=True)
        make_election(folder / "election", os.environ.get("PARAMETERS", "evote-3072"), crowd=CROWD)
        (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")
    configure(folder)
    import uvicorn
    from django.core.management import call_command, execute_from_command_line

    execute_from_command_line(["voting_site", "migrate", "--verbosity", "0"])
    call_command(
        "load_accounts", str(folder / "voters.csv"), stderr=io.StringIO()
    )  # the crowd has no accounts
    from voting_site.accounts.provider import serve_beside

    serve_beside(PROVIDER_PORT, folder / "voters.csv")
    print(f"\nhttp://localhost:{PORT}/ – codes and mails are printed here. Ctrl-C ends it; {folder} stays.")
    for row in csv.DictReader(io.StringIO(VOTERS)):
        print(f"  {row['name']}: identifier {row['identifier']}, professional number {row['number']}")
    print(f"http://localhost:{PORT}/office/ is for the election office.")
    for name, role in (("president", "bureau"), ("helper", "help-desk")):
        call_command("make_officer", name, role=role, password_alone=True)
    print(f"To close the vote and count, in another terminal: ./scripts/voting_site.sh {folder} --count\n")
    uvicorn.run(
        "voting_site.asgi:application",
        host="127.0.0.1",
        port=PORT,
        access_log=False,
        log_level="warning",
        timeout_worker_healthcheck=60,  # seconds: on a busy machine a worker needs long to start
    )


if __name__ == "__main__":
    main()

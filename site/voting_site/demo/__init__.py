# SPDX-License-Identifier: GPL-3.0-or-later
"""A demonstration of the site.

evote-site demo [FOLDER]          makes an election that is open, and serves the site
evote-site demo --template NAME   the same with a ballot of questions
evote-site demo --credentials     the same with voting codes
evote-site demo FOLDER --count    closes the vote, counts, and publishes the results
"""

from __future__ import annotations

import csv
import io
import os
import random
import secrets
import shlex
import shutil
import socket
import sys
import tempfile
import time
from pathlib import Path

from evote import Office
from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.hospital_election_drafts import invented_demonstration_draft
from evote._core.manifest.templates import QUESTION_TEMPLATES, sample_key_policy
from evote.box import BallotBox
from evote.errors import EvoteError
from evote.manifest import Draft
from evote.office import EligibilityRules, read_roll
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.setup.election_folder_creation import import_roll
from evote.storage.files import write_durably
from evote.testing.demo.scripted_bureau import (
    adopt_minutes,
    hold_ceremony,
    hold_tally,
    plan_answers,
    run_signed,
)
from evote.testing.demo.synthetic_voters import VotingPlan, cast_all
from evote.verify import Engine
from voting_site.configuration import FOLDER, SECRET_FILE
from voting_site.demo.candidate_statement_pdfs import bind_professions
from voting_site.demo.voting_codes import WARNING, DemoIssuer, load_codes

PORT = int(os.environ.get("PORT", "8000"))
PROVIDER_PORT = int(os.environ.get("PROVIDER_PORT", PORT + 1))
TEMPLATE = "template.txt"  # in the folder: which template the election was made from, if any
HEADER = "voter,identifier,number,name,phone,email,openid,contests,rpps"
VOTERS = f"""{HEADER}
1001,ANNA7K2M,12345,Anna Lemaire,+33 6 00 00 00 01,anna@example.org,anna,cspm-1;csn,10000000001
1002,HUGO4P9T,23456,Hugo Perrin,+33 6 00 00 00 02,hugo@example.org,hugo,cspm-2;csn;cd,10000000002
1003,LINA8R3W,34567,Lina Garcia,+33 6 00 00 00 03,lina@example.org,lina,cspm-3,10000000003
1004,PAUL6T5H,45678,Paul Besson,+33 6 00 00 00 04,paul@example.org,paul,cspm-2;csn,10000000004
"""


NO_SYNTHETIC_VOTERS = VotingPlan({})
_FIRST, _SECOND, _THIRD = "tilleul-erable", "cedre-saule", "olivier"
_CHOICES = (_FIRST, _SECOND, _FIRST, _THIRD, _FIRST, "blank", _SECOND, _FIRST)
_CATEGORIES = {"cspm-1": "PU-PH", "cspm-2": "PH", "cspm-3": "Praticien contractuel"}
_BALLOTS = (("cspm-1", "csn"), ("cspm-2", "csn", "cd"), ("cspm-3",))
SYNTHETIC_VOTERS = VotingPlan(  # so that the results of the demonstration do not tell how those four voted
    {
        str(2000 + number): dict.fromkeys(_BALLOTS[number % 3], choice)
        for number, choice in enumerate(_CHOICES * 3)
    }
)
_STAFF = """Matricule,Nom,Catégorie,Position,Quotité de mise à disposition,Organisme d’accueil
1001,Anna Lemaire,PU-PH,En activité
1002,Hugo Perrin,PH,En activité
1003,Lina Garcia,PADHUE,Congé parental
1004,Paul Besson,PH,Mise à disposition,60 %,État
1005,Voter 1005,PH,Retraite
"""
NUMBER_NAMES = {
    **dict.fromkeys(("works-council", "referendum"), "Matricule | Staff number"),
    **dict.fromkeys(("board", "association", "ranking", "judgment"), "Numéro d’adhérent | Membership number"),
}


def make_election(
    folder: Path,
    parameters: str,
    voters: str = VOTERS,
    opens_in: int = -60,
    stores: tuple[str, str] = ("", ""),
    crowd: VotingPlan = NO_SYNTHETIC_VOTERS,
    draft: Draft | None = None,
    staff: str = "",
    *,
    credentials: bool = False,
    signed: bool = False,
) -> None:
    """Create a one-hour test election, ready for voting, and open the vote unless `opens_in` is positive.

    Args:
        folder: The election folder to create.
        parameters: Name of the parameter set.
        voters: CSV table of the voters who can sign in.
        opens_in: Seconds until it opens.
        stores: URLs of register and box; by default they are files.
        crowd: Synthetic voters, who vote at once.
        draft: Another election than that of hospital practitioners, with its own hours and parameters.
        staff: A personnel export, from which the rules of June 2024 make the roll instead.
        credentials: Whether voters need voting codes, which are written beside the folder.
        signed: Whether the simulated committee signs its acts, as in a real election.
    """
    if draft is None:
        draft = invented_demonstration_draft(int(time.time()) + opens_in, parameters, 5)
        draft = draft.model_copy(update={"event": "Élections des praticiens hospitaliers"})
    office = Office.create(folder, draft, signed=signed)
    if any(stores):
        office.use_stores(*stores)
    bind_professions(folder, draft)
    hold_ceremony(folder)
    rows = list(csv.DictReader(io.StringIO(voters)))
    roll = write_table(((row["voter"], row["name"], row["contests"]) for row in rows), newline="\n")
    import_roll(folder, _roll_by_rules(staff, crowd, draft) if staff else crowd.roll() + roll)
    issuer = (
        DemoIssuer(draft.origin, (row["voter"] for row in rows), [*crowd.choices, *crowd.absent])
        if credentials
        else None
    )
    if issuer:
        office.import_keys(issuer.keys)
        issuer.save(folder.parent)
    run_signed(office, office.seal)
    if opens_in > 0:
        return
    run_signed(office, office.open_vote, letters=folder.parent)
    if issuer:
        with BallotBox.open(folder) as box:
            issuer.cast_all(box, crowd)
    elif crowd.ballots:
        cast_all(folder, crowd, Engine(), lambda *_: None)


def _roll_by_rules(staff: str, crowd: VotingPlan, draft: Draft) -> PreparedRoll:
    """Apply the rules of the template `cspm-2024`, whose CSN contests are a single one in the demonstration."""
    rules = EligibilityRules.of_cspm_2024().to_csv().replace(b"csn-ph", b"csn").replace(b"csn-hu", b"csn")
    for voter, (college, *_others) in crowd.choices.items():
        staff += f"{voter},Voter {voter},{_CATEGORIES[college]},En activité\n"
    return read_roll(staff, draft, EligibilityRules.read(rules))


def make_from_draft(
    folder: Path, draft: Draft, crowd: VotingPlan, *, credentials: bool = False, signed: bool = False
) -> None:
    """Create the demo election from an election draft whose opening time has come, and write its table of voters.

    The four named demo voters may vote in every contest.
    """
    contests = ";".join(contest.id for contest in draft.contests)
    rows = [row | {"contests": contests} for row in csv.DictReader(io.StringIO(VOTERS))]
    voters = write_table([HEADER.split(","), *(row.values() for row in rows)], newline="\n").decode()
    make_election(
        folder / "election",
        draft.parameters,
        voters,
        crowd=crowd,
        draft=draft,
        credentials=credentials,
        signed=signed,
    )
    (folder / "voters.csv").write_text(voters, encoding="utf-8")


def make_demo(folder: Path, template: str | None, *, credentials: bool = False) -> None:
    """Create the demonstration election and its table of voters in a folder, from a template if one is named."""
    parameters = os.environ.get("PARAMETERS", "evote-3072")
    if template:
        draft = QUESTION_TEMPLATES[template](int(time.time()) - 60).replace(
            parameters=parameters, policy=sample_key_policy()
        )
        crowd = plan_answers(draft, len(SYNTHETIC_VOTERS.choices), random.Random(1))  # noqa: S311 - no secret
        make_from_draft(folder, draft, crowd, credentials=credentials, signed=True)
        (folder / TEMPLATE).write_text(template, encoding="utf-8")
    else:
        make_election(
            folder / "election",
            parameters,
            crowd=SYNTHETIC_VOTERS,
            staff=_STAFF,
            credentials=credentials,
            signed=True,
        )
        (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")


def run(
    folder: Path | None, *, counting: bool, template: str | None = None, credentials: bool = False
) -> None:
    """Serve the demo election in a folder (by default a temporary one), or count its vote if `counting` is true."""
    folder = (folder or Path(tempfile.mkdtemp(prefix="evote-site-"))).absolute()
    try:
        if counting:
            count(folder)
        else:
            serve(folder, template, credentials=credentials)
    except (EvoteError, OSError) as error:
        raise SystemExit(str(error)) from None


def count(folder: Path) -> None:
    """Close the demonstration's vote, count it and publish the results."""
    office = Office.open(folder / "election")
    run_signed(office, office.close_vote)
    if hold_tally(office.folder).unsigned is not None:
        adopt_minutes(office)
    configure(folder)
    import django
    from django.core.management import call_command

    django.setup()
    call_command("publish_results", stdout=io.StringIO(), stderr=io.StringIO())
    print("The vote is closed and counted. The site's home page now leads to the results.")
    print(f"To verify them: evote verify {folder / 'election' / 'record'}")


def configure(folder: Path) -> None:
    """Set the environment variables that configure the demo site.

    Only a demo election of health professionals gets an OpenID provider.
    """
    template = (folder / TEMPLATE).read_text(encoding="utf-8") if (folder / TEMPLATE).exists() else ""
    defaults = {
        "ORGANISER": "Démonstration du logiciel evote",
        "SUPPORT_PHONE": "0 800 00 00 00",
        "SUPPORT_HOURS": "de 9\u00a0h à 18\u00a0h | 9:00 to 18:00",
        "ALERTS_TO": "bureau@example.org",
        "NUMBER_NAME": NUMBER_NAMES.get(template, ""),
        "OPENID": "" if template in NUMBER_NAMES else f"http://localhost:{PROVIDER_PORT}",
        "OPENID_NAME": "" if "OPENID" in os.environ else "Pro Santé Connect",
    }
    os.environ |= {name: os.environ.get(name, value) for name, value in defaults.items()}
    os.environ.pop(FOLDER, None)
    os.environ |= {
        "ELECTIONS": str(folder / "election"),
        "HOST": f"localhost:{PORT}",
        "SECRET": os.environ.get("SECRET") or _secret_of(folder),
        "SITE_DATABASE": str(folder / "site.db"),
        "DJANGO_SETTINGS_MODULE": "voting_site.settings",
        "WITHOUT_TLS": "1",
        "EMAIL_BACKEND": os.environ.get("EMAIL_BACKEND", "django.core.mail.backends.console.EmailBackend"),
        "OPENID_SECRET": "demonstration",
    }


def _secret_of(folder: Path) -> str:
    """Return the site's secret. It outlasts a restart, since sessions and unsaved receipts depend on it."""
    file = folder / SECRET_FILE
    if not file.exists():
        write_durably(file, secrets.token_hex(32).encode(), mode=0o600)
    return file.read_text(encoding="utf-8")


def serve(folder: Path, template: str | None = None, *, credentials: bool = False) -> None:
    """Serve the demonstration, first creating its election, database and accounts if they are missing."""
    for port in (PORT, PROVIDER_PORT):
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                raise SystemExit(
                    f"Port {port} is taken: set PORT to another one; the one after it is needed, too."
                )
    if not (folder / "election").exists():
        print("Making the key and casting some ballots: this takes less than a minute.", flush=True)
        make_demo(folder, template, credentials=credentials)
    elif template or credentials:
        print(f"{folder} already holds an election, which is served as it is.")
    configure(folder)
    import uvicorn
    from django.core.management import call_command, execute_from_command_line

    execute_from_command_line(["voting_site", "migrate", "--verbosity", "0"])
    # The crowd has no accounts.
    call_command("load_accounts", str(folder / "voters.csv"), stdout=io.StringIO(), stderr=io.StringIO())
    from voting_site.demo.openid_provider import serve_in_thread

    if os.environ["OPENID"]:
        serve_in_thread(PROVIDER_PORT, folder / "voters.csv")
    print(
        f"\nhttp://localhost:{PORT}/ – sign-in codes and emails are printed here. Ctrl-C ends it; {folder} stays."
    )
    codes = load_codes(folder)
    for row in csv.DictReader(io.StringIO(VOTERS)):
        code = f", voting code {codes[row['voter']]}" if codes else ""
        rpps = "" if os.environ["NUMBER_NAME"] else f", RPPS {row['rpps']}"  # it recovers a lost voter ID
        print(f"  {row['name']}: voter ID {row['identifier']}, number {row['number']}{rpps}{code}")
    if codes:
        print(WARNING)
    print(f"http://localhost:{PORT}/office/ is for the election office.")
    for name, role in (("president", "bureau"), ("helper", "help-desk")):
        call_command("make_officer", name, role=role, password_alone=True)
    program = shutil.which("evote-site", path=Path(sys.executable).parent) or "evote-site"
    counting = shlex.join([program, "demo", str(folder), "--count"])
    print(f"To close the vote and count, in another terminal: {counting}\n", flush=True)
    uvicorn.run(
        "voting_site.asgi:application",
        host="127.0.0.1",
        port=PORT,
        http="h11",  # which limits headers
        access_log=False,
        log_level="warning",
        timeout_worker_healthcheck=60,  # seconds: on a busy machine a worker needs long to start
    )

"""How exposed-keys.tar.xz was made, with 44e14316 installed: `python make_exposed_keys.py`.

`dealt`, `sealed`, `open` and `finished` are elections under "president or secretary, and two of four delegates". Each key was dealt
until three delegates could factor it. `two-of-three-twice` is a key whose drill lets positions 1.1, 1.3 and 2.2 factor it.
"""

import json
import os
import shutil
import subprocess
import tempfile
from math import gcd
from pathlib import Path

from evote import BallotBox, Choice, Office, Trustee, encrypt_ballot, keys
from evote.keys.activation_codes import random_code
from evote.keys.share_encryption import open_key_share
from evote.manifest import Contest, Group, KeyPolicy, Timetable, toy_draft
from evote.manifest.templates import sample_key_policy
from evote.office import prepare_duty
from evote.record.keys import KeyRecord
from evote.record.key_share import KeyShareFile

HERE = Path(__file__).absolute().parent
NOW, FAR = 1_578_301_200, 4_102_358_400  # 6 January 2020 and 31 December 2099
DRAFT = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1)).replace(
    policy=sample_key_policy(), timetable=Timetable.make(opens=NOW, closes=FAR)
)
CODES = {member.id: random_code() for _, member in DRAFT.policy.members}


def clock():
    return NOW


def deal_leaking_key(state):
    while True:
        office = Office.create(state, DRAFT.replace(origin=f"vote.example.org/{state}"), clock=clock)
        office.import_roll({"voter_id": name, "name": name.title()} for name in ("ada", "bo", "cy", "di"))
        files = office.deal_keys(CODES, "taken")
        record = KeyRecord.from_bytes(Path(state, "ceremony/keys.json").read_bytes())
        first, second, third = (
            open_key_share(record, KeyShareFile.from_bytes(files[name].read_bytes()), CODES[name]).secret
            for name in ("moreau", "petit", "roux")
        )
        if first - 2 * second + third:
            os.rename("taken", f"{state}-shares")
            return office
        shutil.rmtree(state), shutil.rmtree("taken")


def election(state):
    office = deal_leaking_key(state)
    trustees = [Trustee.open(state, f"{state}-shares/{name}.share", code, clock=clock) for name, code in CODES.items()]
    office.drill(trustees)
    if state == "dealt":
        return
    office.seal()
    if state == "sealed":
        return
    office.open_vote()
    with BallotBox.open(state, clock=clock) as box:
        for voter, choice in {"ada": "blue", "bo": "green", "cy": "blue"}.items():
            box.cast(voter, encrypt_ballot(box.public, box.slot(voter, "council"), Choice.list(choice)).to_bytes())
    if state == "open":
        return
    office.close_vote(), office.start_count()
    for trustee in trustees[1:4]:
        trustee.perform(prepare_duty(state, "decrypt", trustee.file))
    assert office.count()


def leaking_drill(folder):
    def group(g):
        members = [{"index": i, "id": f"t{g}-{i}", "name": f"Trustee {g}.{i}", "role": "trustee"} for i in (1, 2, 3)]
        return Group.make(id=f"g{g}", name=f"Group {g}", threshold=2, members=members)

    draft = DRAFT.replace(policy=KeyPolicy.make(groups=[group(1), group(2)], accept_disjoint_quorums=True))
    while True:
        deal = keys.deal_keys(draft)
        drill, key = keys.run_drill(deal), deal.record.public_key
        held = {name: int(deal.shares[name].secret) for name in ("t1-1", "t1-3", "t2-2")}
        exponent = 6 + key.n * (6 * held["t2-2"] - 9 * held["t1-1"] + 3 * held["t1-3"])
        pairs = zip(map(key.read_number, drill.roots), drill.shares[3].values)
        if any(1 < gcd(pow(root, exponent, key.n) - share.numbers(deal.record)[0], key.n) < key.n for root, share in pairs):
            break
    folder.mkdir()
    (folder / "keys.json").write_bytes(deal.record.to_bytes())
    (folder / "drill.json").write_bytes(drill.to_bytes())
    (folder / "shares.json").write_text(json.dumps(held))


with tempfile.TemporaryDirectory() as work, tempfile.TemporaryDirectory() as memory:
    os.chdir(work)
    os.environ["EVOTE_STATE_HOME"] = memory
    for state in ("dealt", "sealed", "open", "finished"):
        election(state)
    leaking_drill(Path("two-of-three-twice"))
    Path("codes.json").write_text(json.dumps(CODES, indent=1))
    subprocess.run(["tar", "cJf", HERE / "exposed-keys.tar.xz", "--owner=0", "--group=0", "--sort=name", *sorted(os.listdir())], check=True)

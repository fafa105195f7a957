# SPDX-License-Identifier: GPL-3.0-or-later
"""The first example of the client's README, against the web API, over a connection that loses the ballot's answer."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from evote._core.manifest.result_rules import AnswerRule
from evote.box import BallotBox
from support import honest_server, questions, simulator
from support.node import CLIENT, run
from support.web_api import current_plan, make_app, serve

CONTESTS = {
    "lists": simulator.contest("one"),
    "motion": questions.contest(questions.question([0, 0], result=AnswerRule.make())),
}
IN_NODE = """
import { Client } from "./src/index.js";

// Node has no worker of a browser's kind, and no session.
class BackgroundClient extends Client {
  constructor(api, options) {
    super(api, loseFirstAnswer, options);
  }
  close() {}
}

let network = "drops after the ballot";
async function loseFirstAnswer(url, options) {
  if (network === "down") throw new TypeError("offline");
  const answer = await fetch(url, { ...options, headers: { ...options.headers, Authorization: "Bearer ada" } });
  if (network === "up" || !url.endsWith("/ballot")) return answer;
  network = "down";
  throw new TypeError("offline");
}

// Only the example sees this one.
function setTimeout(resume) {
  console.log("the example votes again");
  network = "up";
  resume();
}
"""


@pytest.mark.e2e
@pytest.mark.parametrize("kind", CONTESTS)
def test_first_example_ends_in_the_receipt_after_a_lost_answer(tmp_path: Path, kind: str) -> None:
    hours = current_plan()
    plan = simulator.draft((CONTESTS[kind],)).replace(
        timetable=hours.timetable, publication=hours.publication
    )
    roll = "voter_id,name,contests\nada,Ada,one\nbea,Bea,one\ncyd,Cyd,one\n"
    folder = honest_server.open_office(tmp_path / "election", plan, roll, now=plan.timetable.opens)
    example = re.search(r"```js\n(.+?)```", (CLIENT / "README.md").read_text(encoding="utf-8"), re.DOTALL)[1]
    with BallotBox.open(folder) as box, serve(make_app(folder, box)) as url:
        for placeholder, value in {
            "{ BackgroundClient, ": "{ ",
            "@evote/client": "./src/index.js",
            "https://vote.example.org": url,
            "1001": "ada",
            "ELECTION ID": box.public.id.hex(),
        }.items():
            example = example.replace(placeholder, value)
        again, receipt, *verdict = run("node", "--input-type=module", given=IN_NODE + example).splitlines()
        assert again == "the example votes again"
        assert verdict == ["pending service", "found false"]
        assert box.status("ada") == {"one": "voted"}
        box.publish(forced=True)
        assert box.check_reference(receipt.split()[1]).presence == "found"

// SPDX-License-Identifier: Apache-2.0
// What the trustee's page says of a count: a contest's quorum (SEA-26), and a contest without candidates.

import assert from "node:assert/strict";
import { test } from "node:test";
import { describeDisagreements } from "../../trustee/page/describe_disagreements.js";
import { describeContest, describeResults, rulesOf } from "../../trustee/page/describe_election.js";
import { say, sentences } from "../../trustee/page/words.js";
import "./text_dom.js";

const QUARTER = { numerator: 1, denominator: 4 };

function counted({ options = [{ id: "ada", name: "Ada", candidates: [] }], withheld = false, ballots = 2, ...fields }) {
  const question = { id: "board", title: "Board", options, blank: true, result: { rule: "most-votes", seats: 1 } };
  const contest = { id: "one", title: "Meeting", ballot: "questions", questions: [question], sections: [], ...fields };
  const manifest = {
    contests: [contest],
    counting: { minimum: 5, units: [{ id: "all", contest: "one" }] },
    roll: [{ unit: "all", voters: 12, weight: 12 }],
  };
  const questions = withheld ? [] : [{ blank: 0, votes: options.map(() => ballots), struck: [] }];
  const results = describeResults({
    election: { manifest, paperActs: [] },
    box: { contests: [{ contest: "one", registered: 12, ballots, weight: ballots }] },
    results: [{ contest: "one", withheld, weight: ballots, questions }],
    stated: [{ questions: [{ lists: [], vacant: 1, quorum: false }] }],
  });
  return { rules: String(describeContest(manifest, contest)), results: String(results) };
}

test("a contest's quorum is stated, and checked against the verified turnout", () => {
  assert.match(counted({ quorum: QUARTER }).rules, /Nothing is decided unless those who vote make up at least 1\/4/);
  for (const withheld of [false, true]) {
    assert.match(counted({ quorum: QUARTER, withheld }).results, /not reached, so nothing is decided\. Voters: 2 of 12, 3 needed\./);
  }
  assert.match(counted({ quorum: QUARTER, ballots: 3 }).results, /The quorum is reached\. Voters: 3 of 12, 3 needed\./);
});

test("the rules say which answer abstains, and whether a median is taken", () => {
  const options = ["Yes", "No", "Pass"].map((name) => ({ id: name, name, candidates: [] }));
  const read = (result) => say(sentences(...rulesOf({ counting: { units: [] } }, {}, { least: 1, most: 1, options, result })), "en");
  assert.match(read({ rule: "answer", abstentions: ["No"] }), /No\W+counts as an abstention/);
  assert.match(read({ rule: "counts", grades: true }), /median/);
  assert.doesNotMatch(read({ rule: "counts", grades: false }), /median/);
});

test("a disagreement shows both outcomes, and no winner of a tie that was not drawn", () => {
  const options = ["Ann", "Ben"].map((name) => ({ id: name, name, candidates: [] }));
  const questions = [{ id: "chair", title: "Chair", options, result: { rule: "most-votes", seats: 1 } }];
  const [derived, stated] = options.map(({ id }) => ({ lists: [], winners: [id] }));
  const shown = (undrawn) =>
    String(describeDisagreements({ contests: [{ id: "one", title: "Meeting", questions }] }, [{ contest: "one", question: "chair", check: "SEA-9", stated, derived, undrawn }]));
  assert.match(shown([]), /evote verify.*According to the minutes Elected: \W?Ben.*According to this page Elected: \W?Ann/);
  assert.match(shown(["Ann", "Ben"]), /According to this page Tied: (?!.*Elected)/);
});

test("a contest without candidates blames neither the quorum nor the turnout", () => {
  for (const withheld of [false, true]) {
    const { results } = counted({ options: [], ballots: 0, withheld, quorum: QUARTER });
    assert.match(results, /No candidate stood\./);
    assert.doesNotMatch(results, /quorum|Too few/);
  }
});

// SPDX-License-Identifier: Apache-2.0
// What the trustee's page checks and shows of drawings of lots and of ages (LOT-8, LOT-9, RMT-9).

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { readBase64url } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { questionsOf } from "../../src/questions.js";
import { describeQuestion, describeResults } from "../../trustee/page/describe_election.js";
import { describeListDrawings } from "../../trustee/page/describe_ties.js";
import { readTieDrawings } from "../../trustee/verify/drawing.js";
import { ServerFiles, digestOf } from "../../trustee/verify/files.js";
import { Unchecked } from "../../trustee/verify/outcomes.js";
import "./text_dom.js";

const example = (path) => JSON.parse(readFileSync(new URL(`../../../../examples/record-eventful/${path}.json`, import.meta.url)));
const [manifest, seats, drawn] = ["manifest", "seats/council", "lots/council"].map(example);
const [contest] = manifest.contests;
const byHand = { ...drawn, method: "by-hand", attempts: [], witnesses: ["Cy", "Di"] };

async function read(drawing, stated = {}, { arrives = true } = {}) {
  const bytes = canonicalBytes(drawing);
  const source = { list: async () => ({ "record/lots/council.json": { size: bytes.length, tag: "" } }), read: async () => (arrives ? bytes : undefined) };
  const record = { files: await ServerFiles.list({ source }), manifest, election: { id: readBase64url(seats.election) } };
  return readTieDrawings(record, [{ ...seats, drawing: [await digestOf(bytes)], ...stated }]);
}

async function shown(drawing, purpose = { toSign: true }, rules = {}) {
  const results = [{ contest: contest.id, weight: 2, questions: [{ blank: 0, votes: seats.lists.map(({ votes }) => votes), struck: [] }] }];
  const box = { contests: [{ contest: contest.id, registered: 2, ballots: 2, weight: 2 }] };
  return String(describeResults({ election: { manifest: { ...manifest, contests: [{ ...contest, ...rules }] }, paperActs: [] }, box, results, stated: [seats], drawings: await read(drawing) }, purpose));
}

test("a tie's drawing is shown with its people, by either method and after a correction", async () => {
  assert.match(await shown(drawn), /broken by lot, in this order: 1\. .* secrets of Ada and Bea\..*: ([0-9a-f]{4} ){16}.*ask these people before you sign/);
  assert.match(await shown(byHand), /by hand, before Cy and Di\./);
  assert.match(await shown({ ...byHand, remark: "Corrected to b, a" }), /The server’s words.*Corrected to b, a/);
  const [ada, bea] = drawn.attempts[0].participants;
  assert.match(await shown({ ...byHand, attempts: [{ participants: [ada, { ...bea, revealed: [] }] }] }), /because Bea revealed no secret.*by hand/);
});

test("only a trustee is warned about the activation code beside a remark", async () => {
  const corrected = { ...byHand, remark: "Misread" };
  assert.match(await shown(corrected), /activation code/);
  const offline = await shown(corrected, { isConfirmed: true });
  assert.match(offline, /has not checked.*Misread/);
  assert.doesNotMatch(offline, /activation code/);
});

test("a confirmed outcome is called checked, and comes with the ages that can decide it", async () => {
  assert.match(await shown(byHand, { isConfirmed: true }, { tie_rule: ["oldest-candidate"] }), /Result checked by this page.*From oldest to youngest/);
  assert.doesNotMatch(await shown(byHand), /Result checked/);
});

test("an exchanged, forged or unnamed drawing is refused, and a failed download gives no verdict", async () => {
  const reversed = [...drawn.order].reverse();
  await assert.rejects(read(byHand, { drawing: seats.drawing }), { check: "SEA-9" });
  await assert.rejects(read(drawn, { lots: reversed }), { check: "SEA-9" });
  await assert.rejects(read(drawn, { drawing: [] }), { check: "SEA-9" });
  await assert.rejects(read(drawn, { drawing: [], lots: [] }), { check: "SEA-8" });
  await assert.rejects(read({ ...drawn, order: reversed }, { lots: reversed }), { check: "LOT-4" });
  await assert.rejects(read(drawn, {}, { arrives: false }), Unchecked);
});

test("the seal's drawings show the announcement of the specification's example, and whether a copied order follows", () => {
  const participants = Object.entries({
    Ada: "fff00ef2296658830db491a6add7ee8b5bdeb859fb606d00cfacd300fa5e1de4",
    Bea: "49ac432070110718de991994d4d858ee4f68a2ae2be7013a3ac6269922034d7a",
  }).map(([name, digits]) => ({ name, commitment: Buffer.from(digits, "hex").toString("base64url"), revealed: [{}] }));
  const ordered = (id, order, drawing) => ({
    id, title: id, college: id, lists: [...order].map((list) => ({ id: list, name: list.toUpperCase() })),
    drawing: [{ ...drawing, order: [...order], subject: { purpose: "lists", origin: "vote.example.org/test", election: "", contest: id, items: [...order].sort() } }],
  }); // prettier-ignore
  const one = ordered("one", "cba", { ...drawn, attempts: [{ participants }] });
  const beside = (order, drawing) => String(describeListDrawings({ contests: [one, ordered("two", order, drawing)] }));
  const copy = { ...byHand, remark: "Même ordre que / same order as: one" };
  assert.match(beside("ca", copy), /1\. C, 2\. B, 3\. A .* 51bc bca7 .* 96ca 5bb5 .*This is the order drawn for “one”/);
  assert.match(beside("ac", copy), /no drawing here gives it/);
  assert.doesNotMatch(beside("ac", copy), /activation code/);
  assert.match(beside("ca", drawn), /announced all at once/);
});

test("seals that differ only in ages read differently, if a rule uses age", () => {
  const sealed = (ranks, rule, names = ["Ann", "Ben"]) => {
    const lists = names.map((name, i) => ({ ...contest.lists[i], name: `L${i}`, candidates: [{ name, age_rank: ranks[i] }] }));
    const changed = { ...contest, lists, tie_rule: [rule], drawing: [] };
    return String(describeQuestion(manifest, changed, questionsOf(changed)[0], []));
  };
  assert.match(sealed([1, 2], "oldest-candidate"), /From oldest to youngest: Ann, Ben\./);
  assert.match(sealed([2, 1], "oldest-candidate"), /From oldest to youngest: Ben, Ann\./);
  assert.match(sealed([2, 1], "oldest-candidate", ["Ann", "Ann"]), /Ann \(L1, 1\), Ann \(L0, 1\)/);
  assert.doesNotMatch(sealed([1, 2], "lot"), /youngest/);
});

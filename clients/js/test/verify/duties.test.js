// SPDX-License-Identifier: Apache-2.0
// The trustee's numbered checks, on the vectors that Python runs too (spec/duties.md).

import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";

import { hex, utf8 } from "../../src/bytes.js";
import french from "../../trustee/page/french.js";
import { setFrench } from "../../trustee/page/words.js";
import { CHECKS } from "../../trustee/verify/duties.js";
import { Answers, MAX_RECEIPT_CHARACTERS, NotDue, Wrong, announceEnd, prepareDecryption, prepareSigning, previewCount } from "../../trustee/verify/index.js";
import { WorkerPool } from "../../trustee/workers.js";
import { Storage, contextOf, sha256, shareOf, vectors } from "./support.js";

setFrench(french);

const PARTS = ["trustee-duties", "trustee-endings", "trustee-paper", "trustee-memory"].map(vectors);
const FILE = {
  accepted: PARTS.flatMap((part) => part.accepted),
  rejected: PARTS.flatMap((part) => part.rejected),
  records: Object.assign({}, ...PARTS.map((part) => part.records)),
  files: Object.assign({}, ...PARTS.map((part) => part.files)),
};
const accepted = (name) => FILE.accepted.find((one) => one.name === name);

function changed({ from, at, value }) {
  const given = structuredClone(accepted(from).given);
  at.slice(0, -1).reduce((place, key) => place[key], given)[at.at(-1)] = value;
  return given;
}

const CASES = [
  ...FILE.accepted,
  ...FILE.rejected.map((one) => ({ name: `${one.change} (${one.from})`, given: changed(one), gives: { refused: one.check } })),
];
// Only the last modulus is remembered as verified, so the few cases with another key run together.
const isReal = ({ given }) => given.record.startsWith("real");
CASES.sort((one, other) => isReal(other) - isReal(one));

/** Leaves out the proofs about a key, which take seconds at 2048 bits and have their own vectors. */
class QuickPool extends WorkerPool {
  run(task, ...given) {
    return ["verifyKeyEquations", "verifyDecryptions", "verifyQuorums"].includes(task) ? Promise.resolve() : super.run(task, ...given);
  }
}

const pool = new QuickPool();
/** Verified keys and ballots, which all cases share. */
const savedWork = new Map();

const filesOf = (record) => new Map(Object.entries(FILE.records[record]).map(([path, key]) => [path, new Uint8Array(Buffer.from(FILE.files[key], "base64url"))]));

/** Return the storage of a browser that has verified, and perhaps signed, these acts. */
async function afterEarlierDuties(earlier, trustee) {
  const memory = new Storage(savedWork);
  for (const { record, act, now, signs, release } of earlier) {
    const context = contextOf(filesOf(record), { memory, pool, now: () => now });
    const duty = await prepare({ duty: act ? "sign" : "decrypt", act }, { share: shareOf(trustee), context });
    if (signs) await duty.stateSheetsMatch().then(() => duty.stateSecondOpening()).then(() => duty.sign());
    if (release) assert.ok(memory.values.delete(`verify/openings/${hex(context.keys)}`));
  }
  return memory;
}

/** Fill a browser's storage. The names and forms are those that released pages wrote. */
async function browserOf({ record, duty, trustee, now, remembered, earlier }) {
  const files = filesOf(record);
  const context = contextOf(files, { memory: await afterEarlierDuties(earlier, trustee), pool, now: () => now });
  const [keys, id] = [hex(context.keys), hex(sha256(files.get("record/seal.json") ?? ""))];
  const names = { box: `fingerprint/${keys}`, missing: `missing/${keys}`, refusal: `credentials/${id}/${duty === "decrypt" ? "signatures" : "keys"}` };
  const { memory } = context;
  if (remembered.decrypted) await memory.set(`verify/served/${keys}`, remembered.decrypted);
  if (remembered.shown) await memory.set(names.box, { fingerprint: remembered.shown, ...(remembered.difference && { differing: ["Anne"] }) });
  if (remembered.missing.length) await memory.set(names.missing, remembered.missing);
  if (remembered.refused) await memory.set(names.refusal, { check: remembered.refused, code: "key-missing", subject: "", voters: [] });
  const recall = async () => {
    const [box, missing, refusal] = await Promise.all(Object.values(names).map((name) => memory.get(name)));
    return { shown: box?.fingerprint ?? null, difference: Boolean(box?.differing?.length), missing: missing ?? [], refused: refusal?.check ?? "" };
  };
  return { context, recall, share: shareOf(trustee) };
}

const prepare = ({ duty, act }, { share, context }) =>
  duty === "decrypt" ? prepareDecryption(share, context, new Answers()) : prepareSigning(act, share, context, new Answers());
const use = (duty) => (duty.kind === "decrypt" ? duty.decrypt({}) : duty.sign());

/** Give a duty one input, and return the verdicts on any receipts. */
async function supply(duty, { receipts, fingerprints, pasted_by_mistake: isMistake, issuer_files: files, need, ...other }) {
  if (receipts) return (await duty.checkReceipts(receipts)).map((some) => some.map(({ verdict }) => verdict));
  const own = duty.asksOwnFingerprint && other.own_fingerprint ? [other.own_fingerprint] : [];
  if (fingerprints) await duty.compareFingerprints([...fingerprints, ...own].map((text) => ({ name: "Anne", text })), true);
  else if (other.senders) await duty.compareFingerprints(Object.entries(other.senders).map(([id, text]) => ({ id, name: id, text })), true, other.decrypted);
  else if (other.second_opening) await duty.stateSecondOpening();
  else if (isMistake) await duty.retractDifference();
  else if (files) await (await duty.checkCodes({ issuerFiles: [files.keys, files.notes].map(utf8), readList: async () => utf8(files.attendance) }).catch(({ code }) => assert.equal(code, "other-issuer")))?.accept();
  else if ("checking_list" in other) await duty.checkList(other.checking_list);
  else if (other.no_complaints) await duty.stateNoComplaints();
  else if (other.nobody_decrypted) await duty.stateNobodyDecrypted();
  else if (other.paper_sheets) await duty.stateSheetsMatch();
  else await duty.decide(need, async () => {});
  return [];
}

function ruleOf(error) {
  if (error.code === "log-behind") return "BRD-15";
  if (!(error instanceof Wrong || error instanceof NotDue)) throw error;
  return error.check;
}

async function announce({ record, trustee, now, earlier }) {
  const context = contextOf(filesOf(record), { memory: await afterEarlierDuties(earlier, trustee), pool, now: () => now });
  const made = ({ text, digest, lacking, hasMemory }) => ({ text, digest, lacking, has_memory: hasMemory });
  return announceEnd(shareOf(trustee), context).then(made, (error) => ({ refused: ruleOf(error) }));
}

async function run(given) {
  if (given.duty === "announce") return announce(given);
  const browser = await browserOf(given);
  try {
    const [duty, verdicts] = [await prepare(given, browser), []];
    for (const input of given.inputs) verdicts.push(...(await supply(duty, input)));
    const { needs, statements, losses } = duty;
    const explained = [...(losses.reasons.length ? ["may"] : []), ...(losses.isUnexplained ? ["cannot"] : [])];
    const lacking = duty.lacking.map(({ statement }) => statement);
    const gives = { needs, verdicts, small_count_warning: duty.smallCounts.length > 0, lacking, statements, explained, remembered: await browser.recall() };
    if (given.act === "minutes") gives.dropped_remarks = duty.droppedRemarks;
    const stops = await use(duty).then(() => "", ruleOf);
    assert.equal(browser.share.uses, stops ? 0 : 1);
    return { ...gives, stops };
  } catch (error) {
    return { refused: ruleOf(error) };
  } finally {
    for (const [key, value] of browser.context.memory.values) if (value?.includes('"mac"')) savedWork.set(key, value);
  }
}

for (const { name, given, gives } of CASES) test(name, async () => assert.deepEqual(await run(given), gives));

for (const [index, check] of CHECKS.entries()) {
  for (const kind of check.before) {
    test(`a vector fails without check ${index + 1} before ${kind}`, async (context) => {
      const { before } = check;
      check.before = before.filter((other) => other !== kind);
      context.after(() => (check.before = before));
      for (const { given, gives } of CASES.filter(({ name, given }) => name.startsWith(`${index + 1}:`) && (given.act || "decrypt").startsWith(kind === "cancel" ? "amend" : kind)))
        if (!isDeepStrictEqual(await run(given), gives)) return;
      assert.fail("Every vector passes.");
    });
  }
}

const { given: DECRYPT } = accepted("5: a receipt without its ballot");
const [{ receipts: [LOST] }, COMPARED] = DECRYPT.inputs; // prettier-ignore
const FOUND = accepted("5: the first and the last ballot").given.inputs[0].receipts[0];

test("the preview makes the checks that need no ballot, and cannot use the share", async () => {
  for (const { given, gives } of CASES.filter(({ name }) => /^[234]: /.test(name))) {
    const { share, context, recall } = await browserOf(given);
    const { decrypted, ...before } = given.remembered;
    if (gives.refused) {
      await assert.rejects(previewCount(share, context, new Answers()), { check: gives.refused });
      assert.deepEqual(await recall(), before);
    } else await assert.rejects(use(await previewCount(share, context, new Answers())), TypeError);
  }
});

test("what another tab finds after the duty was prepared stops the share", async () => {
  for (const [input, check] of [[{ receipts: [LOST] }, "CKP-3"], [{ fingerprints: ["0".repeat(64)] }, "RMT-11"]]) {
    const browser = await browserOf(DECRYPT);
    const [first, second] = [await prepare(DECRYPT, browser), await prepare(DECRYPT, browser)];
    await supply(first, COMPARED);
    await supply(second, input);
    assert.deepEqual(first.needs, []);
    await assert.rejects(use(first), { check });
  }
});

test("a decrypted box is remembered: another is refused, and the same may be decrypted again", async () => {
  const browser = await browserOf(DECRYPT);
  const [first, second] = [await prepare(DECRYPT, browser), await prepare(DECRYPT, browser)];
  second.subject.root = new Uint8Array(32);
  for (const duty of [first, second]) await supply(duty, COMPARED);
  await use(first);
  await assert.rejects(use(second), { check: "SHR-5", code: "second-box" });
  await use(first);
});

test("showing a box that has the ballot does not erase the memory that it was missing", async () => {
  const given = { ...DECRYPT, remembered: { ...DECRYPT.remembered, shown: "0".repeat(64), missing: [FOUND] } };
  const browser = await browserOf(given);
  await assert.rejects(prepare(given, browser), { check: "RMT-11" });
  assert.deepEqual((await browser.recall()).missing, [FOUND]);
});

test("nothing is decrypted while the storage fails, and a missing ballot is not forgotten meanwhile", async () => {
  const browser = await browserOf(DECRYPT);
  const [duty, { memory }] = [await prepare(DECRYPT, browser), browser.context];
  await supply(duty, COMPARED);
  memory.set = () => Promise.reject(new Error("full"));
  await assert.rejects(use(duty), { name: "Unchecked", code: "memory" });
  await assert.rejects(duty.checkReceipts([LOST]), { name: "Unchecked", code: "memory" });
  delete memory.set;
  await assert.rejects(use(duty), { check: "CKP-3" });
});

test("a decision that does not reach the remarks meets no need", async () => {
  const duty = await prepare(DECRYPT, await browserOf(DECRYPT));
  for (const input of DECRYPT.inputs) await supply(duty, input);
  await assert.rejects(duty.decide("missing-ballots", () => Promise.reject(new Error("offline"))), /offline/);
  await assert.rejects(use(duty), { check: "CKP-3" });
});

test("a found receipt is not stored, a cut-off one hides no other, and too long a text gets no verdict", async () => {
  const browser = await browserOf(DECRYPT);
  const duty = await prepare(DECRYPT, browser);
  for (const length of [1, 2, 16, 65, 66, 157, 158]) {
    const [receipts] = await duty.checkReceipts([LOST.slice(0, length) + FOUND]);
    assert.deepEqual(receipts, [...(length < 16 ? [] : [{ verdict: "invalid", reference: "" }]), { verdict: "found", reference: FOUND }]);
  }
  assert.ok(!JSON.stringify([...browser.context.memory.values]).includes(FOUND.slice(20, 60)));
  await assert.rejects(duty.checkReceipts([LOST, " ".repeat(MAX_RECEIPT_CHARACTERS)]), { name: "Unchecked", code: "receipts-size" });
});

test("of two tabs that are ready to cancel and to decrypt, only the first uses the share", async () => {
  const both = ["9: cancel with the statement", "10: a test does not wait"].map((name) => accepted(name).given);
  for (const givens of [both, both.toReversed()]) {
    const [browser, duties] = [await browserOf(both[0]), []];
    for (const given of givens) {
      duties.push(await prepare(given, browser));
      for (const input of given.inputs) await supply(duties.at(-1), input);
    }
    await use(duties[0]);
    await assert.rejects(use(duties[1]), { check: "CAN-3" });
    assert.equal(browser.share.uses, 1);
  }
});

test("an early closing that lapses while it is being read is not signed", async () => {
  const { given } = accepted("sign an early closing in its last second");
  const duty = await prepare(given, await browserOf(given));
  duty.context.now = () => given.now + 1;
  await assert.rejects(use(duty), { check: "AMD-1" });
});

/** Return a browser that has tested a newer key, whose drill it never saw pass. */
async function withNewerKeyTested(given) {
  const browser = await browserOf(given);
  await browser.context.memory.set(`verify/replaced/${hex(browser.context.keys)}`, "tested");
  return browser;
}

test("KEY-16: under a key that may have been replaced, the trustee decides, and says so before decrypting", async () => {
  const duty = await prepare(DECRYPT, await withNewerKeyTested(DECRYPT));
  await supply(duty, COMPARED);
  await assert.rejects(use(duty), { check: "KEY-16", code: "open-need" });
  await duty.stateReplacedKey();
  const published = [];
  await duty.decrypt({}, async (lines) => published.push(...lines));
  assert.match(published.join(), /KEY-16/);
});

test("KEY-16: minutes that do not mention the newer key are not signed", async () => {
  const { given } = FILE.accepted.find((one) => one.given.act === "minutes" && one.gives.stops === "");
  const duty = await prepare(given, await withNewerKeyTested(given));
  await assert.rejects(use(duty), { code: "open-need" });
  duty.subject.act = { ...duty.subject.act, remarks: [duty.subject.act.remarks, ...duty.statements].join("\n") };
  assert.deepEqual((await duty.review()).needs, []);
});

test("KEY-16: the announcement has a reservation if the others have adopted minutes that do not mention the newer key", async () => {
  const { given } = FILE.accepted.find((one) => one.given.duty === "announce" && one.gives.lacking?.length === 0);
  for (const drill of ["tested", "passed"]) {
    const context = contextOf(filesOf(given.record), { pool, now: () => given.now });
    await context.memory.set(`verify/replaced/${hex(context.keys)}`, drill);
    assert.match((await announceEnd(shareOf(given.trustee), context)).text, /KEY-16/);
  }
});

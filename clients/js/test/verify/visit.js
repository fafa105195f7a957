// SPDX-License-Identifier: Apache-2.0
// Runs the trustee's verifier on folders that Python made (tests/clients/test_trustee_verification.py).
//
// Standard input has a JSON list of visits; standard output gets the outcome of each.

import { text } from "node:stream/consumers";

import { hex } from "../../src/bytes.js";
import french from "../../trustee/page/french.js";
import { setFrench } from "../../trustee/page/words.js";
import * as verifier from "../../trustee/verify/index.js";
import { WorkerPool } from "../../trustee/workers.js";
import { Storage, contextOf, readFolder, shareOf } from "./support.js";

setFrench(french);

const share = shareOf("");

/** Meet the needs as a trustee would whose bureau has no objection, and use the share. */
async function perform(duty) {
  if (duty.needs.includes("fingerprints")) await duty.compareFingerprints([], true);
  if (duty.needs.includes("voting-codes")) await duty.decide("voting-codes", async () => {});
  if (duty.needs.includes("paper-sheets")) await duty.stateSheetsMatch();
  if (duty.needs.includes("checking-list")) {
    await duty.checkList((await duty.newList()).text);
    await duty.stateNoComplaints();
  }
  await (duty.kind === "decrypt" ? duty.decrypt({}) : duty.sign());
  return duty.subject;
}

const CALLS = {
  closing: async (context) => perform(await verifier.prepareDecryption(share, context, new verifier.Answers())),
  adoption: verifier.verifyAdoption,
  announcement: (context) => verifier.announceEnd(share, context),
  ending: verifier.verifyEnding,
  election: verifier.verifyElection,
  preview: async (context) => (await verifier.previewCount(share, context, new verifier.Answers())).subject,
};

/** Notes the size of each batch of decryption shares, apart from those of the drill. */
class CountingPool extends WorkerPool {
  batches = [];

  run(task, args, options) {
    if (task === "verifyDecryptions") this.batches.push(args[1].length);
    return super.run(task, args, options);
  }
}

const browsers = new Map();
let latest = new Storage();
const outcomes = [];
for (const { folder, prefix, call, browser, now } of JSON.parse(await text(process.stdin))) {
  const memory = (latest = browsers.get(browser) ?? latest.keyChecks());
  if (browser) browsers.set(browser, memory);
  const pool = new CountingPool(undefined, 2);
  const context = contextOf(readFolder(folder, prefix), { memory, pool, now: () => now });
  const sign = async () => perform(await verifier.prepareSigning(call, share, context, new verifier.Answers()));
  try {
    const result = await (CALLS[call] ?? sign)(context);
    const check = result.disagreements?.[0]?.check;
    const bundles = context.reads.filter((name) => name.startsWith("record/ballots/"));
    outcomes.push({ outcome: check ? "disagrees" : "right", check, result, bundles, batches: pool.batches });
  } catch (error) {
    if (!error.code || error.code === "device") throw error;
    outcomes.push({ outcome: error.name, check: error.check ?? "", code: error.code, subject: error.subject, batches: pool.batches });
  }
}
const plain = (_, value) => (typeof value === "bigint" ? value.toString(16) : value instanceof Uint8Array ? hex(value) : value);
process.stdout.write(JSON.stringify(outcomes, plain));

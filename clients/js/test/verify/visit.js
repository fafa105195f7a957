// SPDX-License-Identifier: Apache-2.0
// Runs the trustee's verifier on folders that Python made (tests/clients/test_trustee_verification.py).
//
// Standard input has a JSON list of visits; standard output gets the outcome of each.

import { text } from "node:stream/consumers";

import { hex } from "../../src/bytes.js";
import * as verifier from "../../trustee/verify/index.js";
import { WorkerPool } from "../../trustee/workers.js";
import { Storage, contextOf, readFolder } from "./support.js";

const CALLS = {
  closing: async (context) => {
    const closed = await verifier.verifyClosing(context);
    await verifier.recordDecryption(closed, context.memory);
    return closed;
  },
  adoption: verifier.verifyAdoption,
  election: verifier.verifyElection,
  preview: verifier.previewBox,
};

const browsers = new Map();
let latest = new Storage();
const outcomes = [];
for (const { folder, prefix, call, browser, now } of JSON.parse(await text(process.stdin))) {
  const memory = (latest = browsers.get(browser) ?? latest.keyChecks());
  if (browser) browsers.set(browser, memory);
  const context = contextOf(readFolder(folder, prefix), { memory, pool: new WorkerPool(undefined, 2), now: () => now });
  const sign = async () => {
    const proposal = await verifier.verifyProposal(call, context);
    await verifier.recordSigning(proposal, memory);
    return proposal;
  };
  try {
    const result = await (CALLS[call] ?? sign)(context);
    outcomes.push({ outcome: "right", result, bundles: context.reads.filter((name) => name.startsWith("record/ballots/")) });
  } catch (error) {
    if (!error.code || error.code === "device") throw error;
    outcomes.push({ outcome: error.name, check: error.check ?? "", code: error.code });
  }
}
const plain = (_, value) => (typeof value === "bigint" ? value.toString(16) : value instanceof Uint8Array ? hex(value) : value);
process.stdout.write(JSON.stringify(outcomes, plain));

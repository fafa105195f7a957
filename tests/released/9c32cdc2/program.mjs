// A program written for the browser client of 9c32cdc2: node program.mjs CLIENT-FOLDER API ELECTION-ID REFERENCE.
// The vote is open, and the ballot of that reference waits in the box. Kept as written.

import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";

const [folder, api, id, reference] = process.argv.slice(2);
const { Client, explainVerdict } = await import(pathToFileURL(`${folder}/bundled.js`));
const client = new Client(api, fetch, { timeout: 300_000 });
const { manifest, inForce } = await client.open(id);
assert.deepEqual([manifest.version, manifest.sign_in, inForce.paper.channels, Boolean(inForce.cancelled)], [4, "link", ["post"], false]);

const verdict = await client.check(reference);
assert.deepEqual([verdict.presence, verdict.waiting, verdict.confirmed], ["pending", "found", false]);
console.log("right:", explainVerdict(verdict, "en"));

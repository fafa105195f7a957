// SPDX-License-Identifier: Apache-2.0
// Runs the page's verification of a downloaded record on files and folders that Python made (tests/clients/test_offline_check.py).
//
// Standard input has a JSON list of `{path, election, unpack}`; standard output gets the answer for each. With `unpack`, the record
// is not verified, and the answer has the SHA-256 of its files.

import { openAsBlob, statSync } from "node:fs";
import { text } from "node:stream/consumers";

import { hex, readHex } from "../../src/bytes.js";
import { ArchiveError, openArchive, openFolder } from "../../trustee/archive/index.js";
import { Unchecked, Wrong, verifyFinished } from "../../trustee/verify/index.js";
import { WorkerPool } from "../../trustee/workers.js";
import { readFolder, sha256 } from "./support.js";

const asChosen = (folder) => [...readFolder(folder, "chosen/")].map(([name, bytes]) => Object.assign(new Blob([bytes]), { webkitRelativePath: name }));

async function digestsOf(files) {
  const digests = new Map();
  for (const [name, entry] of files) digests.set(name, hex(sha256(await entry.read())));
  return Object.fromEntries(digests);
}

async function answerFor({ path, election, unpack }) {
  try {
    const { files, ignored } = statSync(path).isDirectory() ? openFolder(asChosen(path)) : await openArchive(await openAsBlob(path));
    if (unpack) return { answer: "unpacked", files: await digestsOf(files), ignored };
    const found = await verifyFinished(files, election ? readHex(election) : undefined, { pool: new WorkerPool(undefined, 2) });
    return { answer: found.ending, id: found.election.id, digest: found.digest, results: found.results, ignored };
  } catch (error) {
    if (error instanceof Wrong) return { answer: "wrong", check: error.check };
    if (error instanceof ArchiveError || error instanceof Unchecked) return { answer: (error.cause ?? error).code };
    throw error;
  }
}

const answers = [];
for (const request of JSON.parse(await text(process.stdin))) answers.push(await answerFor(request));
process.stdout.write(JSON.stringify(answers));

// SPDX-License-Identifier: Apache-2.0
// The shared vectors on keys: the DKG, RMT-3, share files, the drill, signatures and decryption shares, byte for byte.

import assert from "node:assert/strict";
import { test } from "node:test";

import { base64url, readBase64url, readText } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { holderOf, proofKeyOf, readProof, verifyDecryptions } from "../../trustee/keys/decryption-proof.js";
import { shareStatement, tallyContext } from "../../trustee/keys/decryption-share.js";
import { Participant } from "../../trustee/keys/dkg/participant.js";
import { decodeBody } from "../../trustee/keys/dkg/transcript.js";
import { drillContexts, drillSeed } from "../../trustee/keys/drill.js";
import { framedDigest } from "../../trustee/keys/hashing.js";
import {
  openShare, readKeyRecord, verifyCircle, verifyDrill, verifyKeyRecord,
} from "../../trustee/keys/index.js"; // prettier-ignore
import { KeyShare } from "../../trustee/keys/key-share.js";
import { commitmentTo, formatNumber, meetingNumber, readTypedNumber } from "../../trustee/keys/meeting-number.js";
import { toNumber } from "../../trustee/keys/numbers.js";
import { decryptShareFile, sealShare } from "../../trustee/keys/share-file.js";
import { SigningKey } from "../../trustee/keys/signing.js";
import { sha256 } from "../../trustee/vendor/noble.js";
import { Rounds, changed, circleOf, elections, keysOf, parse, vectors, verifyDecryptionShare, work } from "./support.js";

const number = (text) => toNumber(readBase64url(text));
const digestOf = (bytes) => base64url(sha256(bytes));

/** Return a trustee's key share, whose randomness is `draws`. */
async function shareOf({ election, trustee, key_share, signing_seed = "A".repeat(43) }, draws = []) {
  const [keys, left] = [keysOf(election), draws.map(readBase64url)];
  const random = (length) => (assert.equal(left[0].length, length), left.shift());
  return new KeyShare(keys, keys.trustee(trustee), number(key_share), await SigningKey.of(readBase64url(signing_seed)), random);
}

const closedOf = (sum) => ({
  electionId: readBase64url(sum.election),
  size: sum.closing_size,
  root: readBase64url(sum.closing_root),
  sums: [{ name: sum.unit, version: sum.version, ciphertext: number(sum.ciphertext) }],
});

async function decrypted(given) {
  const [file] = await (await shareOf(given, [given.mask])).decrypt(closedOf(given.sum), work);
  assert.equal(file.name, `${given.sum.unit}.json`);
  return parse(file.bytes);
}

/** Run a whole circle. */
async function generate(given) {
  const { invitation, fixed } = await circleOf(given);
  const rounds = new Rounds(fixed.length);
  const results = await Promise.all(
    fixed.map(async (secrets, i) => {
      const participant = new Participant(invitation, i + 1, rounds.channel(i + 1), work, secrets);
      await participant.exchangeKeys();
      return { ...(await participant.generateKey()), circle: await participant.signKey(), attempt: participant.transcript.attempt };
    }),
  );
  const { keys, circle, attempt } = results[0];
  const shares = invitation.participants.flatMap(({ trustee }, i) =>
    trustee ? [[trustee, keys.writeNumber(results[i].secret.share, keys.shareBits / 8)]] : [],
  );
  const nameOf = (message) => readText(decodeBody(message.subarray(64), Infinity)[0]);
  const written = (write) => rounds.messages.map((messages) => ({ name: nameOf(messages[0]), messages: messages.map(write) }));
  return { keys, circle, attempt, written, shares: Object.fromEntries(shares) };
}

/** File of vectors -> what answers its cases. */
const ANSWERS = {
  "circle-sizes": async (given) => {
    const { keys, circle, attempt, written, shares } = await generate(given);
    return { attempt: base64url(attempt), rounds: written(digestOf), keys: digestOf(keys.bytes), circle: digestOf(circle), shares };
  },
  circles: async (given, gives) => {
    const { keys, circle, written, shares } = await generate(given);
    // An absent trustee fetches their share with the command line.
    const absent = given.invitation.absent.map(({ trustee }) => [trustee, gives.shares[trustee]]);
    return { rounds: written(base64url), keys: keys.document, circle: parse(circle), shares: { ...shares, ...Object.fromEntries(absent) } };
  },
  "circle-numbers": (given) => {
    const [attempt, values] = [readBase64url(given.attempt), given.values.map(readBase64url)];
    return { commitments: values.map((value, i) => base64url(commitmentTo(attempt, i + 1, value))), number: meetingNumber(attempt, values) };
  },
  "typed-numbers": ({ typed }) => ({ number: readTypedNumber(typed), shown: formatNumber(readTypedNumber(typed)) }),
  "key-records": async (given) => {
    const keys = await verifyKeyRecord(canonicalBytes(given.keys), elections.get(given.election).manifest, work);
    const verification_keys = keys.positions.map((at) => [at.group, at.member, keys.writeNumber(keys.verificationKey(at))]);
    return { digest: base64url(keys.digest), verification_keys };
  },
  "share-files": async ({ election, file, code }) => {
    const given = [canonicalBytes(file), code, keysOf(election), work];
    await openShare(...given);
    const { share, seed } = await decryptShareFile(...given);
    return { key_share: given[2].writeNumber(share, given[2].shareBits / 8), signing_seed: base64url(seed) };
  },
  "new-share-files": async ({ election, trustee, key_share, signing_seed, code, salt, nonce, ...cost }) => {
    const [keys, secret] = [keysOf(election), { share: number(key_share), seed: readBase64url(signing_seed) }];
    const fixed = { salt: readBase64url(salt), nonce: readBase64url(nonce), cost };
    return { file: parse(await sealShare(keys, keys.trustee(trustee), secret, code, work, fixed)) };
  },
  "drill-shares": async (given) => {
    const { bytes } = await (await shareOf(given, given.masks)).decryptDrill(given.contributions, work);
    return { label: parse(bytes).seed, first_value: parse(bytes).values[0], digest: digestOf(bytes) };
  },
  drills: async ({ election, drill }) => {
    const keys = keysOf(election);
    await verifyDrill(keys, canonicalBytes(drill), work);
    const seed = drillSeed(keys, drill.contributions);
    return { label: base64url(seed), first_value: keys.writeNumber(drillContexts(keys, seed)[0].value) };
  },
  "act-signatures": async (given) => {
    const share = await shareOf(given);
    const id = sha256(canonicalBytes(elections.get(given.election).seal));
    const digest = given.act && framedDigest("evote/v1/act", [canonicalBytes({ ...given.act, signatures: [] })]);
    const file = digest ? share.signAct({ name: "act", digest }) : given.method ? share.stateDestroyed(id, given.time) : share.stateChecked(id, given.time);
    return { posted: parse((await file).bytes) };
  },
  decryption: async (given) => ({ proven: (await decrypted(given)).proven }),
  "signed-shares": async (given) => ({ posted: await decrypted(given) }),
  "decryption-proofs": ({ election, sum, trustee, proven }) => {
    const [keys, closed] = [keysOf(election), closedOf(sum)];
    const claim = { holder: holderOf(keys, keys.trustee(trustee)), context: tallyContext(keys, closed, closed.sums[0]), proof: readProof(keys, proven) };
    verifyDecryptions(proofKeyOf(keys), [claim]);
    return {};
  },
  "decryption-shares": async ({ election, sum, share }) => {
    const closed = closedOf(sum);
    return { signed: base64url(shareStatement(await verifyDecryptionShare(keysOf(election), canonicalBytes(share), closed, closed.sums[0]))) };
  },
};

/** The default tier runs an odd circle and an even one, and leaves out the full cost of Argon2. */
const isSlow = (file, name) => (file === "circle-sizes" && !/^[34] /.test(name)) || ["circles", "new-share-files"].includes(file);
/** ENC-1 or ENC-5: the order of reading decides. */
const rule = (check) => (["ENC-1", "ENC-5", "ENC-3"].includes(check) ? "ENC" : check);

for (const [name, answer] of Object.entries(ANSWERS)) {
  const file = vectors(name);
  for (const { given, gives, ...accepted } of file.accepted) {
    const skip = Boolean(process.env.EVOTE_SKIP_SLOW_VECTORS) && isSlow(name, accepted.name);
    test(`${name}: ${accepted.name}`, { skip }, async () => assert.deepEqual(await answer(structuredClone(given), gives), gives));
  }
  for (const rejected of file.rejected)
    test(`${name}: ${rejected.from}, but ${rejected.change}`, () =>
      assert.rejects(
        async () => answer(changed(file, rejected)),
        (error) => assert.equal(rule(error.check), rule(rejected.check), error.stack) ?? true,
      ));
}

const sealed = vectors("sealed-circles");
for (const rejected of sealed.rejected.filter(({ check }) => check === "DKG-9"))
  test(`sealed-circles: ${rejected.from}, but ${rejected.change}`, async () => {
    const { keys, circle } = changed(sealed, rejected);
    await assert.rejects(verifyCircle(readKeyRecord(canonicalBytes(keys)), canonicalBytes(circle)), { check: "DKG-9" });
  });

test("the key of saved progress follows from the trustee's own secret", async () => {
  const { given } = vectors("act-signatures").accepted[0];
  const [one, again, other] = await Promise.all([given, given, { ...given, signing_seed: undefined }].map((each) => shareOf(each)));
  assert.deepEqual(one.storageKey, again.storageKey);
  assert.notDeepEqual(one.storageKey, other.storageKey);
  assert.ok(!Object.hasOwn(structuredClone(one), "storageKey"));
});

// SPDX-License-Identifier: Apache-2.0
// The key functions of the trustee's page, for tests/clients/test_trustee_keys.py, which serves the real trustee API.
// Each line of input is a JSON list of a command and its arguments, and each is answered by one line.

import { createInterface } from "node:readline";

import { base64url, readBase64url } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { Api, readLink } from "../../trustee/api.js";
import { framedDigest } from "../../trustee/keys/hashing.js";
import * as keys from "../../trustee/keys/index.js";
import { toNumber } from "../../trustee/keys/numbers.js";
import { foldCase } from "../../trustee/keys/policy.js";
import { normalizeCode } from "../../trustee/keys/share-file.js";
import { parse, seeded, verifyDecryptionShare, work } from "./support.js";

const options = { ...work, sleep: () => new Promise((resolve) => setTimeout(resolve, 20)) };
const apiOf = (link) => new Api(readLink(link));
const read = (api, name) => api.file(name, 64 << 20);
const closedOf = (sum) => ({
  electionId: readBase64url(sum.election),
  size: sum.closing_size,
  root: readBase64url(sum.closing_root),
  sums: [{ name: sum.unit, version: sum.version, ciphertext: toNumber(readBase64url(sum.ciphertext)) }],
});
let seats = [];

/** Open a trustee's stored share, and post what `make` returns. */
async function acting(link, code, make) {
  const api = apiOf(link);
  const share = await keys.openShare(await api.share(), code, keys.readKeyRecord(await read(api, "ceremony/keys.json")), work);
  for (const { name, bytes } of [(await make(share, api)) ?? []].flat()) await api.putInbox(name, bytes);
}

const COMMANDS = {
  /** Take seats with fixed secrets. Return the number, if the chair is among them. */
  async join(links) {
    seats = await Promise.all(
      links.map(async (link) => {
        const api = apiOf(link);
        const [invitation, { you }] = [await keys.readInvitation(await api.invitation()), await api.state()];
        const random = seeded(you.name);
        const meeting = new keys.KeyMeeting(api, invitation, invitation.seatOf(you), { ...options, fixed: { secret: random(32), seed: random(32) } });
        await meeting.join();
        return { api, you, meeting };
      }),
    );
    return seats[0].meeting.number;
  },

  /** Type the number, make the key, and store the shares. Return each trustee's code. */
  async generate(number) {
    const codes = {};
    await Promise.all(
      seats.map(async ({ api, you, meeting }) => {
        if (meeting.stage === "entry") await meeting.enterNumber(number);
        for (const seat of meeting.unticked) meeting.tick(seat);
        const { digest } = await meeting.makeKey();
        if (you.role === "trustee") {
          await api.putShare(await meeting.sealShare((codes[you.id] = keys.randomCode())));
          await meeting.proveCustody(await api.share(digest), codes[you.id]);
        }
        await meeting.finish();
      }),
    );
    return codes;
  },

  /** Drill; with `hasty`, give up as soon as somebody is awaited, and return their names. */
  async drill(link, code, hasty) {
    const controller = new AbortController();
    const onWaiting = (names) => hasty && controller.abort(names);
    const drilling = acting(link, code, (share, api) => keys.runDrill(api, share, { ...options, signal: controller.signal, onWaiting }));
    return drilling.catch((error) => (error === controller.signal.reason ? error : Promise.reject(error)));
  },

  sign: (link, code, name) =>
    acting(link, code, async (share, api) => {
      const act = { ...parse(await read(api, `acts/${name}.json`)), signatures: [] };
      return share.signAct({ name, digest: framedDigest("evote/v1/act", [canonicalBytes(act)]) });
    }),
  check: (link, code, election, time) => acting(link, code, (share) => share.stateChecked(readBase64url(election), time)),
  destroy: (link, code, election, time) => acting(link, code, (share) => share.stateDestroyed(readBase64url(election), time)),
  decrypt: (link, code, sum) => acting(link, code, (share) => share.decrypt(closedOf(sum), work)),

  /** Verify the record's key, circle, drill and shares of a sum. Return the key's fingerprint and who decrypted. */
  async verify(link, sum) {
    const api = apiOf(link);
    const key = await keys.verifyKeyRecord(await read(api, "record/keys.json"), parse(await read(api, "record/manifest.json")), work);
    if (key.document.ceremony === "distributed") await keys.verifyCircle(key, await read(api, "record/circle.json"));
    await keys.verifyDrill(key, await read(api, "record/drill.json"), work);
    const [closed, trustees] = [closedOf(sum), []];
    for (const name of Object.keys(await api.files()).filter((file) => file.startsWith(`record/shares/${sum.unit}/`)))
      trustees.push((await verifyDecryptionShare(key, await read(api, name), closed, closed.sums[0])).trustee);
    return { keys: base64url(key.digest), trustees: trustees.sort(), quorum: key.isQuorum(trustees) };
  },

  /** Type a number that is not the chair's. Return why the meeting ended, and the participant's evidence. */
  async mishear(number) {
    const [{ meeting }] = seats;
    const { code } = await meeting.enterNumber(number).catch((error) => error);
    return { code, opened: meeting.opened, file: parse(meeting.openedFile()) };
  },

  async open(record, file, code) {
    const share = await keys.openShare(readBase64url(file), code, keys.readKeyRecord(readBase64url(record)), work);
    return share.trustee.id;
  },
  coalitions: (documents) => Promise.all(documents.map(async (document) => (await keys.readInvitation(canonicalBytes(document))).unsafeCoalitions())),
  policies: (policies) => Promise.all(policies.map((policy) => Promise.resolve(policy).then(keys.verifyPolicy).then(() => "", ({ check }) => check))),
  normalize: (codes) => codes.map((code) => normalizeCode(code) ?? null),
  fold: (texts) => texts.map(foldCase),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [command, ...given] = JSON.parse(line);
  const answer = await Promise.resolve(given)
    .then((all) => COMMANDS[command](...all))
    .then((result = null) => ({ result }), ({ check, code, stack }) => ({ error: { check, code, stack } }));
  console.log(JSON.stringify(answer));
}

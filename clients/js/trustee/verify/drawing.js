// SPDX-License-Identifier: Apache-2.0
// Drawings of lots, for the order of the lists and for ties (MAN-14, LOT-1 to LOT-5, LOT-8).

import { base64url, hex, readBase64url, readNumber, u32be, utf8 } from "../../src/bytes.js";
import { DRAWING } from "../../src/kinds.js";
import { framedDigest } from "../keys/hashing.js";
import { isDistinct, isSame } from "./kinds.js";
import { ensure } from "./outcomes.js";

/**
 * @typedef {{ purpose: string, origin: string, election: string, contest: string, items: string[] }} Subject
 * @typedef {{ name: string, commitment: string, revealed: { salt: string, phrase: string }[] }} Participant
 * @typedef {{
 *   version: number, method: string, subject: Subject, attempts: { participants: Participant[] }[], witnesses: string[],
 *   order: string[], remark: string,
 * }} Drawing
 * @typedef {{ name: string, title: string, options: { id: string, name: string }[], drawing: Drawing[], hasSeats: boolean }} Ordered A contest of lists, or a question.
 */

/**
 * Check that the lists of every contest and question are in their drawn order, and that a real election has drawn it.
 *
 * Spec: MAN-14
 *
 * @param {import("./manifest.js").Manifest} manifest
 */
export async function verifyListOrder({ contests, mode, origin }) {
  for (const { name, options, drawing: [drawing], hasSeats } of contests.flatMap(orderedIn)) {
    const ids = options.map((option) => option.id);
    ensure(drawing ? isSame(drawing.order, ids) : mode === "TEST" || !hasSeats || ids.length < 2, "MAN-14", name);
    if (drawing) await verifyDrawing(drawing, { purpose: "lists", origin, election: "", contest: name, items: ids.sort() });
  }
} // prettier-ignore

/**
 * Read the drawings that the seats records name, and check that they give those records' `lots`. Whether these options were tied
 * is a question of seats.
 *
 * Spec: SEA-8, SEA-9, SEA-12
 *
 * @param {Pick<import("./record.js").VerifiedRecord, "files" | "manifest" | "election">} record
 * @param {import("./kinds.js").Seats[]} stated In the order of the contests, each with its contest's questions.
 */
export async function readTieDrawings({ files, manifest: { contests, origin }, election }, stated) {
  const drawings = [];
  for (const [i, seats] of stated.entries())
    for (const [q, { name, options }] of orderedIn(contests[i]).entries()) {
      const { lots, drawing: [named] } = seats.questions?.[q] ?? seats; // prettier-ignore
      const [path, seatsPath] = [`record/lots/${name}.json`, `record/seats/${seats.contest}.json`];
      if (!named) {
        ensure(lots.length === 0, "SEA-9", seatsPath);
        ensure(!files.has(path), "SEA-8", path);
        continue;
      }
      files.size(path, "SEA-6");
      const { document, digest } = await files.read(path, DRAWING);
      const drawing = /** @type {Drawing} */ (document);
      const items = options.map(({ id }) => id).filter((id) => lots.includes(id));
      await verifyDrawing(drawing, { purpose: "tie", origin, election: base64url(election.id), contest: name, items: items.sort() });
      ensure(digest === named && isSame(drawing.order, lots), "SEA-9", seatsPath);
      drawings.push(drawing);
    }
  return drawings;
}

/** @param {Subject} subject @param {number} attempt From 1. */
const contextOf = ({ purpose, origin, election, contest, items }, attempt) =>
  framedDigest("evote/v1/drawing", [readBase64url(election), u32be(attempt), ...[purpose, origin, contest, ...items].map(utf8)]);

/** Return the digest that was read aloud in each attempt. @param {Drawing} drawing */
export const announcementsOf = ({ subject, attempts }) =>
  attempts.map(({ participants }, i) => {
    const commitments = participants.flatMap(({ name, commitment }) => [utf8(name), readBase64url(commitment)]);
    return framedDigest("evote/v1/drawing-commitments", [contextOf(subject, i + 1), ...commitments]);
  });

/** Return the one digest that was read aloud for several drawings, if several were made from secrets. @param {Drawing[]} drawings */
export function combinedAnnouncement(drawings) {
  const last = drawings.filter(({ method }) => method === "commit-reveal").flatMap((drawing) => announcementsOf(drawing).slice(-1));
  return last.length > 1 ? framedDigest("evote/v1/drawing-announcements", last) : undefined;
}

/** @param {any} contest Of a manifest; the voter's client has no type for its drawings. @returns {Ordered[]} */
export const orderedIn = ({ id, title, lists, drawing, questions }) =>
  questions?.map((/** @type {any} */ one) => ({ ...one, name: `${id}.${one.id}`, hasSeats: one.result.rule === "seats" })) ?? [
    { name: id, title, options: lists, drawing, hasSeats: true },
  ];

/** Return whether texts ascend strictly by code points, which is the order of their UTF-8 and not that of `<`. @param {string[]} texts */
const ascend = (texts) => texts.every((text, i) => i === 0 || hex(utf8(texts[i - 1])) < hex(utf8(text)));

/**
 * Spec: LOT-1 to LOT-5
 *
 * @param {Drawing} drawing Of the right shape; untrusted.
 * @param {Subject} subject What had to be drawn.
 */
export async function verifyDrawing({ version, method, attempts, witnesses, order, ...drawing }, subject) {
  const { contest, items } = subject;
  const isOfSubject = isSame(drawing.subject, subject) && version === (contest.includes(".") ? 2 : 1);
  ensure(isOfSubject && ascend(items) && isSame([...order].sort(), items), "LOT-1", contest);
  const byHand = method === "by-hand";
  ensure(byHand ? witnesses.length > 0 && isDistinct(witnesses) : witnesses.length === 0 && attempts.length > 0, "LOT-5", contest);
  for (const [i, { participants }] of attempts.entries()) {
    ensure(ascend(participants.map(({ name }) => name)), "LOT-2", contest);
    const context = contextOf(subject, i + 1);
    const secrets = [];
    for (const { name, commitment, revealed } of participants)
      for (const { salt, phrase } of revealed) {
        const secret = [utf8(name), readBase64url(salt), utf8(phrase)];
        ensure(base64url(framedDigest("evote/v1/drawing-commitment", [context, ...secret])) === commitment, "LOT-3", contest);
        secrets.push(secret);
      }
    const decides = !byHand && i === attempts.length - 1;
    ensure(decides === (secrets.length === participants.length), "LOT-3", contest);
    if (!decides) continue;
    const seed = framedDigest("evote/v1/drawing-seed", [context, ...secrets.flat()]);
    ensure(isSame(shuffled(items, seed), order), "LOT-4", contest);
  }
}

/** The Fisher-Yates shuffle of LOT-4. @param {string[]} items @param {Uint8Array} seed */
function shuffled(items, seed) {
  const order = [...items];
  for (let i = order.length - 1, counter = 0; i > 0; counter++) {
    const [x, choices] = [readNumber(framedDigest("evote/v1/drawing-number", [seed, u32be(counter)])), BigInt(i + 1)];
    if (x >= 2n ** 256n - (2n ** 256n % choices)) continue; // it would favour the first positions
    const j = Number(x % choices);
    [order[i], order[j]] = [order[j], order[i]];
    i--;
  }
  return order;
}

// SPDX-License-Identifier: Apache-2.0
// Drawings of lots, and the order of the lists that they decide (MAN-14, LOT-1 to LOT-5).

import { base64url, hex, readBase64url, readNumber, u32be, utf8 } from "../../src/bytes.js";
import { framedDigest } from "../../src/hashes.js";
import { isDistinct, isSame } from "./kinds.js";
import { ensure } from "./outcomes.js";

/**
 * @typedef {{ purpose: string, origin: string, election: string, contest: string, items: string[] }} Subject
 * @typedef {{ name: string, commitment: string, revealed: { salt: string, phrase: string }[] }} Participant
 * @typedef {{
 *   version: number, method: string, subject: Subject, attempts: { participants: Participant[] }[], witnesses: string[],
 *   order: string[],
 * }} Drawing
 * @typedef {{ name: string, options: { id: string }[], drawing: Drawing[], hasSeats: boolean }} Ordered A contest of lists, or a question.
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

/** @param {any} contest Of a manifest; the voter's client has no type for its drawings. @returns {Ordered[]} */
const orderedIn = ({ id, lists, drawing, questions }) =>
  questions?.map((/** @type {any} */ one) => ({ ...one, name: `${id}.${one.id}`, hasSeats: one.result.rule === "seats" })) ?? [
    { name: id, options: lists, drawing, hasSeats: true },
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
  const { purpose, origin, election, contest, items } = subject;
  const isOfSubject = isSame(drawing.subject, subject) && version === (contest.includes(".") ? 2 : 1);
  ensure(isOfSubject && ascend(items) && isSame([...order].sort(), items), "LOT-1", contest);
  const byHand = method === "by-hand";
  ensure(byHand ? witnesses.length > 0 && isDistinct(witnesses) : witnesses.length === 0 && attempts.length > 0, "LOT-5", contest);
  for (const [i, { participants }] of attempts.entries()) {
    ensure(ascend(participants.map(({ name }) => name)), "LOT-2", contest);
    const texts = [purpose, origin, contest, ...items].map(utf8);
    const context = await framedDigest("evote/v1/drawing", [readBase64url(election), u32be(i + 1), ...texts]);
    const secrets = [];
    for (const { name, commitment, revealed } of participants)
      for (const { salt, phrase } of revealed) {
        const secret = [utf8(name), readBase64url(salt), utf8(phrase)];
        ensure(base64url(await framedDigest("evote/v1/drawing-commitment", [context, ...secret])) === commitment, "LOT-3", contest);
        secrets.push(secret);
      }
    const decides = !byHand && i === attempts.length - 1;
    ensure(decides === (secrets.length === participants.length), "LOT-3", contest);
    if (!decides) continue;
    const seed = await framedDigest("evote/v1/drawing-seed", [context, ...secrets.flat()]);
    ensure(isSame(await shuffled(items, seed), order), "LOT-4", contest);
  }
}

/** The Fisher-Yates shuffle of LOT-4. @param {string[]} items @param {Uint8Array} seed */
async function shuffled(items, seed) {
  const order = [...items];
  for (let i = order.length - 1, counter = 0; i > 0; counter++) {
    const [x, choices] = [readNumber(await framedDigest("evote/v1/drawing-number", [seed, u32be(counter)])), BigInt(i + 1)];
    if (x >= 2n ** 256n - (2n ** 256n % choices)) continue; // it would favour the first positions
    const j = Number(x % choices);
    [order[i], order[j]] = [order[j], order[i]];
    i--;
  }
  return order;
}

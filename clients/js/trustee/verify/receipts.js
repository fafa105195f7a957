// SPDX-License-Identifier: Apache-2.0
// Finding every reference in a text, and its ballot in the verified log (CKP-2).

import { base64url, hex } from "../../src/bytes.js";
import { Refused } from "../../src/errors.js";
import { readReference } from "../../src/reference.js";

/** @typedef {{ verdict: "found" | "missing" | "invalid", reference: string }} Receipt `reference` is "" if it is invalid. */

/** The most that is checked at once: several thousand receipts. */
export const MAX_RECEIPT_CHARACTERS = 1 << 20;

const LENGTH = 159;
/** The pattern of REF-1. A cut-off reference and the start of a whole one match it too. */
const FORM = "A[Q-Za-f][\\w-]{61}AAA[\\w-]{93}";

/**
 * Return a function that judges the receipts in an untrusted text: one verdict for each reference, or one `invalid` if there is none.
 *
 * @param {Pick<import("./record.js").VerifiedRecord, "election" | "log">} record A closing commits to all its ballots (ACT-10).
 * @returns {(text: string) => Promise<Receipt[]>}
 */
export function receiptChecker({ election, log }) {
  /** @type {Promise<Set<string>> | undefined} */
  let leaves;
  // Characters 8 to 15 of this election's references, by which one that is cut short is recognised.
  const marker = base64url(election.id.subarray(1, 7));
  const starts = new RegExp(`(?=${FORM}|.{8}${marker})`, "g");
  return async (text) => {
    const symbols = text.replace(/[^\w-]/g, "");
    /** @type {(Receipt & { end: number, isOurs: boolean })[]} */
    const receipts = [];
    for (const { index } of symbols.matchAll(starts)) {
      const last = receipts.at(-1);
      const overlaps = last !== undefined && index < last.end;
      const [end, isOurs] = [index + LENGTH, symbols.startsWith(marker, index + 8)];
      if (isOurs && overlaps && !last.isOurs) receipts.pop(); // it was only a label, and the beginning of this one
      const signed = await readReference(election, symbols.slice(index, end)).catch(unlessRefused);
      if (signed) {
        const isFound = (await (leaves ??= log.ballotLeaves())).has(hex(signed.leafHash));
        receipts.push({ verdict: isFound ? "found" : "missing", reference: signed.text, end, isOurs });
      } else if (isOurs || !overlaps) receipts.push({ verdict: "invalid", reference: "", end, isOurs });
    }
    return receipts.length ? receipts.map(({ verdict, reference }) => ({ verdict, reference })) : [{ verdict: "invalid", reference: "" }];
  };
}

/** A failure of this device is no verdict on a receipt. @param {unknown} error */
function unlessRefused(error) {
  if (!(error instanceof Refused)) throw error;
  return undefined;
}

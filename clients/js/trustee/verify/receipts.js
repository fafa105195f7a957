// SPDX-License-Identifier: Apache-2.0
// Finding every reference in a text, and its ballot in the verified log (CKP-2).

import { hex } from "../../src/bytes.js";
import { Refused } from "../../src/errors.js";
import { readReference } from "../../src/reference.js";

/** @typedef {{ verdict: "found" | "missing" | "invalid", reference: string }} Receipt `reference` is "" if it is invalid. */

/** The most that is checked at once: several thousand receipts. */
export const MAX_RECEIPT_CHARACTERS = 1 << 20;

const LENGTH = 159;
/** The pattern of REF-1, as a lookahead: a cut-off reference and the start of a whole one match it too. */
const START = /(?=A[Q-Za-f][\w-]{61}AAA[\w-]{93})/g;

/**
 * Return a function that judges the receipts in an untrusted text: one verdict for each reference, or one `invalid` if there is none.
 *
 * @param {Pick<import("./record.js").VerifiedRecord, "election" | "log">} record A closing commits to all its ballots (ACT-10).
 * @returns {(text: string) => Promise<Receipt[]>}
 */
export function receiptChecker({ election, log }) {
  /** @type {Promise<Set<string>> | undefined} */
  let leaves;
  return async (text) => {
    const symbols = text.replace(/[^\w-]/g, "");
    /** @type {(Receipt & { end: number })[]} */
    const receipts = [];
    for (const { index } of symbols.matchAll(START)) {
      const last = receipts.at(-1);
      const overlaps = last !== undefined && index < last.end;
      const end = index + LENGTH;
      const signed = await readReference(election, symbols.slice(index, end)).catch(unlessRefused);
      if (signed) {
        if (overlaps && last.verdict === "invalid") receipts.pop();
        const isFound = (await (leaves ??= log.ballotLeaves())).has(hex(signed.leafHash));
        receipts.push({ verdict: isFound ? "found" : "missing", reference: signed.text, end });
      } else if (!overlaps) receipts.push({ verdict: "invalid", reference: "", end });
    }
    return receipts.length ? receipts.map(({ verdict, reference }) => ({ verdict, reference })) : [{ verdict: "invalid", reference: "" }];
  };
}

/** A failure of this device is no verdict on a receipt. @param {unknown} error */
function unlessRefused(error) {
  if (!(error instanceof Refused)) throw error;
  return undefined;
}

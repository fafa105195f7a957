// SPDX-License-Identifier: Apache-2.0
// The errors of key generation and key shares. Messages are for developers: the page words an error from its `code`.

import { Refused } from "../../src/errors.js";

/** Each stable code, and what it means. */
const MEANINGS = {
  // A slip of the user, which may be corrected: `InputError`.
  "number-length": "The number does not have nine digits.",
  "number-mistyped": "The number's check digit is wrong.",
  "wrong-code": "The activation code is wrong, or the share file was altered.",
  "unusable-code": "A new activation code is too short, too long or not text.",
  "other-file": "This is not the share file that was just made.",
  // The end of an attempt that is nobody's fault: `AttemptReplaced`.
  "attempt-replaced": "A new attempt was started, or the key meeting was cancelled.",
  // Verdicts: `Refused`. `subject` is a person's name where the meaning has "somebody".
  invalid: "The data breaks the rule.",
  "invalid-invitation": "The invitation is invalid.",
  "no-consent": "The committee has not accepted the unreviewed protocol.",
  "absent-trustees": "The invitation has absent trustees, which needs the command line.",
  "not-invited": "The invitation has no seat for this person.",
  "seat-taken": "The server holds another message from this seat, for instance from another tab.",
  "damaged-message": "Somebody's message was damaged, or not everybody has seen the same messages.",
  "malformed-message": "Somebody signed a message of the wrong form.",
  "wrong-reveal": "Somebody's random value is not the one that they committed to.",
  "different-number": "The participants do not all have the same number.",
  "refused-by-other": "Somebody else has refused the attempt.",
  "check-failed": "A check of the key generation failed.",
  "no-modulus": "The search reached its limit without finding a key.",
  "not-a-share-file": "This is not a share file, or it is damaged.",
  "other-key": "The share file belongs to another key.",
  "share-mismatch": "The key share does not match the published key.",
};

/** @typedef {keyof typeof MEANINGS} Code */

export const ERROR_CODES = /** @type {Code[]} */ (Object.keys(MEANINGS));

/** The user typed or chose something wrong. Nothing is lost, and they can try again. */
export class InputError extends Error {
  /** @param {string} check Identifier of the rule. @param {Code} code */
  constructor(check, code) {
    super(MEANINGS[code]);
    this.name = "InputError";
    this.check = check;
    this.code = code;
  }
}

/** The server no longer relays this attempt at a key. */
export class AttemptReplaced extends Error {
  constructor() {
    super(MEANINGS["attempt-replaced"]);
    this.name = "AttemptReplaced";
    this.check = "RMT-4";
    this.code = "attempt-replaced";
  }
}

/**
 * Return the verdict that data breaks a rule.
 *
 * @param {string} check Identifier of the rule.
 * @param {Code} [code]
 * @param {string} [subject] The person or position concerned. Untrusted text.
 */
export const refusal = (check, code = "invalid", subject = "") =>
  Object.assign(new Refused(check, `${check}: ${MEANINGS[code]}`), { code, subject });

/**
 * Throw a `refusal` unless a condition holds.
 *
 * @param {unknown} holds
 * @param {string} check
 * @param {Code} [code]
 * @param {string} [subject]
 * @returns {asserts holds}
 */
export function ensure(holds, check, code, subject) {
  if (!holds) throw refusal(check, code, subject);
}

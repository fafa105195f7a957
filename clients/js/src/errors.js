// SPDX-License-Identifier: Apache-2.0

/** Something that the election's rules refuse. */
export class Refused extends Error {
  /**
   * @param {string} check Identifier of the rule in the specification, as `SEL-4`.
   * @param {string} message One sentence, in English.
   */
  constructor(check, message) {
    super(message);
    this.name = "Refused";
    this.check = check;
  }
}

/** After these the same request can succeed; 0 is no answer. */
export const PASSING = [0, 408, 429, 500, 502, 503, 504];

/** The service answered with a refusal, or not at all. */
export class ServiceError extends Error {
  /**
   * @param {number} status HTTP status; 0 if there was no answer.
   * @param {string} kind As `AlreadyVoted`; `Unreachable` if there was no answer.
   * @param {string} check Rule that was broken, or "".
   * @param {string} message
   */
  constructor(status, kind, check, message) {
    super(message);
    this.name = "ServiceError";
    this.status = status;
    this.kind = kind;
    this.check = check;
    /** Whether the same request may succeed later: it is not known what became of this one. */
    this.passing = PASSING.includes(status) || kind === "NotUnderstood";
  }
}

/** The third answer (ANS-1): no answer came, or none of the voting service. It says nothing of ballot, log or election. */
export class CouldNotCheck extends ServiceError {
  /** @override */
  passing = true;
}

/** This device cannot go on, whatever the service does. */
export class DeviceError extends Error {
  /**
   * @param {"Unsupported" | "Closed"} kind The browser lacks something, or the client was closed.
   * @param {string} message
   */
  constructor(kind, message) {
    super(message);
    this.name = "DeviceError";
    this.kind = kind;
  }
}

/**
 * Go on only if it holds.
 *
 * @param {unknown} holds
 * @param {string} check
 * @param {string} message
 * @returns {asserts holds}
 */
export function require(holds, check, message) {
  if (!holds) throw new Refused(check, message);
}

/**
 * Explain an error to a voter. The text is empty if your page closed the client or cancelled the call with a plain `abort()`.
 *
 * @param {unknown} error
 * @param {"open" | "cast" | "check"} step What failed: `open` for anything before sending, `cast` for `cast`, `vote` and
 *   `receipt`, and `check` for a look-up.
 * @param {string} [language] A language tag. Any language other than French gives English.
 * @returns {string}
 */
export function explainError(error: unknown, step: "open" | "cast" | "check", language?: string): string;
/**
 * Explain the result of `check` to a voter, including whether it rests on the service's word alone.
 *
 * @param {import("./client.js").Verdict} verdict
 * @param {string} [language] As for `explainError`.
 * @returns {string}
 */
export function explainVerdict(verdict: import("./client.js").Verdict, language?: string): string;

/**
 * Explain an error to a voter. The text is empty if your page closed the client or cancelled the call with a plain `abort()`.
 *
 * @param {unknown} error
 * @param {"open" | "cast" | "check"} step What failed: `open` for anything before sending, `cast` for `cast`, `vote` and
 *   `receipt`, and `check` for a look-up.
 * @param {string | Record<string, string>} [language] A language tag, of which any but French gives English; or the content
 *   of a file of `locales/`.
 * @returns {string}
 */
export function explainError(error: unknown, step: "open" | "cast" | "check", language?: string | Record<string, string>): string;
/**
 * Explain the result of `check` to a voter, including whether it rests on the service's word alone.
 *
 * @param {import("./client.js").Verdict} verdict
 * @param {string | Record<string, string>} [language] As for `explainError`.
 * @returns {string}
 */
export function explainVerdict(verdict: import("./client.js").Verdict, language?: string | Record<string, string>): string;

/**
 * @typedef {object} ClientOptions
 * @property {string} [voter] Id of the voter the page was rendered for. If somebody else signs in meanwhile, no ballot is cast
 *   in their name: the call fails with a `ServiceError` of kind `AnotherVoter`.
 * @property {string} [holder] Id of the elector who is signed in instead, and casts the ballot of `voter` by proxy.
 * @property {SignInHeaders | (() => SignInHeaders | Promise<SignInHeaders>)} [headers] What signs the voter in, such as
 *   `{ Authorization: "Bearer …" }`. A function is called on the page before each request that names the voter; if it throws,
 *   the call fails with `NotSignedIn`. No other request gets these headers, and no redirect is followed with them.
 * @property {number} [timeout] Milliseconds to wait for a silent server; 10,000 by default. Uploads get extra time, and each
 *   timeout doubles the next wait, up to a minute.
 */
/** @typedef {Record<string, string> | Headers} SignInHeaders */
/** @typedef {string | { unpinned: true }} ExpectedElection */
/** @param {string} api @param {ClientOptions} options */
export function verifySettings(api: string, { voter, holder, timeout, headers, ...others }: ClientOptions): void;
/** Return the option `headers`, or its function's result. The error never quotes a token. @param {SignInHeaders} headers */
export function checkedHeaders(headers: SignInHeaders): Headers;
/**
 * Return the election id that `open` must insist on, or undefined if the caller opted out.
 *
 * @param {ExpectedElection} expected
 */
export function pinnedId(expected: ExpectedElection): string | undefined;
/**
 * Return the bytes of an election id that is given as bytes or as for `open`, or undefined if the caller opted out.
 *
 * @param {Uint8Array | ExpectedElection} expected
 */
export function announcedId(expected: Uint8Array | ExpectedElection): Uint8Array<ArrayBufferLike> | undefined;
export type ClientOptions = {
    /**
     * Id of the voter the page was rendered for. If somebody else signs in meanwhile, no ballot is cast
     * in their name: the call fails with a `ServiceError` of kind `AnotherVoter`.
     */
    voter?: string | undefined;
    /**
     * Id of the elector who is signed in instead, and casts the ballot of `voter` by proxy.
     */
    holder?: string | undefined;
    /**
     * What signs the voter in, such as
     * `{ Authorization: "Bearer …" }`. A function is called on the page before each request that names the voter; if it throws,
     * the call fails with `NotSignedIn`. No other request gets these headers, and no redirect is followed with them.
     */
    headers?: SignInHeaders | (() => SignInHeaders | Promise<SignInHeaders>) | undefined;
    /**
     * Milliseconds to wait for a silent server; 10,000 by default. Uploads get extra time, and each
     * timeout doubles the next wait, up to a minute.
     */
    timeout?: number | undefined;
};
export type SignInHeaders = Record<string, string> | Headers;
export type ExpectedElection = string | {
    unpinned: true;
};

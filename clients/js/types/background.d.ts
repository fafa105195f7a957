/** @typedef {import("./client.js").Client} Client */
/** @typedef {import("./client.js").VoteOptions} VoteOptions */
/** @typedef {import("./dispatch.js").Message} Message */
/** A `Client` that runs in a Web Worker. It has the same methods, and `close`. */
export class BackgroundClient {
    /**
     * @param {string} api URL of the web API, including `/v1`.
     * @param {import("./settings.js").ClientOptions & { worker?: Worker }} [options] `worker` replaces the built-in worker with a
     *   new one of yours, whose script imports `@evote/client/worker`. It works alone, and `close` terminates it.
     */
    constructor(api: string, options?: import("./settings.js").ClientOptions & {
        worker?: Worker;
    });
    /** Check that this browser can vote. Call it before showing a form. @type {Client["verifyDevice"]} */
    verifyDevice: Client["verifyDevice"];
    /** Load the election and verify it against the announced id. @type {Client["open"]} */
    open: Client["open"];
    /** List the signed-in person's ballots, with those held by proxy. @type {Client["contests"]} */
    contests: Client["contests"];
    /** Return the voter's id and weight, to show before they confirm. @type {Client["place"]} */
    place: Client["place"];
    /** Encrypt a choice without sending it. @type {Client["prepare"]} */
    prepare: Client["prepare"];
    /** Return a ballot's opening code. It can no longer be sent. @type {Client["audit"]} */
    audit: Client["audit"];
    /** Return an opening code that names nobody. @type {Client["withoutLabel"]} */
    withoutLabel: Client["withoutLabel"];
    /** Derive and keep the voter's key from their voting code. @type {Client["useCode"]} */
    useCode: Client["useCode"];
    /** Keep the key that another client of this tab derived. @type {Client["useCredential"]} */
    useCredential: Client["useCredential"];
    /** Send a ballot and verify its receipt. Safe to repeat. @type {Client["cast"]} */
    cast: Client["cast"];
    /** Fetch and verify the receipt of a ballot sent earlier. @type {Client["receipt"]} */
    receipt: Client["receipt"];
    /** Find out whether the box holds a ballot sent earlier, also after the closing. @type {Client["outcome"]} */
    outcome: Client["outcome"];
    /** Rebuild a ballot from its stored bytes. @type {Client["restore"]} */
    restore: Client["restore"];
    /** Prepare and cast a ballot. Safe to repeat. @type {Client["vote"]} */
    vote: Client["vote"];
    /** Verify a reference and look for its ballot in the log. @type {Client["check"]} */
    check: Client["check"];
    /** Look for the published ballots that have a short code. @type {Client["find"]} */
    find: Client["find"];
    /** Return those of some short codes that are in the log. @type {Client["findInLog"]} */
    findInLog: Client["findInLog"];
    /** Return the dispute file for a missing ballot. @type {Client["dispute"]} */
    dispute: Client["dispute"];
    /** Stop the workers. Pending and later calls reject with a `DeviceError` of kind `Closed`. */
    close(): void;
    /**
     * Return a substitute for a built-in worker that did not start.
     *
     * @protected
     * @returns {Promise<typeof import("./dispatch.js").dispatcher>}
     */
    protected fallback(): Promise<typeof import("./dispatch.js").dispatcher>;
    #private;
}
export type Client = import("./client.js").Client;
export type VoteOptions = import("./client.js").VoteOptions;
export type Message = import("./dispatch.js").Message;

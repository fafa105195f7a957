/**
 * @typedef {object} Receipt
 * @property {string} contest
 * @property {string} reference Compact form.
 * @property {string} code
 * @property {number} publishBy Deadline for the ballot to appear in the log, in POSIX seconds.
 */
/**
 * The result of checking a reference that this election signed.
 *
 * @typedef {object} Verdict
 * @property {"found" | "pending" | "missing" | "unknown" | "unread"} presence `found`: in the log. `pending`: due by
 *   `publishBy`. `missing`: provably absent. `unknown`: absent, but there is no reference or its signing key was stolen.
 *   `unread`: the log could not be read.
 * @property {boolean} overdue Pending, but late according to this device's clock, which proves nothing.
 * @property {boolean} confirmed This device found the ballot in the box that the closing fixes, and that the election's
 *   witnesses, if it has any, have cosigned.
 * @property {import("./closed-box.js").ClosingSigner} closingSigner Who signed the closing, or is to sign it.
 * @property {boolean} closingUnread Found, but whether it is in the closed box could not be checked: the request for the
 *   closing failed, or the log is closed and the closing is absent. Warn the voter.
 * @property {"found" | "absent" | "unknown"} waiting Whether the service says that it holds a ballot that is not published yet.
 * @property {"device" | "service"} by Who read the log.
 * @property {string} contest
 * @property {number} publishBy
 * @property {number} index Position in the log, or -1.
 * @property {true} [cancelled] A signed cancellation is in force: there is no result, and no further ballot is published.
 * @property {true} [keyLost] The key that signed was replaced as lost, as it is after a restore from a backup (BAK-28).
 * @property {string} [section] Where the ballot is counted, in the service's words; only if it was asked, and names one.
 */
/**
 * A published ballot that has a given short code. Only `confirmed`, `closingSigner` and `closingUnread` are this device's own
 * findings; the rest is the service's word.
 *
 * @typedef {object} FoundBallot
 * @property {string} contest
 * @property {string} unit The counting unit.
 * @property {string} college
 * @property {string} section
 * @property {number} index Position in the log, or -1 while the log is not public.
 * @property {boolean} confirmed As in a `Verdict`; false before `open`.
 * @property {import("./closed-box.js").ClosingSigner} [closingSigner] As in a `Verdict`; absent before `open`.
 * @property {boolean} [closingUnread] As in a `Verdict`; absent before `open`.
 */
/**
 * The result of looking for a short code.
 *
 * @typedef {object} Found
 * @property {string} code In its printed form.
 * @property {FoundBallot[]} ballots Empty if the service names none.
 */
/** @typedef {import("./ballot.js").Prepared} Prepared */
/** @typedef {import("./cancel.js").CallOptions} CallOptions */
/** @typedef {import("./ballot.js").Slot} Slot */
/** @typedef {import("./credential.js").Credential} Credential */
/** @typedef {import("./election.js").Election} Election */
/** @typedef {import("./sent.js").SentBallot} SentBallot */
/** @typedef {import("./errors.js").Refused} Refused */
/**
 * @typedef {object} VoteOptions
 * @property {(done: number, of: number) => void} [progress] Called as encryption advances.
 * @property {(code: string) => void} [copied] Called with the short code of a ballot that the service refused as a copy.
 *   Tell the voter to give it to the committee, and `find` it after the closing: the service may have kept that ballot.
 * @property {AbortSignal} [signal] Cancels the call. A ballot that is already on its way may still be counted.
 * @property {(undo: () => void) => void} [onStart] Internal: a `BackgroundClient` calls `undo` if it has discarded the result.
 */
/**
 * A verified election.
 *
 * @typedef {object} Opened
 * @property {string} id In hexadecimal.
 * @property {import("./kinds.js").Manifest} manifest
 * @property {import("./election.js").InForce} inForce
 */
/**
 * The voter a ballot is cast for, and how it is counted.
 *
 * @typedef {object} Place
 * @property {string} voter Id.
 * @property {string[]} sections See `Prepared`.
 * @property {number} weight
 * @property {boolean} rare Few voters have this weight: the result may reveal the vote.
 */
/**
 * A ballot that is the signed-in person's to cast. This is the service's word: only a receipt shows that a ballot arrived.
 *
 * @typedef {object} VoterContest
 * @property {string} contest
 * @property {"not voted" | "in progress" | "voted"} state
 * @property {boolean} open Whether it can be cast now.
 * @property {string} voter Id of the elector whose ballot it is.
 * @property {string} name That elector's name.
 * @property {string} [holder] For a ballot by proxy, the signed-in person's id. Cast it with a client that has this `voter` and `holder`.
 */
/** Casts and checks ballots on the calling thread. In a page, prefer `BackgroundClient`. */
export class Client {
    /**
     * @param {string} api URL of the web API, including `/v1`.
     * @param {typeof fetch} [request]
     * @param {import("./settings.js").ClientOptions} [options]
     * @param {import("./powers.js").Helpers} [helpers] Internal: the further workers of a `BackgroundClient`.
     */
    constructor(api: string, request?: typeof fetch, options?: import("./settings.js").ClientOptions, helpers?: import("./powers.js").Helpers);
    /**
     * Check that this browser can vote. Call it before showing a form.
     *
     * @throws {import("./errors.js").DeviceError} `kind` `Unsupported`: ask for another browser.
     */
    verifyDevice(): Promise<void>;
    /**
     * Load and verify the election, and precompute the table that makes encryption fast. The key's certificate is left to
     * `Election.read`, since it protects the count and not the voter.
     *
     * @param {import("./settings.js").ExpectedElection} announced The election id in hexadecimal, as announced by the committee.
     *   `{ unpinned: true }` instead accepts any election, even one that the service made up.
     * @param {CallOptions} [options]
     * @returns {Promise<Opened>}
     * @throws {Refused} Something was altered: do not vote here.
     * @throws {ServiceError} `NotSignedIn` or `AnotherVoter`: the service refuses the option `headers`.
     * @throws {TypeError} The id is missing or malformed.
     */
    open(announced: import("./settings.js").ExpectedElection, { signal }?: CallOptions): Promise<Opened>;
    /**
     * List the signed-in person's ballots in a vote of `Elections`: their own, except those given away, and then those that they
     * hold by proxy. It needs no `open`.
     *
     * @param {CallOptions} [options]
     * @returns {Promise<VoterContest[]>}
     * @throws {ServiceError} `NotSignedIn`, `AnotherVoter`, or `NotEligible`: they are not on the roll.
     */
    contests({ signal }?: CallOptions): Promise<VoterContest[]>;
    /**
     * Encrypt and prove a choice. Nothing about the choice is sent.
     *
     * @param {string} contest
     * @param {import("./questions.js").Choice} choice
     * @param {(done: number, of: number) => void} [progress]
     * @param {CallOptions & { label?: string }} [options] `label`: the full name of the person whose vote this is, which an audit
     *   shows. Without it, an audit cannot tell that the ballot is theirs alone. It is not sent.
     * @returns {Promise<Prepared>}
     * @throws {Refused} BAL-3: the service names a place that the voter cannot have, or one that differs from the result of
     *   `place` or from a ballot already sent. QST-8: the choice is not lawful.
     */
    prepare(contest: string, choice: import("./questions.js").Choice, progress?: (done: number, of: number) => void, { signal, label }?: CallOptions & {
        label?: string;
    }): Promise<Prepared>;
    /**
     * Return a ballot's opening code, which reveals the choice. Nothing is sent, and this client will never send that ballot.
     *
     * @param {Prepared} ballot
     * @returns {Promise<string>}
     * @throws {Refused} CHK-3: the ballot was sent, restored or audited, or comes from another client.
     */
    audit(ballot: Prepared): Promise<string>;
    /**
     * Return an opening code for the same ballot that names nobody, and that checkers of every release read.
     *
     * @param {string} opening From `audit`.
     * @returns {Promise<string>}
     */
    withoutLabel(opening: string): Promise<string>;
    /**
     * Derive the voter's key from their voting code, check it against their place, and keep it in memory. Nothing is signed yet.
     *
     * @param {string} contest Any of the voter's: the key then serves for all.
     * @param {string} code As typed. A proxy holder types their own.
     * @param {CallOptions & { extractable?: boolean }} [options] With `extractable`, the credential's `secret` is 32 bytes, which
     *   a site of several pages can encrypt for the next one.
     * @returns {Promise<Credential>} For `useCredential`.
     * @throws {Refused} ELG-1: mistyped. ELG-6: somebody else's, or replaced. WGT-4, ELG-9: do not vote here.
     */
    useCode(contest: string, code: string, { signal, extractable }?: CallOptions & {
        extractable?: boolean;
    }): Promise<Credential>;
    /**
     * Like `useCode`, with what it returned to another client of this tab.
     *
     * @param {string} contest
     * @param {Credential} credential
     * @param {CallOptions} [options]
     */
    useCredential(contest: string, credential: Credential, { signal }?: CallOptions): Promise<import("./credential.js").Credential>;
    /**
     * Return the voter's id and weight. Show them before the voter confirms.
     *
     * Spec: WGT-4
     *
     * @param {string} contest
     * @param {CallOptions} [options]
     * @returns {Promise<Place>}
     * @throws {Refused} As for `prepare`.
     */
    place(contest: string, { signal }?: CallOptions): Promise<Place>;
    /**
     * Send a ballot, with retries, and verify the receipt. The same ballot is counted once, however often it is sent.
     *
     * @param {Prepared} ballot Keep it until there is a receipt.
     * @param {CallOptions} [options]
     * @returns {Promise<Receipt>}
     * @throws {ServiceError} The box does not hold this ballot; `check` BAL-4: somebody sent a copy of it, so prepare another.
     *   Or, if `passing`, the outcome is unknown: send the same ballot again. Or, with `kind` `NoReceipt`, this device found
     *   the ballot in the log of a closed vote.
     * @throws {Refused} The receipt does not match this ballot; or, before anything is sent, ACT or BRD: the log is invalid;
     *   CHK-3: the ballot was audited; ELG-7: call `useCode` first; or as `useCode`.
     */
    cast(ballot: Prepared, { signal }?: CallOptions): Promise<Receipt>;
    /**
     * Ask for the receipt of a ballot that was sent, whoever is signed in, and check it.
     *
     * @param {Prepared} ballot
     * @param {CallOptions} [options]
     * @returns {Promise<Receipt | undefined>} Undefined if the box does not hold this ballot, or no longer issues receipts because
     *   the vote is closed. `outcome` tells these apart.
     * @throws {ServiceError} There was no answer.
     * @throws {Refused} The receipt does not match this ballot; or ACT or BRD, as for `cast`.
     */
    receipt(ballot: Prepared, { signal }?: CallOptions): Promise<Receipt | undefined>;
    /**
     * Find out whether the box holds a ballot that was sent: by its receipt or, once the vote is closed, in the log.
     *
     * @param {Prepared} ballot
     * @param {CallOptions} [options]
     * @returns {Promise<{ recorded: boolean, receipt?: Receipt }>}
     * @throws {CouldNotCheck} There was no answer, or the log of a closed vote cannot be read.
     * @throws {Refused} As for `receipt` and `check`.
     */
    outcome(ballot: Prepared, { signal }?: CallOptions): Promise<{
        recorded: boolean;
        receipt?: Receipt;
    }>;
    /**
     * Read the bytes of a ballot that was sent, to ask for its receipt after the page was closed.
     *
     * @param {Uint8Array} bytes
     * @returns {Promise<Prepared>}
     * @throws {Refused} The bytes are not a ballot for this election.
     */
    restore(bytes: Uint8Array): Promise<Prepared>;
    /**
     * Encrypt, send, and check the receipt. If somebody sent a copy first, the choice is re-encrypted once.
     *
     * After a failure, call it again. If the box holds a ballot that this client has sent for the voter, and whose receipt
     * was lost, the result is that ballot's.
     *
     * @param {string} contest
     * @param {import("./questions.js").Choice} choice
     * @param {VoteOptions} [options]
     * @returns {Promise<Receipt>}
     * @throws {ServiceError} As for `cast`. `AlreadyVoted` with a `receipt`: that earlier ballot counts, and it has another
     *   choice, or was not made by `vote`.
     */
    vote(contest: string, choice: import("./questions.js").Choice, options?: VoteOptions): Promise<Receipt>;
    /**
     * Check a reference: who signed it, and whether the ballot is in the log.
     *
     * This device reads the log where it is public. Before that the service is asked, and the verdict says so.
     *
     * @param {string | Prepared} given A reference, or a sent ballot without one (whose absence proves nothing).
     * @param {CallOptions} [options]
     * @returns {Promise<Verdict>}
     * @throws {Refused} REF-1 to REF-3: this election did not issue it. BRD: the log is damaged. With the `subject`
     *   `close.json`: the closing is invalid, or closes another log (CKP-1).
     */
    check(given: string | Prepared, { signal }?: CallOptions): Promise<Verdict>;
    /**
     * Look for the published ballots that have a short code. A code is only a label, never evidence.
     *
     * @param {string} typed
     * @param {CallOptions} [options]
     * @returns {Promise<Found>}
     * @throws {Refused} REF-5: it is mistyped. Or as for `check`.
     */
    find(typed: string, { signal }?: CallOptions): Promise<Found>;
    /**
     * Return those of some short codes that are in the log. The whole log is read, so the service can deny none of them.
     *
     * @param {string[]} typed
     * @param {CallOptions} [options]
     * @returns {Promise<string[] | undefined>} Undefined while the log is not public.
     * @throws {Refused} REF-5: one is mistyped. BRD: the log is damaged.
     */
    findInLog(typed: string[], { signal }?: CallOptions): Promise<string[] | undefined>;
    /**
     * Return the file that a voter submits if their ballot is missing. It holds no secret.
     *
     * Spec: REF-9
     *
     * @param {Prepared} ballot
     * @param {string} reference
     * @param {CallOptions} [options]
     */
    dispute(ballot: Prepared, reference: string, { signal }?: CallOptions): Promise<Uint8Array<ArrayBuffer>>;
    #private;
}
export type Receipt = {
    contest: string;
    /**
     * Compact form.
     */
    reference: string;
    code: string;
    /**
     * Deadline for the ballot to appear in the log, in POSIX seconds.
     */
    publishBy: number;
};
/**
 * The result of checking a reference that this election signed.
 */
export type Verdict = {
    /**
     * `found`: in the log. `pending`: due by
     * `publishBy`. `missing`: provably absent. `unknown`: absent, but there is no reference or its signing key was stolen.
     * `unread`: the log could not be read.
     */
    presence: "found" | "pending" | "missing" | "unknown" | "unread";
    /**
     * Pending, but late according to this device's clock, which proves nothing.
     */
    overdue: boolean;
    /**
     * This device found the ballot in the box that the closing fixes, and that the election's
     * witnesses, if it has any, have cosigned.
     */
    confirmed: boolean;
    /**
     * Who signed the closing, or is to sign it.
     */
    closingSigner: import("./closed-box.js").ClosingSigner;
    /**
     * Found, but whether it is in the closed box could not be checked: the request for the
     * closing failed, or the log is closed and the closing is absent. Warn the voter.
     */
    closingUnread: boolean;
    /**
     * Whether the service says that it holds a ballot that is not published yet.
     */
    waiting: "found" | "absent" | "unknown";
    /**
     * Who read the log.
     */
    by: "device" | "service";
    contest: string;
    publishBy: number;
    /**
     * Position in the log, or -1.
     */
    index: number;
    /**
     * A signed cancellation is in force: there is no result, and no further ballot is published.
     */
    cancelled?: true | undefined;
    /**
     * The key that signed was replaced as lost, as it is after a restore from a backup (BAK-28).
     */
    keyLost?: true | undefined;
    /**
     * Where the ballot is counted, in the service's words; only if it was asked, and names one.
     */
    section?: string | undefined;
};
/**
 * A published ballot that has a given short code. Only `confirmed`, `closingSigner` and `closingUnread` are this device's own
 * findings; the rest is the service's word.
 */
export type FoundBallot = {
    contest: string;
    /**
     * The counting unit.
     */
    unit: string;
    college: string;
    section: string;
    /**
     * Position in the log, or -1 while the log is not public.
     */
    index: number;
    /**
     * As in a `Verdict`; false before `open`.
     */
    confirmed: boolean;
    /**
     * As in a `Verdict`; absent before `open`.
     */
    closingSigner?: import("./closed-box.js").ClosingSigner | undefined;
    /**
     * As in a `Verdict`; absent before `open`.
     */
    closingUnread?: boolean | undefined;
};
/**
 * The result of looking for a short code.
 */
export type Found = {
    /**
     * In its printed form.
     */
    code: string;
    /**
     * Empty if the service names none.
     */
    ballots: FoundBallot[];
};
export type Prepared = import("./ballot.js").Prepared;
export type CallOptions = import("./cancel.js").CallOptions;
export type Slot = import("./ballot.js").Slot;
export type Credential = import("./credential.js").Credential;
export type Election = import("./election.js").Election;
export type SentBallot = import("./sent.js").SentBallot;
export type Refused = import("./errors.js").Refused;
export type VoteOptions = {
    /**
     * Called as encryption advances.
     */
    progress?: ((done: number, of: number) => void) | undefined;
    /**
     * Called with the short code of a ballot that the service refused as a copy.
     * Tell the voter to give it to the committee, and `find` it after the closing: the service may have kept that ballot.
     */
    copied?: ((code: string) => void) | undefined;
    /**
     * Cancels the call. A ballot that is already on its way may still be counted.
     */
    signal?: AbortSignal | undefined;
    /**
     * Internal: a `BackgroundClient` calls `undo` if it has discarded the result.
     */
    onStart?: ((undo: () => void) => void) | undefined;
};
/**
 * A verified election.
 */
export type Opened = {
    /**
     * In hexadecimal.
     */
    id: string;
    manifest: import("./kinds.js").Manifest;
    inForce: import("./election.js").InForce;
};
/**
 * The voter a ballot is cast for, and how it is counted.
 */
export type Place = {
    /**
     * Id.
     */
    voter: string;
    /**
     * See `Prepared`.
     */
    sections: string[];
    weight: number;
    /**
     * Few voters have this weight: the result may reveal the vote.
     */
    rare: boolean;
};
/**
 * A ballot that is the signed-in person's to cast. This is the service's word: only a receipt shows that a ballot arrived.
 */
export type VoterContest = {
    contest: string;
    state: "not voted" | "in progress" | "voted";
    /**
     * Whether it can be cast now.
     */
    open: boolean;
    /**
     * Id of the elector whose ballot it is.
     */
    voter: string;
    /**
     * That elector's name.
     */
    name: string;
    /**
     * For a ballot by proxy, the signed-in person's id. Cast it with a client that has this `voter` and `holder`.
     */
    holder?: string | undefined;
};

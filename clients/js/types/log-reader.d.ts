/** Fetch the files of all amendments, unchecked. @param {Service} service */
export function fetchAmendments(service: Service): Promise<Uint8Array<ArrayBuffer>[]>;
/** Fetch all amendments, check them, and put them into force. @param {Service} service @param {Election} election */
export function readAmendments(service: Service, election: Election): Promise<void>;
export class LogReader {
    /** @param {() => Election} election Returns the election that is open. */
    constructor(election: () => Election);
    get hasCompared(): boolean;
    /**
     * Compare the amendments with the log, if it is public: a withheld amendment may withdraw a stolen key.
     *
     * @param {Service} service
     */
    compareAmendments(service: Service): Promise<void>;
    /** See `Client.check`. @param {Service} service @param {string | Prepared} given */
    check(service: Service, given: string | Prepared): Promise<import("./client.js").Verdict>;
    /**
     * Say of each ballot that the service has found by a tracking code whether this device finds it in the closed box.
     *
     * @param {Service} service
     * @param {string} code
     * @param {Record<string, any>[]} ballots Untrusted.
     */
    confirm(service: Service, code: string, ballots: Record<string, any>[]): Promise<import("./closed-box.js").Confirmation[]>;
    /** See `Client.findInLog`. @param {Service} service @param {string[]} codes In their printed form. */
    findInLog(service: Service, codes: string[]): Promise<string[] | undefined>;
    /** See `Client.dispute`. @param {Service} service @param {Prepared} ballot @param {string} reference */
    dispute(service: Service, ballot: Prepared, reference: string): Promise<Uint8Array<ArrayBuffer>>;
    #private;
}
export type Prepared = import("./ballot.js").Prepared;
export type Verdict = import("./client.js").Verdict;
export type Election = import("./election.js").Election;
export type Service = import("./service.js").Service;

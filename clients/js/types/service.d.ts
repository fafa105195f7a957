/** Ignore a file that does not exist or is not public. @param {unknown} error */
export function absent(error: unknown): undefined;
/**
 * Retry a task a few times while its failure may be temporary.
 *
 * @template T
 * @param {() => Promise<T>} act
 * @param {(error: unknown) => boolean} passes
 * @param {AbortSignal} [signal]
 * @returns {Promise<T>}
 */
export function patiently<T>(act: () => Promise<T>, passes: (error: unknown) => boolean, signal?: AbortSignal): Promise<T>;
export const ATTEMPTS: 4;
export class Service {
    /**
     * @param {string} api URL of the web API, including `/v1`.
     * @param {typeof fetch} request
     * @param {number} [timeout]
     * @param {import("./settings.js").ClientOptions["headers"]} [headers]
     */
    constructor(api: string, request: typeof fetch, timeout?: number, headers?: import("./settings.js").ClientOptions["headers"]);
    /** @type {AbortSignal | undefined} */
    signal: AbortSignal | undefined;
    /** Return a view of this service whose requests a signal can cancel. @param {AbortSignal} [signal] */
    until(signal?: AbortSignal): Service;
    /** Return the bytes of a file. @param {string} path */
    file(path: string): Promise<Uint8Array<ArrayBuffer>>;
    /** Return a file of the log. A 404 proves nothing: the log may have grown, or a replica may lag. @param {string} path */
    ofLog: (path: string) => Promise<Uint8Array<ArrayBuffer>>;
    /**
     * Request a JSON object.
     *
     * @param {string} path
     * @param {Uint8Array | object} [body] Sent as JSON.
     * @param {string} [voter] The expected voter. The request is refused if somebody else is signed in (WEB-9).
     * @param {string} [holder] Who is signed in instead, and holds that voter's proxy (PRX-3).
     * @param {string} [mark] The voter's signature (ELG-8).
     * @returns {Promise<Record<string, any>>}
     */
    json(path: string, body?: Uint8Array | object, voter?: string, holder?: string, mark?: string): Promise<Record<string, any>>;
    #private;
}
export function pause(attempt: number, signal?: AbortSignal): Promise<any>;

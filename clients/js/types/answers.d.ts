/** Parse a response as a JSON object, or return undefined. @param {Uint8Array} bytes */
export function objectIn(bytes: Uint8Array): any;
/**
 * Return whether a response is something else altogether, rather than a valid or damaged version of what was requested.
 *
 * @param {string} path
 * @param {Uint8Array} bytes
 */
export function isForeign(path: string, bytes: Uint8Array): boolean;
/** Return the error for a failed request. @param {{ status: number, bytes: Uint8Array }} answer */
export function refusal({ status, bytes }: {
    status: number;
    bytes: Uint8Array;
}): ServiceError;
export function notUnderstood(status: number): CouldNotCheck;
import { ServiceError } from "./errors.js";
import { CouldNotCheck } from "./errors.js";

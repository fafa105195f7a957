/**
 * Read bytes as UTF-8.
 *
 * @param {Uint8Array} bytes
 * @throws {Refused} ENC-5
 */
export function readText(bytes: Uint8Array): string;
/** @param {Uint8Array[]} parts */
export function concat(...parts: Uint8Array[]): Uint8Array<ArrayBuffer>;
/**
 * Read hexadecimal digits, ignoring white space.
 *
 * @param {string} text
 * @throws {Refused} ENC-5
 */
export function readHex(text: string): Uint8Array<ArrayBuffer>;
/**
 * Read canonical base64 with padding; undefined if it is invalid.
 *
 * @param {string} text
 */
export function readBase64(text: string): Uint8Array<ArrayBuffer> | undefined;
/**
 * Read canonical base64url without padding.
 *
 * @param {string} text
 * @throws {Refused} ENC-3
 */
export function readBase64url(text: string): Uint8Array<ArrayBuffer>;
export function utf8(text: string): Uint8Array<ArrayBuffer>;
export function equal(one: Uint8Array, other: Uint8Array): boolean;
export function hex(bytes: Uint8Array): string;
export function base64(bytes: Uint8Array): string;
export function base64url(bytes: Uint8Array): string;
export function u32be(value: number): Uint8Array<ArrayBuffer>;
export function u64be(value: number): Uint8Array<ArrayBuffer>;
export function readNumber(bytes: Uint8Array): bigint;
export function writeNumber(value: bigint, width: number): Uint8Array<ArrayBuffer>;

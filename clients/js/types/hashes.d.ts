/**
 * Derive a unit modulo n that nobody chose.
 *
 * Spec: FS-3
 *
 * @param {bigint} n A whole number of bytes long.
 * @param {Uint8Array} label
 * @param {number} index
 */
export function hashToUnit(n: bigint, label: Uint8Array, index: number): Promise<bigint>;
export function sha256(bytes: Uint8Array): Promise<Uint8Array<ArrayBuffer>>;
export function framedDigest(domain: string, items: Uint8Array[]): Promise<Uint8Array<ArrayBuffer>>;
export function leafHash(entry: Uint8Array): Promise<Uint8Array<ArrayBuffer>>;
export function nodeHash(left: Uint8Array, right: Uint8Array): Promise<Uint8Array<ArrayBuffer>>;

/**
 * Return whether a public key is written canonically and not of small order: under such a key anybody can sign.
 *
 * Spec: ENC-4
 *
 * @param {Uint8Array} key 32 bytes.
 */
export function isUsableKey(key: Uint8Array): boolean;
/**
 * Return whether a signature verifies.
 *
 * Spec: ENC-4
 *
 * @param {Uint8Array} key Usable.
 * @param {Uint8Array} message
 * @param {Uint8Array} signature
 */
export function verifySignature(key: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean>;
/**
 * Verify a signature with @noble/ed25519. This is slower, but works in every browser and is authoritative.
 *
 * @param {Uint8Array} key
 * @param {Uint8Array} message
 * @param {Uint8Array} signature
 */
export function verifyByPoints(key: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean>;

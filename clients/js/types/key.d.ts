/**
 * Check that n has exactly two prime factors, both 3 modulo 4, and gcd(n, φ(n)) = 1.
 *
 * Spec: MOD-2 to MOD-8
 *
 * @param {PublicKey} key
 * @param {{ roots: string[], square_roots: string[] }} certificate
 */
export function verifyModulus({ n, bits }: PublicKey, certificate: {
    roots: string[];
    square_roots: string[];
}): Promise<void>;
/**
 * Return whether B, the bound on key shares, fits the ceremony and the groups (KEY-7).
 *
 * @param {import("./kinds.js").Keys} keys
 * @param {number} bits Of n.
 */
export function hasValidShareBits({ ceremony, groups, share_bits }: import("./kinds.js").Keys, bits: number): boolean;
/** Bits of a challenge (PAR-2). */
export const CHALLENGE_BITS: 256;
/** A public key: n, and H which everybody derives from it. */
export class PublicKey {
    /**
     * Read a modulus, and derive the rest.
     *
     * Spec: KEY-1, MOD-1
     *
     * @param {string} parameters Name of a set.
     * @param {string} modulus As in `keys.json`.
     */
    static read(parameters: string, modulus: string): Promise<PublicKey>;
    /**
     * @param {bigint} n
     * @param {bigint} h
     * @param {bigint} base H = h^n modulo n².
     * @param {number} bits Of n.
     */
    constructor(n: bigint, h: bigint, base: bigint, bits: number);
    n: bigint;
    square: bigint;
    h: bigint;
    base: bigint;
    bits: number;
    exponentBits: number;
    responseBits: number;
    /** @type {FixedBase | undefined} */
    table: FixedBase | undefined;
    /** Return the table for powers of H, making it unless there is one large enough. @param {number} [powers] How many are to come. */
    prepare(powers?: number): FixedBase;
    /** Return the number of bytes of a ciphertext. */
    get ciphertextBytes(): number;
    /** Return g^m modulo n², for any whole number m. @param {bigint} m */
    messagePower(m: bigint): bigint;
    /** Return whether a number is in its range and invertible modulo n². @param {bigint} x */
    isUnit(x: bigint): boolean;
}
export function ciphertextOf(key: PublicKey, value: bigint): Uint8Array<ArrayBuffer>;
/** The bits beyond |n| in a key share that was dealt over the integers. */
export const INTEGER_SHARE_EXTRA_BITS: 320;
import { FixedBase } from "./arithmetic.js";

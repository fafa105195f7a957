/**
 * Prove that a ciphertext holds option `choice`.
 *
 * Spec: SEL-P1 to SEL-P4
 *
 * @param {Statement} statement Its ciphertext is g^(M^choice)·H^alpha.
 * @param {number} choice
 * @param {bigint} alpha
 * @param {object} [means]
 * @param {Draw} [means.draw]
 * @param {(done: number, of: number) => void} [means.progress]
 * @returns {Promise<Proof>}
 */
export function proveSelection(statement: Statement, choice: number, alpha: bigint, { draw, progress }?: {
    draw?: Draw | undefined;
    progress?: ((done: number, of: number) => void) | undefined;
}): Promise<Proof>;
/**
 * Check a proof by its equations, one by one.
 *
 * Spec: SEL-1 to SEL-4
 *
 * @param {Statement} statement
 * @param {Proof} proof
 * @throws {import("./errors.js").Refused}
 */
export function verifySelection(statement: Statement, { a, e, z }: Proof): Promise<void>;
export function messageOf({ digitBits }: {
    digitBits: number;
}, i: number): bigint;
/**
 * What is proved: where the ballot belongs, and its ciphertext.
 */
export type Statement = {
    key: import("./key.js").PublicKey;
    /**
     * Election id.
     */
    election: Uint8Array;
    contest: string;
    unit: string;
    weight: number;
    /**
     * Including the blank option.
     */
    options: number;
    /**
     * Bits of a counter (PAR-4).
     */
    digitBits: number;
    ciphertext: bigint;
};
export type Proof = {
    a: bigint[];
    e: bigint[];
    z: bigint[];
};
/**
 * Draws a uniform number; test vectors supply their own.
 */
export type Draw = (bits: number) => bigint;

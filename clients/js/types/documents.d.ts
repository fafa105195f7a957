/**
 * Read a published object.
 *
 * @template T
 * @param {Uint8Array} bytes Untrusted.
 * @param {Kind<T>} kind
 * @returns {T}
 * @throws {Refused} ENC-1, ENC-5, ENC-6. It has `isOfLaterRelease` if a later release may know the object.
 */
export function readDocument<T>(bytes: Uint8Array, kind: Kind<T>): T;
export function canonicalBytes(value: unknown): Uint8Array<ArrayBuffer>;
/**
 * A kind of published object.
 *
 * @template T
 */
export class Kind<T> {
    /**
     * @param {string} type
     * @param {Record<string, Shape> | undefined} fields Of version 1, if there is one, without `type` and `version`.
     * @param {number} limit In bytes.
     * @param {Record<number, Record<string, Shape>>} [later] The fields of each later version.
     * @param {Record<number, Record<string, Shape>>} [optional] The fields that a version may also have.
     */
    constructor(type: string, fields: Record<string, Shape> | undefined, limit?: number, later?: Record<number, Record<string, Shape>>, optional?: Record<number, Record<string, Shape>>);
    type: string;
    limit: number;
    shape: Shape;
    newest: number;
    /** Whether an object of a known version is well-formed but for one word, in a field to which releases add words. @type {Shape} */
    hasNewWord: Shape;
    /** Return whether an object that is not of this shape may be right for a later release. @param {any} value */
    isOfLaterRelease(value: any): boolean;
}
export function object(fields: Record<string, Shape>, optional?: Record<string, Shape>): Shape;
export function list(shape: Shape, least: number, most: number): Shape;
export function integer(least: number, most: number): Shape;
export function matching(pattern: RegExp): Shape;
export function oneOf(...words: string[]): Shape;
export function either(...shapes: Shape[]): Shape;
export function bytes(length?: number): Shape;
/** @type {Shape} */
export const flag: Shape;
export const empty: Shape;
export const count: Shape;
export const positive: Shape;
export const time: Shape;
export const digest: Shape;
export const identifier: Shape;
/** Text without characters that can make two texts look alike (ENC-4). */
export const words: Shape;
/** A title or a candidate's name, which may hold joiners. They count towards its length (ENC-4). @type {Shape} */
export const title: Shape;
/**
 * Whether a JSON value is of a kind.
 */
export type Shape = (value: unknown) => boolean;

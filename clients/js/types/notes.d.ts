/**
 * A key that signs notes.
 *
 * @typedef {object} NoteKey
 * @property {string} text As it is published.
 * @property {string} name
 * @property {Uint8Array} id 4 bytes.
 * @property {Uint8Array} publicKey 32 bytes.
 */
/**
 * Read the published text of a key.
 *
 * Spec: BRD-5
 *
 * @param {string} text
 * @returns {Promise<NoteKey>}
 */
export function readNoteKey(text: string): Promise<NoteKey>;
/**
 * Read a signed note; return the text that was signed.
 *
 * Spec: BRD-4, BRD-6
 *
 * @param {Uint8Array} note
 * @param {NoteKey[]} keys The trusted keys.
 */
export function openNote(note: Uint8Array, keys: NoteKey[]): Promise<string>;
/** @typedef {{ size: number, root: Uint8Array }} Checkpoint Number of entries of the log, and the root over them. */
/**
 * Read a signed checkpoint.
 *
 * Spec: BRD-7
 *
 * @param {Uint8Array} note
 * @param {NoteKey} key The log's.
 * @returns {Promise<Checkpoint>}
 */
export function readCheckpoint(note: Uint8Array, key: NoteKey): Promise<Checkpoint>;
/**
 * A key that signs notes.
 */
export type NoteKey = {
    /**
     * As it is published.
     */
    text: string;
    name: string;
    /**
     * 4 bytes.
     */
    id: Uint8Array;
    /**
     * 32 bytes.
     */
    publicKey: Uint8Array;
};
/**
 * Number of entries of the log, and the root over them.
 */
export type Checkpoint = {
    size: number;
    root: Uint8Array;
};

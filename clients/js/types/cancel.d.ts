/**
 * @typedef {object} CallOptions
 * @property {AbortSignal} [signal] Cancels the call, which rejects with the signal's reason. A ballot that is already on its way
 *   may still be counted: ask for its `receipt`.
 */
/** @param {AbortSignal} [signal] */
export function throwIfAborted(signal?: AbortSignal): void;
/**
 * Run a task, but reject as soon as the signal is aborted.
 *
 * @template T
 * @param {AbortSignal | undefined} signal
 * @param {() => Promise<T>} task
 * @param {() => void} [stop] Stops the task.
 * @returns {Promise<T>}
 */
export function cancellable<T>(signal: AbortSignal | undefined, task: () => Promise<T>, stop?: () => void): Promise<T>;
export type CallOptions = {
    /**
     * Cancels the call, which rejects with the signal's reason. A ballot that is already on its way
     * may still be counted: ask for its `receipt`.
     */
    signal?: AbortSignal | undefined;
};

/**
 * Return `kept` if it is an order of these ids, and otherwise a new order, by a Fisher-Yates shuffle.
 *
 * @param {readonly string[]} ids
 * @param {unknown} [kept] Unchecked. Whatever it holds besides `ids` is passed over.
 * @returns {string[]}
 */
export function randomOrder(ids: readonly string[], kept?: unknown): string[];
/**
 * Return a question's options in the order in which to show them to one voter.
 *
 * With `manifest.shuffled_names`, people come in a new random order at each call, and then "None of the above".
 * Anything else keeps the sealed order.
 *
 * Spec: MAN-23
 *
 * @param {import("./kinds.js").Manifest} manifest
 * @param {import("./kinds.js").Question} question It is not changed.
 * @param {readonly string[] | null} [kept] The ids of an earlier result, to show this voter the same order again.
 * @returns {import("./kinds.js").BallotList[]}
 */
export function optionsToShow(manifest: import("./kinds.js").Manifest, { options, result, drawing }: import("./kinds.js").Question, kept?: readonly string[] | null): import("./kinds.js").BallotList[];

// SPDX-License-Identifier: Apache-2.0
// The order that a seats record says was drawn for one question, and whether a tie called for it (SEA-6, SEA-8, SEA-12).

import { isSame } from "../kinds.js";

export class Lots {
  /** The options between which the rules call for a drawing. @type {string[]} */
  tied = [];

  /** @param {string[]} drawn Untrusted. */
  constructor(drawn) {
    this.drawn = drawn;
  }

  /** Return tied options in the order drawn, which means nothing unless `fitTheTie`. @param {string[]} ids */
  order(ids) {
    // A question needs one drawing at most: its later ties are between those that the first has left.
    if (this.tied.length === 0) this.tied = ids;
    return [...ids].sort((a, b) => this.drawn.indexOf(a) - this.drawn.indexOf(b));
  }

  /** Whether exactly the tied options were drawn; none, without a tie. */
  get fitTheTie() {
    return isSame([...this.drawn].sort(), [...this.tied].sort());
  }
}

// SPDX-License-Identifier: GPL-3.0-or-later
// Puts the names of a ballot's form in a random order (MAN-23). The rows themselves move, so keyboards and screen readers follow.

import { randomOrder } from "../client/order.js";
import { all } from "./choice-text.js";

/**
 * Shuffle a form that is still hidden, and that `choiceIn` has not read yet.
 *
 * @param {Record<string, unknown>} [kept] An earlier result, to show the same order again.
 * @returns {Record<string, string[]>} The ids of the people in the order shown, by question.
 */
export function shuffleNames(form, kept) {
  const orders = {};
  for (const fieldset of all("[data-shuffled]", form)) {
    const { id, shuffled } = fieldset.dataset;
    const order = (orders[id] = randomOrder(shuffled.split(" "), kept?.[id]));
    const rows = all("[data-option]", fieldset);
    const people = order.map((option) => rows.find((row) => row.dataset.option === option));
    rows[0].parentElement.prepend(...people); // which leaves "None of the above" and the blank vote last
    form.reset(); // a browser that restores fields despite autocomplete="off" does so by position
  }
  return orders;
}

/** The order that one voter sees on one ballot, for this tab. It is stored before any choice is made, so it tells none. */
export class KeptOrder {
  /** @param {Storage} [storage] @param {string} place The site makes it of the voter and the contest; it names neither. */
  constructor(storage, place) {
    this.storage = storage;
    this.name = `evote:order:${place}`;
  }

  read() {
    try {
      return JSON.parse(this.storage.getItem(this.name));
    } catch {
      return undefined; // this browser keeps nothing
    }
  }

  /** @param {Record<string, string[]>} orders From `shuffleNames`. */
  keep(orders) {
    try {
      if (Object.keys(orders).length) this.storage.setItem(this.name, JSON.stringify(orders));
    } catch {
      // the order lasts as long as the page
    }
  }

  forget() {
    this.storage?.removeItem(this.name);
  }
}

// SPDX-License-Identifier: Apache-2.0
// Seats that are reserved for a category of staff (SEA-23).

import { compare, divided } from "./fractions.js";

/** @typedef {import("./lists.js").Name} Name */
/** @typedef {import("./lists.js").CountedList} CountedList */

/**
 * Return who is elected once each category has its seats.
 *
 * @param {import("./allocation.js").SeatsRule} rule
 * @param {CountedList[]} lists
 * @param {Name[]} provisional Who would be elected without this rule.
 */
export function fillReservedSeats({ seats, reserved = [], reserved_to: preference }, lists, provisional) {
  const elected = new Set(provisional);
  const heldBy = (/** @type {string} */ category) => [...elected].filter((name) => name.category === category).length;
  const electedOf = (/** @type {CountedList} */ list) => list.names.filter((name) => elected.has(name));
  const averageOf = (/** @type {CountedList} */ list) => divided(list.votes, electedOf(list).length);
  let setAside = 0;
  for (const { category, seats: due } of reserved) {
    for (let lacking = due - heldBy(category); lacking > 0; lacking--) {
      const withoutSurplus = reserved.filter((one) => heldBy(one.category) <= one.seats).map((one) => one.category);
      const givingWay = lists.flatMap((list) => {
        const name = electedOf(list).reverse().find((one) => !withoutSurplus.includes(one.category ?? "")); // prettier-ignore
        return name ? [{ list, name }] : [];
      });
      givingWay.sort((a, b) => compare(averageOf(a.list), averageOf(b.list)) || compare(a.list.votes, b.list.votes) || b.name.age_rank - a.name.age_rank);
      const offers = lists.flatMap((list) => {
        const name = list.names.find((one) => one.category === category && !elected.has(one) && one.votes > 0);
        return name ? [{ name, replaces: givingWay.find((one) => one.list === list)?.name }] : [];
      });
      offers.sort((a, b) => (preference === "oldest-candidate" ? 0 : b.name.votes - a.name.votes) || a.name.age_rank - b.name.age_rank);
      const chosen = offers.find(({ replaces }) => replaces) ?? offers.at(0);
      if (chosen) elected.add(chosen.name);
      else setAside++;
      if (chosen?.replaces) elected.delete(chosen.replaces);
      else if (elected.size + setAside > seats) elected.delete(givingWay[0].name);
    }
  }
  return elected;
}

// SPDX-License-Identifier: GPL-3.0-or-later
// Builds the elements that tell an answer in words. Names are always inserted as text.

export const find = (selector, within) => within.querySelector(selector);
export const all = (selector, within) => [...within.querySelectorAll(selector)];
export const copy = (node) => node.cloneNode(true);

export function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

/** Return one of the page's sentences, with names in its gaps. */
export function sentence(name, gaps = {}) {
  const { content, dataset } = find("#sentences", document);
  const made = copy(find(`[data-for=${name}]`, content));
  for (const gap of all("[data-gap]", made)) {
    const names = gaps[gap.dataset.gap];
    const before = (place) => (place === 0 ? "" : place < names.length - 1 ? ", " : ` ${dataset.and} `);
    gap.replaceWith(...names.flatMap((one, place) => [before(place), element("b", one)]));
  }
  return made;
}

// SPDX-License-Identifier: GPL-3.0-or-later
// Shows a ranking in the voter's order, and lets them move an option with buttons or by dragging.

import { all, element, find } from "./choice-text.js";

/** In pixels: how far a press moves before it is a drag, and how near the window's edge a drag scrolls, by how much a frame. */
const [DRAG_THRESHOLD, SCROLL_MARGIN, SCROLL_STEP] = [6, 60, 8];

export class OrderEditor {
  /**
   * @param {string[]} ids Of the options, as the form shows them. An option's number is its index here.
   * @param {(option: number, rank: number) => void} move See `Ranking.move`.
   */
  constructor(panel, ids, move) {
    Object.assign(this, { panel, move, list: find("dl", panel) });
    const items = [...document.importNode(find("template", panel).content, true).children];
    this.items = ids.map((id) => items.find((item) => item.dataset.item === id));
    for (const [option, item] of this.items.entries()) {
      for (const button of all("button", item)) button.addEventListener("click", () => this.#step(option, button));
      item.addEventListener("pointerdown", (event) => {
        const grabbed = event.target.closest(event.pointerType === "mouse" ? ".grip, .name" : ".grip"); // a finger on a name scrolls
        if (grabbed && event.isPrimary && event.button === 0) this.#drag(option, event);
      });
    }
  }

  /** @param {[Element, number[]][]} groups See `Ranking.groups`. */
  draw(groups) {
    this.tiers = groups.slice(0, -1).map(([, options]) => options);
    const group = ([heading, options]) => element("div", element("dt", heading.textContent), ...options.map((one) => this.items[one]));
    this.list.replaceChildren(...groups.filter(([, options]) => options.length).map(group));
    this.list.children[this.tiers.length]?.classList.add("unranked");
    this.panel.classList.toggle("empty", !this.tiers.length);
    for (const [option, item] of this.items.entries())
      for (const button of all("button", item)) button.setAttribute("aria-disabled", !this.#rankAfter(option, button));
  }

  /** Return where a button takes an option: out of its tie, or else past the next rank. Nothing at either end. */
  #rankAfter(option, button) {
    const direction = Number(button.value);
    const rank = this.tiers.findIndex((tier) => tier.includes(option)) + 1;
    if (this.tiers[rank - 1]?.length > 1) return rank + direction / 2;
    if (this.tiers[rank - 1 + direction]) return rank + 1.5 * direction;
  }

  #step(option, button) {
    const rank = this.#rankAfter(option, button);
    if (!rank) return;
    const before = button.getBoundingClientRect().top;
    this.move(option, rank);
    button.focus({ preventScroll: true }); // redrawing took the focus away
    scrollBy(0, button.getBoundingClientRect().top - before); // so that another tap moves the same option
  }

  /** Return the group under a pointer, the side of it, and the rank that a drop gives. Nothing beside the panel. */
  #targetAt({ clientX, clientY }) {
    const { left, right } = this.panel.getBoundingClientRect();
    if (clientX < left || clientX > right) return undefined;
    const groups = [...this.list.children];
    const group = groups.find((one) => clientY < one.getBoundingClientRect().bottom) ?? groups.at(-1);
    const rank = groups.indexOf(group) + 1;
    const heading = group.firstChild.getBoundingClientRect();
    if (clientY < heading.bottom) return { group, side: "before", rank: rank - 0.5 };
    if (rank > this.tiers.length) return { group, side: "on", rank: 0 };
    const below = clientY > group.getBoundingClientRect().bottom - heading.height / 2;
    return below ? { group, side: "after", rank: rank + 0.5 } : { group, side: "on", rank };
  }

  #drag(option, start) {
    const item = this.items[option];
    const origin = start.clientY + scrollY;
    const listeners = new AbortController();
    let pointer, target, frame;
    const follow = () => {
      target?.group.removeAttribute("data-drop");
      target = this.#targetAt(pointer);
      target?.group.setAttribute("data-drop", target.side);
      item.style.transform = `translateY(${pointer.clientY + scrollY - origin}px)`;
    };
    const scroll = () => {
      const { top, bottom } = this.list.getBoundingClientRect();
      if (pointer.clientY < SCROLL_MARGIN && top < SCROLL_MARGIN) scrollBy(0, -SCROLL_STEP);
      if (Math.min(pointer.clientY, bottom) > innerHeight - SCROLL_MARGIN) scrollBy(0, SCROLL_STEP);
      follow();
      frame = requestAnimationFrame(scroll);
    };
    const end = () => {
      listeners.abort();
      cancelAnimationFrame(frame);
      target?.group.removeAttribute("data-drop");
      item.classList.remove("dragged");
      item.style.transform = "";
    };
    const on = (type, handle) => addEventListener(type, (event) => event.isPrimary === false || handle(event), { signal: listeners.signal });
    on("pointermove", (event) => {
      if (!pointer && Math.abs(event.clientY - start.clientY) < DRAG_THRESHOLD) return;
      pointer = event;
      item.classList.add("dragged");
      follow();
      frame ??= requestAnimationFrame(scroll);
    });
    on("pointerup", () => {
      end();
      if (!target) return;
      this.move(option, target.rank);
      find("summary", this.panel).focus({ preventScroll: true });
    });
    on("pointercancel", end);
    on("keydown", ({ key }) => key === "Escape" && end());
  }
}

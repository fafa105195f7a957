// SPDX-License-Identifier: GPL-3.0-or-later
// Rankings and judgments on the ballot's form (RNK-2). The fields hold the answer, and stay where they are first shown.

import { OrderEditor } from "./choice-order.js";
import { all, copy, element, find, sentence } from "./choice-text.js";

/** What both kinds share. A subclass reads and writes `numbers`: each option's rank or grade from 1, or 0 for none. */
class Preferences {
  /** What a tick on the blank vote has erased, in case that was a slip. */
  #beforeBlank;

  constructor(fieldset) {
    this.fieldset = fieldset;
    this.id = fieldset.dataset.id;
    this.rows = all("[data-option]", fieldset);
    this.names = this.rows.map((row) => find("strong", row).textContent);
    this.blank = find("[value=blank]", fieldset);
    this.error = document.getElementById(`error-${this.id}`);
    this.count = document.getElementById(`count-${this.id}`);
    fieldset.addEventListener("change", ({ target }) => {
      const before = target.getBoundingClientRect().top;
      if (target === this.blank) this.#toggleBlank();
      else this.changed(this.rows.indexOf(target.closest("[data-option]")), target);
      scrollBy(0, target.getBoundingClientRect().top - before); // what is under the finger stays there
    });
    find(".clear", fieldset).addEventListener("click", () => {
      this.blank.checked = false;
      this.#clear();
    });
  }

  get complete() {
    return this.blank.checked || this.numbers.some(Boolean);
  }

  check() {
    this.fieldset.classList.toggle("wrong", !this.complete);
    return (this.error.hidden = this.complete);
  }

  update(numbers) {
    this.numbers = numbers;
    if (numbers.some(Boolean)) this.blank.checked = false;
    if (this.complete) this.check();
    this.count.replaceChildren(copy(find(".counts", this.fieldset).content.children[numbers.filter(Boolean).length]));
  }

  /** Tell a screen reader what has changed. */
  announce(...sentences) {
    find(".announced", this.fieldset).textContent = sentences.map((one) => one.textContent).join(" ");
  }

  /** Return the indexes of the options that have a number. */
  having(number) {
    return this.numbers.flatMap((one, option) => (one === number ? [option] : []));
  }

  /** Return `valueOf(number)` by option id, for the options that have a number. */
  byId(valueOf) {
    return Object.fromEntries(this.numbers.flatMap((one, option) => (one ? [[this.rows[option].dataset.option, valueOf(one)]] : [])));
  }

  /** Return a description list of `[heading, options]` pairs, without the empty ones. */
  listed(groups) {
    const name = (option) => element("dd", copy(find(".option-name", this.rows[option])));
    const group = ([heading, options]) => element("div", element("dt", ...copy(heading).childNodes), ...options.map(name));
    return element("dl", ...groups.filter(([, options]) => options.length).map(group));
  }

  #clear() {
    this.update(this.rows.map(() => 0));
    this.announce(...(this.blank.checked ? [sentence("blank")] : []), this.count);
  }

  #toggleBlank() {
    if (this.blank.checked) {
      this.#beforeBlank = this.numbers;
      return this.#clear();
    }
    this.update(this.#beforeBlank ?? this.numbers);
    this.announce(this.count);
  }
}

export class Ranking extends Preferences {
  constructor(fieldset) {
    super(fieldset);
    const ids = this.rows.map((row) => row.dataset.option);
    this.editor = new OrderEditor(find(".your-order", fieldset), ids, (option, rank) => this.move(option, rank));
    this.update(this.numbers);
  }

  get numbers() {
    return this.rows.map((row) => find("select", row).selectedIndex);
  }

  set numbers(numbers) {
    for (const [option, row] of this.rows.entries()) {
      find("select", row).selectedIndex = numbers[option];
      find("input", row).checked = numbers[option] > 0;
    }
    this.editor.draw(this.groups);
    const warning = find(".all-equal", this.fieldset);
    warning.replaceChildren(...(this.allEqual ? [sentence("all-equal")] : this.gapWarning));
  }

  /** The first number that the voter has skipped, if any. After two equal firsts, a third skips none. */
  get gap() {
    const given = this.numbers.filter(Boolean);
    const before = Array.from({ length: Math.max(0, ...given) }, (_, at) => at + 1);
    return before.find((rank) => !given.includes(rank) && given.filter((one) => one < rank).length < rank);
  }

  /** Whoever gives one option the last number, and the others none, has put it first. */
  get gapWarning() {
    return this.gap && this.having(0).length ? [sentence("gap")] : [];
  }

  get allEqual() {
    return this.numbers.every((one, _, [first]) => one > 0 && one === first);
  }

  /** `[heading, options]` for each rank, best first, and then for the unranked options, even if there are none. */
  get groups() {
    const tiers = ranksIn(this.numbers).map((rank) => this.having(rank));
    const ranked = tiers.map((tier, above) => [sentence(tier.length > 1 ? "equal-rank" : "rank", { rank: [above + 1] }), tier]);
    return [...ranked, [sentence("unranked"), this.having(0)]];
  }

  changed(option, field) {
    const toggled = field.type === "checkbox" && field.checked !== this.numbers[option] > 0;
    const { gap, numbers } = this;
    if (toggled && !gap) return this.move(option, field.checked ? Infinity : 0);
    if (toggled) numbers[option] = field.checked ? gap : 0;
    this.update(numbers); // gaps stay: the voter may be about to fill them
    this.#announceRank(option);
  }

  /** Give an option a rank, and renumber all. Rank 1.5 lies between the first two, and 0 is none. */
  move(option, rank) {
    const ranks = withoutGaps(this.numbers);
    ranks[option] = rank;
    this.update(withoutGaps(ranks));
    this.#announceRank(option);
  }

  value() {
    const ranks = ranksIn(this.numbers);
    return this.blank.checked || this.allEqual ? "blank" : { ranks: this.byId((rank) => ranks.indexOf(rank) + 1) };
  }

  inWords() {
    if (this.blank.checked) return [sentence("blank")];
    return this.allEqual ? [sentence("blank"), sentence("all-equal")] : [sentence("ranking"), this.listed(this.groups), ...this.gapWarning];
  }

  #announceRank(option) {
    if (this.allEqual) return this.announce(sentence("all-equal"));
    const rank = this.numbers[option];
    const others = this.having(rank).flatMap((one) => (one === option ? [] : [this.names[one]]));
    const said = !rank ? "now-unranked" : others.length ? "now-equal" : "now-ranked";
    this.announce(sentence(said, { chosen: [this.names[option]], rank: [rank], others }), ...this.gapWarning);
  }
}

export class Judgment extends Preferences {
  constructor(fieldset) {
    super(fieldset);
    this.labels = all("[data-grade]", this.rows[0]);
    this.update(this.numbers);
  }

  get numbers() {
    return this.rows.map((row) => Number(find(":checked", row)?.value ?? 0));
  }

  set numbers(numbers) {
    for (const [option, row] of this.rows.entries()) for (const box of all("input", row)) box.checked = Number(box.value) === numbers[option];
  }

  changed() {
    const before = this.count.textContent;
    this.update(this.numbers);
    if (this.count.textContent !== before) this.announce(this.count);
  }

  value() {
    return this.blank.checked ? "blank" : { grades: this.byId((number) => this.labels[number - 1].dataset.grade) };
  }

  inWords() {
    if (this.blank.checked) return [sentence("blank")];
    const graded = this.labels.map((label, better) => [label, this.having(better + 1)]);
    const ungraded = [sentence("ungraded", { chosen: [this.labels.at(-1).textContent] }), this.having(0)];
    return [sentence("judgment"), this.listed([...graded, ungraded])];
  }
}

/** Return the ranks in use, best first. */
const ranksIn = (numbers) => [...new Set(numbers)].filter(Boolean).sort((one, other) => one - other);
const withoutGaps = (numbers) => numbers.map((one) => ranksIn(numbers).indexOf(one) + 1);

// SPDX-License-Identifier: GPL-3.0-or-later
// The ballot's form: it allows only lawful answers, tells them in words, and gives them as the client takes them.

import { Judgment, Ranking } from "./choice-preferences.js";
import { all, copy, element, find, sentence } from "./choice-text.js";

/** Watch a form. `check()` says whether it is complete, and shows what is not; `recap()` and `value()` read it. */
export const choiceIn = (form) => (find(".question", form) ? new Answers(form) : new OneList(form));

const stateOf = (field) => (field.matches("select") ? "selectedIndex" : "checked");

/** Return a byte for each field of a form: as many whatever is chosen. */
export const statesOf = (fields) => fields.map((field) => Number(field[stateOf(field)]));

export function restoreFields(fields, bytes) {
  for (const [place, field] of fields.entries()) field[stateOf(field)] = bytes[place];
  for (const box of fields.filter((field) => field.checked)) box.dispatchEvent(new Event("change", { bubbles: true }));
}

class OneList {
  constructor(form) {
    this.form = form;
    form.addEventListener("change", () => this.check());
  }

  check() {
    return (find(".error", this.form).hidden = Boolean(this.value()));
  }

  recap() {
    return all("label > span, .candidates", find(":checked", this.form).closest(".option")).map(copy);
  }

  value() {
    return find(":checked", this.form)?.value;
  }
}

class Answers {
  constructor(form) {
    const kinds = { ranking: Ranking, judgment: Judgment };
    this.questions = all(".question", form).map((fieldset) => new (kinds[fieldset.dataset.rule] ?? Question)(fieldset));
  }

  check() {
    const [first] = this.questions.filter((one) => !one.check());
    if (first && this.questions.length > 1) {
      find("input", first.fieldset).focus({ preventScroll: true });
      first.fieldset.scrollIntoView();
    }
    return !first;
  }

  recap() {
    return this.questions.map((one) => {
      const title = all("legend h2", one.fieldset).map((heading) => element("h3", heading.textContent));
      return Object.assign(element("div", ...title, ...one.inWords()), { className: "answer" });
    });
  }

  value() {
    return Object.fromEntries(this.questions.map((one) => [one.id, one.value()]));
  }
}

class Question {
  constructor(fieldset) {
    const { id, least, most, says } = fieldset.dataset;
    Object.assign(this, { fieldset, id, says, least: Number(least), most: Number(most) });
    this.boxes = all(".option > label > input:not([value=blank])", fieldset);
    this.blank = find("[value=blank]", fieldset);
    this.error = document.getElementById(`error-${id}`);
    this.count = document.getElementById(`count-${id}`);
    fieldset.addEventListener("change", ({ target }) => this.changed(target));
    this.draw();
  }

  get marked() {
    return this.boxes.filter((box) => box.checked);
  }

  /** The boxes that strike out the names of the chosen list. */
  get names() {
    return this.marked.flatMap((box) => all(".strike input", box.closest(".option")));
  }

  get allStruck() {
    return this.names.length > 0 && this.names.every((box) => box.checked);
  }

  get complete() {
    return Boolean(this.blank?.checked) || this.marked.length >= this.least;
  }

  changed(box) {
    if (box === this.blank) for (const one of this.boxes) one.checked = false;
    else if (this.marked.length > this.most) box.checked = false;
    else if (this.blank) this.blank.checked = false;
    const before = box.getBoundingClientRect().top;
    this.draw();
    if (this.complete) this.check();
    scrollBy(0, box.getBoundingClientRect().top - before); // what is under the finger stays there
  }

  draw() {
    const ticks = this.marked.length;
    for (const box of this.boxes) {
      const option = box.closest(".option");
      const strike = find(".strike", option);
      if (this.count) box.setAttribute("aria-disabled", ticks === this.most && !box.checked);
      if (!strike) continue;
      strike.hidden = !box.checked;
      find("details", option).hidden = box.checked;
      if (!box.checked) for (const name of all(":checked", strike)) name.checked = false;
      const warning = find("[role=status]", strike);
      warning.textContent = box.checked && this.allStruck ? warning.dataset.text : "";
    }
    this.count?.replaceChildren(copy(find(".counts", this.fieldset).content.children[ticks]));
  }

  check() {
    this.fieldset.classList.toggle("wrong", !this.complete);
    return (this.error.hidden = this.complete);
  }

  value() {
    if (this.blank?.checked || this.allStruck) return "blank";
    const ids = this.marked.map((box) => box.value);
    if (this.count) return ids;
    const struck = this.names.filter((box) => box.checked).map((box) => Number(box.value));
    return struck.length ? { list: ids[0], struck } : ids[0];
  }

  inWords() {
    if (this.blank?.checked) return [sentence("blank")];
    if (!this.marked.length) return [sentence("nothing")];
    const options = this.marked.map((box) => box.closest(".option"));
    const chosen = [find("strong", options[0]).textContent];
    if (this.allStruck) return [sentence("blank"), sentence("all-struck", { chosen })];
    if (this.count) {
      const items = options.map((one) => element("li", copy(find("label > span", one))));
      return [sentence("several"), element("ul", ...items), element("p", copy(this.count.firstChild.firstChild))];
    }
    const struck = this.names.filter((box) => box.checked).map((box) => find(".name", box.parentElement).textContent);
    const details = all(":scope > label .small, .candidates", options[0]).map(copy);
    for (const [place, box] of this.names.entries()) {
      const item = details.at(-1).children[place];
      if (box.checked) item.replaceChildren(element("s", item.textContent), " ", ...sentence("struck").childNodes);
    }
    return [sentence(struck.length ? "list-without" : this.says, { chosen, struck }), ...details];
  }
}

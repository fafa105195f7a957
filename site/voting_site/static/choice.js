// SPDX-License-Identifier: GPL-3.0-or-later
// The ballot's form: it allows only lawful answers, tells them in words, and gives them as the client takes them.

const find = (selector, within) => within.querySelector(selector);
const all = (selector, within) => [...within.querySelectorAll(selector)];
const copy = (node) => node.cloneNode(true);
const element = (tag, ...children) => {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
};

/** Watch a form. `check()` says whether it is complete, and shows what is not; `recap()` and `value()` read it. */
export const choiceIn = (form) => (find(".question", form) ? new Answers(form) : new OneList(form));

/** Return 1 or 0 for each box of a form: as many whatever is chosen. */
export const ticksOf = (form) => all("input", form).map((box) => Number(box.checked));

export function restoreTicks(form, ticks) {
  for (const [place, box] of all("input", form).entries()) box.checked = Boolean(ticks[place]);
  for (const box of all("input:checked", form)) box.dispatchEvent(new Event("change", { bubbles: true }));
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
    this.questions = all(".question", form).map((fieldset) => new Question(fieldset));
  }

  check() {
    const [first] = this.questions.filter((one) => !one.check());
    if (first && this.questions.length > 1) {
      first.boxes[0].focus({ preventScroll: true });
      first.fieldset.scrollIntoView();
    }
    return !first;
  }

  recap() {
    return this.questions.map((one) => one.recap());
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

  recap() {
    const title = all("legend h2", this.fieldset).map((one) => element("h3", one.textContent));
    const section = element("div", ...title, ...this.inWords());
    section.className = "answer";
    return section;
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

/** Return one of the page's sentences, with names in its gaps. */
function sentence(name, gaps = {}) {
  const { content, dataset } = find("#sentences", document);
  const made = copy(find(`[data-for=${name}]`, content));
  for (const gap of all("[data-gap]", made)) {
    const names = gaps[gap.dataset.gap];
    const before = (place) => (place === 0 ? "" : place < names.length - 1 ? ", " : ` ${dataset.and} `);
    gap.replaceWith(...names.flatMap((one, place) => [before(place), element("b", one)]));
  }
  return made;
}

// SPDX-License-Identifier: GPL-3.0-or-later
// Comforts for the desk's pages, which also work without them.

const all = (selector) => [...document.querySelectorAll(selector)];
const one = (selector) => document.querySelector(selector);
const pause = (milliseconds) => new Promise((go) => setTimeout(go, milliseconds));

// Nothing secret outlives its page, and a page that comes back from the history is asked for again.
addEventListener("pagehide", () => {
  for (const field of all("[type=password], #password")) field.value = "";
  for (const shown of all("[data-secret], p#password")) shown.remove();
});
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());

// Reloading must not send the form again, which would replace the link or the codes that were just passed on.
if (one(":is(#link, #archive-codes)[data-secret]")) history.replaceState(null, "", location.href);

// After Back, a form that made a draft keeps its id, so that sending it again replaces that draft.
for (const field of all("[name=form_id]")) {
  field.value = history.state?.formId ?? field.value;
  history.replaceState({ formId: field.value }, "");
}

for (const button of all("[data-prints]")) {
  button.hidden = false;
  button.addEventListener("click", () => print());
}

// The field to correct, or the part that was just added.
for (const wrong of all("[aria-invalid]")) wrong.closest("details")?.toggleAttribute("open", true);
const focused = document.getElementById(document.body.dataset.focus);
if (focused) {
  focused.closest("details")?.toggleAttribute("open", true);
  (focused.querySelector("input:not([type=hidden])") ?? focused).focus({ preventScroll: true });
  focused.scrollIntoView({ block: "center" });
}

// A link to a folded form unfolds it.
addEventListener("click", ({ target }) => {
  const linked = document.getElementById(target.closest("a[href^='#']")?.hash.slice(1));
  linked?.closest(".changes > *")?.querySelector("details")?.toggleAttribute("open", true);
  linked?.closest("#more")?.toggleAttribute("open", true);
});

// Choosing a usual fraction clears the one that was typed instead.
for (const pair of all(".fraction")) pair.querySelector("select").addEventListener("change", () => (pair.querySelector("input").value = ""));

// When the count can start, as the closing time is typed.
one("#count")?.closest("form").addEventListener("input", () => {
  const [count, closes, grace] = [one("#count"), one("#closes_hour"), one("#grace").value.trim()];
  count.hidden = !closes.value || !/^\d\d?$/.test(grace) || Boolean(one("[name=paper]:checked").value);
  if (count.hidden) return;
  const [hours, minutes] = new Date(closes.valueAsNumber + grace * 60_000).toISOString().slice(11, 16).split(":");
  count.querySelector("output").textContent = document.documentElement.lang === "fr" ? `${Number(hours)}\u00a0h\u00a0${minutes}`.replace(/\s00$/, "") : `${hours}:${minutes}`;
});

// A file dropped near its field goes into it; elsewhere the browser would leave the page to show it.
for (const event of ["dragover", "drop"]) addEventListener(event, (dragged) => dragged.dataTransfer.types.includes("Files") && dragged.preventDefault());
for (const field of all(".drop")) {
  const [input, zone] = [field.querySelector("input"), field.closest(".entry") ?? field];
  zone.addEventListener("dragover", () => field.classList.add("over"));
  zone.addEventListener("dragleave", () => field.classList.remove("over"));
  zone.addEventListener("drop", ({ dataTransfer }) => {
    field.classList.remove("over");
    if (!dataTransfer.files.length) return;
    input.files = dataTransfer.files;
    input.dispatchEvent(new Event("change", { bubbles: true }));
  });
}
for (const input of all("input[data-at-once]")) input.addEventListener("change", () => input.files.length && input.form.requestSubmit());
for (const needless of all("[data-without-script]")) needless.remove();
for (const control of all(":is(a, button)[data-at-once]")) {
  history.replaceState(null, "", location.pathname);
  control.click();
}
for (const then of all("[data-then]")) {
  then.disabled = true;
  one("[data-first]").addEventListener("click", () => (then.disabled = false));
}

// The server refuses a very long form before any page can say why, and `maxlength` would cut a pasted list silently.
for (const box of all("[data-longest]")) {
  const { longest, tooLong } = box.dataset;
  box.addEventListener("input", ({ target }) => target.setCustomValidity(target.value.length > Number(longest) ? tooLong : ""));
  box.closest("form").addEventListener("submit", (event) => box.querySelector("textarea").reportValidity() || event.preventDefault());
}

// What was typed is not left unsaved without a question.
for (const form of all("[data-guarded]")) {
  form.addEventListener("input", () => (form.dataset.guarded = "changed"));
  form.addEventListener("submit", () => (form.dataset.guarded = ""));
  addEventListener("beforeunload", (event) => form.dataset.guarded && event.preventDefault());
}
// The tab keeps what was typed through Back, a visit to another step, or a session that ends during a count by hand.
// It does so until the desk has saved the form, which changes its revision.
for (const form of all("[data-kept-in-tab]")) {
  const fields = [...form.querySelectorAll("input:not([type=hidden], [type=file]), textarea, select")];
  const revision = form.dataset.keptInTab || (form.elements.revision ?? form.elements.form_id).value;
  const keyOf = ({ type, name, value }) => (type === "radio" ? `${name}=${value}` : name);
  const stateOf = ({ type }) => (type === "radio" || type === "checkbox" ? "checked" : "value");
  const keep = ({ type }) => {
    const values = Object.fromEntries(fields.map((field) => [keyOf(field), field[stateOf(field)]]));
    sessionStorage.setItem(location.pathname, JSON.stringify({ revision, values, isSent: type === "submit" }));
  };
  try {
    const kept = JSON.parse(sessionStorage.getItem(location.pathname));
    const isUnsentDraft = form.elements.form_id && kept && !kept.isSent; // such a form has a new id at each visit
    if ("posted" in form.dataset) keep({ type: "answer" }); // the desk may have filled it from a table
    else if (kept?.revision === revision || isUnsentDraft) for (const field of fields) field[stateOf(field)] = kept.values[keyOf(field)] ?? field[stateOf(field)];
    else sessionStorage.removeItem(location.pathname);
    if (one("[role=alert]")) keep({ type: "refusal" }); // what was refused counts as not sent
    for (const event of ["input", "submit"]) form.addEventListener(event, keep);
  } catch {
    // The browser allows no storage.
  }
}
// A block that was refilled is shown, with those before it. One that is opened gets the focus from its hidden summary.
for (const block of all("details.block").reverse()) {
  const isFilled = [...block.querySelectorAll("input, textarea")].some(({ value }) => value.trim());
  if (isFilled || block.nextElementSibling?.open) block.open = true;
  block.querySelector("summary").addEventListener("click", () => setTimeout(() => block.querySelector("input, textarea").focus()));
}
one("[name=discard]")?.addEventListener("click", () => sessionStorage.clear());
for (const field of all("[data-saved-as-typed]")) {
  let saving = Promise.resolve();
  field.addEventListener("input", () => {
    const typed = field.value;
    saving = saving.then(() => {
      const body = new FormData(field.form);
      body.set("unfinished", "");
      if (typed === field.value) return fetch(location.href, { method: "POST", body, redirect: "manual" }).catch(() => {});
    });
  });
}

/** Whoever watches work go on is there: see page-life.js. */
const isWatching = () => dispatchEvent(new Event("news"));

/** Show how far work has come, until the session asks its next question. */
async function follow(work) {
  for (;;) {
    const state = await fetch(work.dataset.from).then((answer) => answer.json());
    isWatching();
    if (!state.busy || state.lines !== Number(work.dataset.lines)) return;
    if (state.title && one("#working").textContent !== state.title) one("#working").textContent = state.title;
    if (state.total) one("progress").value = state.done / state.total;
    else one("progress").removeAttribute("value");
  }
}
if (one("#work")) follow(one("#work")).catch(() => pause(2000)).then(() => location.reload());

if (one(".in-doubt")) one(".table-preview").scrollLeft = one(".in-doubt").offsetLeft - 40;

/** Show the trial site's messages as they come. */
async function listen(list) {
  for (let before = list.innerHTML.trim(); ; await pause(1000)) {
    const answer = await fetch(list.dataset.from);
    if (!answer.ok) return;
    const now = (await answer.text()).trim();
    if (now !== before) list.innerHTML = before = now; // escaped by the desk
  }
}
if (one(".messages")) listen(one(".messages")).catch(() => {});

for (const button of navigator.clipboard ? all("[data-copies]") : []) {
  button.hidden = false;
  button.addEventListener("click", async () => {
    await navigator.clipboard.writeText(document.getElementById(button.dataset.copies).textContent);
    button.textContent = button.dataset.copied;
  });
}

/** Keep a hosted election's overview up to date, replacing only the parts that have changed. */
async function keepUpToDate(notice) {
  // Each rendering masks the form token anew, which is no change.
  const content = (part) => part.outerHTML.replaceAll(/name="csrfmiddlewaretoken" value="\w*"/g, "");
  const isBeingFilled = (part) => part.matches("[data-filled], :has([aria-invalid], [data-working])");
  const shown = new Map(all("[data-live]").map((part) => [part.id, content(part)]));
  let wasSentOpen = one("#more").open;
  let [revision, lastUsed, failures] = [notice.dataset.revision, Date.now(), 0];
  addEventListener("input", ({ target }) => target.closest("[data-live]")?.setAttribute("data-filled", ""));
  for (const event of ["pointerdown", "keydown", "visibilitychange"]) addEventListener(event, () => (lastUsed = Date.now()));

  async function update(response) {
    const now = await response.text();
    if (now === revision) return;
    const answer = await fetch(notice.querySelector("a").href, { redirect: "error" });
    if (!answer.ok) throw new Error(answer.statusText);
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    for (const part of page.querySelectorAll("[data-live]")) {
      const old = document.getElementById(part.id);
      if (content(part) === shown.get(part.id) || (isBeingFilled(old) && part.querySelector("form"))) continue;
      shown.set(part.id, content(part));
      old.replaceWith(part);
    }
    // The other actions are folded when the vote opens, and unfolded when it ends. In between, the organiser decides.
    const isSentOpen = page.getElementById("more").open;
    if (isSentOpen !== wasSentOpen || one("#more-summary").hidden) one("#more").open = isSentOpen || Boolean(one("#more :is([data-filled], [aria-invalid])"));
    [revision, wasSentOpen] = [now, isSentOpen];
  }

  // A form that a meeting waits for is sent without leaving the page. A refusal is asked for again, to be shown.
  addEventListener("submit", async (event) => {
    const form = event.target;
    if (!form.matches("[data-in-place]")) return;
    event.preventDefault();
    form.querySelector("button").disabled = true;
    try {
      const answer = await fetch(form.action, { method: "POST", body: new FormData(form), redirect: "manual" });
      if (answer.type !== "opaqueredirect" || !notice.hidden) return answer.status ? form.submit() : notice.querySelector("a").click();
      one("main > [role=alert]")?.remove();
      await update(await fetch(notice.dataset.revisionFrom, { redirect: "error" }));
      one("main").focus();
      scrollTo(0, 0);
    } catch {
      notice.querySelector("a").click();
    }
  });

  // Asking keeps the session alive, so a page that is hidden, or was left alone for an hour, stops asking.
  while (Date.now() - lastUsed < 3_600_000) {
    await pause(failures ? 5000 : 1500);
    if (document.hidden) continue;
    try {
      const response = await fetch(notice.dataset.revisionFrom, { redirect: "manual" });
      if (response.type === "opaqueredirect") break; // signed out
      if (!response.ok) throw new Error(response.statusText);
      await update(response);
      isWatching();
      failures = 0;
    } catch {
      failures += 1;
    }
    notice.hidden = failures < 2;
  }
  notice.hidden = false;
}
if (one("#not-live")) keepUpToDate(one("#not-live"));

// The preview behaves as the ballot does.
if (one("#choice")) {
  if (one("[data-shuffled]")) (await import("/static/site/choice-shuffle.js")).shuffleNames(one("#choice"));
  const choice = (await import("/static/site/choice.js")).choiceIn(one("#choice"));
  one("#choice").hidden = false; // names must not move once they are seen
  one("#choice").addEventListener("submit", (event) => {
    event.preventDefault();
    if (!choice.check()) return;
    one(".chosen").replaceChildren(...choice.recap());
    one(".chosen").hidden = false;
    one(".chosen").focus();
  });
}

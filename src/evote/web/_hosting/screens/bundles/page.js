// Made by esbuild 0.28.2 from the files that the comments below name. Do not edit it.
// Those of clients/js/src are under Apache-2.0, and the others under GPL-3.0-or-later, unless a licence follows here.

// src/evote/web/_hosting/screens/static/session.js
var ENDED = "ended ";
var MILLISECONDS_OF_WARNING = 6e4;
var MILLISECONDS_TO_READ = 3e4;
function sharedVoter(entries2, length2, storage2) {
  if (Date.now() - Number(storage2.getItem(entries2.active)) > length2) storage2.removeItem(entries2.who);
  return voterIn(storage2.getItem(entries2.who));
}
var voterIn = (entry) => !entry || entry.startsWith(ENDED) ? "" : entry;
var Session = class {
  #who;
  #length;
  #stays;
  #entries;
  #storage;
  #page;
  /** When the server last heard that somebody is here. */
  #told = Date.now();
  /** When there was last something to read or do on this page. */
  #seen = Date.now();
  /** Why the voter is gone. "replaced": somebody else has signed in. @type {"" | "idle" | "ended" | "replaced"} */
  #end = "";
  /** @type {"watching" | "staying" | "gone"} */
  #stage = "watching";
  /**
   * @param {object} session
   * @param {string} [session.who] Stands for the voter, and tells no name; "" for nobody. Without it, the page
   *   belongs to whoever the server names first.
   * @param {number} session.length In milliseconds.
   * @param {boolean} session.isRevisited Whether the page was reloaded, or comes from the history: no sign of life.
   * @param {boolean} [session.stays] The page never leaves; it only tells the others that somebody is here.
   * @param {{ who: string, active: string }} session.entries The names under which the tabs share the voter, and the
   *   time of the last activity.
   * @param {Pick<Storage, "getItem" | "setItem" | "removeItem">} storage
   * @param {Page} page
   */
  constructor({ who: who2, length: length2, isRevisited: isRevisited2, stays = false, entries: entries2 }, storage2, page) {
    this.#who = who2;
    this.#length = length2;
    this.#stays = stays;
    this.#entries = entries2;
    this.#storage = storage2;
    this.#page = page;
    const isNew = Boolean(who2) && this.#shared !== who2;
    if (isNew || !isRevisited2 && (who2 || !stays)) this.#touch();
    this.#share();
    if (isNew && !stays) page.ask(false);
  }
  /** Whether this page's voter is signed in, for all that it knows. */
  get hasVoter() {
    return Boolean(this.#who) && this.#stage === "watching";
  }
  /** Finish a sign-out that this page has overtaken. Call it once, when the page can submit its form. */
  start() {
    if (this.#who && this.#shared === ENDED + this.#who) this.#signOut(false);
    else this.look();
  }
  /** Somebody has done something, or has something new to read. */
  renew() {
    this.look();
    this.#seen = Date.now();
    if (this.#stage === "watching") this.#touch();
  }
  /** The server has said who is signed in. @param {string} who */
  answered(who2) {
    this.#who ??= who2;
    if (who2 === this.#who) {
      if (this.#stage === "watching") this.#share();
    } else {
      this.#end = who2 ? "replaced" : this.#end || "ended";
      if (this.#shared === this.#who) this.#storage.removeItem(this.#entries.who);
    }
    this.look();
  }
  /** Another tab has changed who is shared. The host may have emptied the storage, so nobody there is only a hint. */
  sharedChanged() {
    if (this.hasVoter && !this.#shared && !this.#stays) this.#page.ask(false);
    this.look();
  }
  /** The voter signs out on this page. The other tabs follow at once, however long the server takes. */
  signingOut() {
    this.#stage = "gone";
    this.#shareEnd();
  }
  /** Call this every second. */
  look() {
    if (this.#stage === "gone") return;
    const idle = Date.now() - Number(this.#storage.getItem(this.#entries.active) ?? this.#seen);
    if (idle < 0) this.#touch();
    if (this.hasVoter && idle < this.#length / 4 && Date.now() - this.#told > this.#length / 4) {
      this.#told = Date.now();
      this.#page.ask(true);
    }
    if (this.#stays) return;
    this.#end = this.#endOf(idle);
    const warning = Math.min(MILLISECONDS_OF_WARNING, this.#length / 2);
    this.#page.warn(!this.#end && idle >= this.#length - warning);
    if (!this.#end) return;
    if (this.#page.isHeld()) this.#stay();
    else this.#leave();
  }
  /** @param {number} idle */
  #endOf(idle) {
    const shared = this.#shared;
    if (this.#who !== void 0 && voterIn(shared) && shared !== this.#who) return "replaced";
    if (this.#end) return this.#end;
    if (this.#who && shared === ENDED + this.#who) return "ended";
    return idle > this.#length ? "idle" : "";
  }
  #stay() {
    if (this.#stage === "staying") return;
    this.#stage = "staying";
    if (this.#end === "idle" && this.#page.canSignOut()) {
      this.#shareEnd();
      this.#page.signOutInPlace();
    }
    this.#page.clear();
  }
  #leave() {
    const isIdle = this.#end === "idle" && this.#page.canSignOut();
    if (this.#stage === "watching" && isIdle) return this.#signOut(true);
    const timeToRead = { idle: this.#length, ended: MILLISECONDS_TO_READ, replaced: -1, "": -1 }[this.#end];
    if (this.#stage === "staying" && Math.abs(Date.now() - this.#seen) <= timeToRead) return;
    this.#stage = "gone";
    this.#page.leave(isIdle);
  }
  /** @param {boolean} idle */
  #signOut(idle) {
    this.signingOut();
    this.#page.signOut(idle);
  }
  get #shared() {
    return this.#storage.getItem(this.#entries.who) ?? "";
  }
  #share() {
    if (this.#who && this.#shared !== ENDED + this.#who) this.#storage.setItem(this.#entries.who, this.#who);
  }
  #shareEnd() {
    if (this.#who) this.#storage.setItem(this.#entries.who, ENDED + this.#who);
  }
  #touch() {
    this.#storage.setItem(this.#entries.active, `${Date.now()}`);
  }
};

// src/evote/web/_hosting/screens/static/page-life.js
var MILLISECONDS_FOR_AN_ANSWER = 3e3;
var MILLISECONDS_TO_SIGN_OUT = 3e4;
var SECONDS_BETWEEN_QUESTIONS = { public: 60, hidden: 60, told: 15, untold: 5 };
var UNAUTHORIZED = 401;
var FORBIDDEN = 403;
var { body } = document;
var { home = "/", scope = "/", session: seconds } = body.dataset;
var length = 1e3 * Number(seconds);
var madeFor = body.dataset.who;
var all = (selector) => [.../** @type {NodeListOf<HTMLElement>} */
document.querySelectorAll(selector)];
var button = (
  /** @type {HTMLButtonElement | null} */
  document.querySelector("#sign-out")
);
var isKiosk = body.classList.contains("kiosk");
var hasFields = all("main :is(textarea, input:not([type=hidden]))").length > 0;
var isWatched = !("stays" in body.dataset) && Boolean(madeFor || isKiosk || madeFor === void 0 && hasFields);
var isKept = () => "keep" in body.dataset;
var entries = { who: `evote:who:${home}`, active: `evote:active:${scope}` };
function sharedStorage() {
  try {
    localStorage.setItem(entries.active, localStorage.getItem(entries.active) ?? `${Date.now()}`);
    return localStorage;
  } catch {
    const own = /* @__PURE__ */ new Map();
    return { getItem: own.get.bind(own), setItem: own.set.bind(own), removeItem: own.delete.bind(own) };
  }
}
var storage = sharedStorage();
var who = madeFor;
if (who === void 0 && isWatched) who = sharedVoter(entries, length, storage);
if (madeFor === void 0 && who && !button) who = void 0;
var sendsCookie = () => Boolean(madeFor) || isWatched && !button && who !== "";
var asked = Date.now();
var unanswered = 0;
async function ask(isActive = false) {
  asked = Date.now();
  unanswered++;
  const isPersonal = sendsCookie();
  try {
    const answer = await fetch(`${home}state${isActive && madeFor ? "?active" : ""}`, {
      credentials: isPersonal ? "same-origin" : "omit",
      headers: { "Accept-Language": document.documentElement.lang },
      redirect: "manual",
      referrerPolicy: "no-referrer"
    });
    const isRefused = answer.type === "opaqueredirect" || [UNAUTHORIZED, FORBIDDEN].includes(answer.status);
    const told = isRefused ? { who: "" } : await answer.json();
    if (typeof told.who !== "string") return;
    if (isPersonal) answered(told.who);
    dispatchEvent(new CustomEvent("answer", { detail: told }));
  } catch {
  } finally {
    unanswered--;
  }
}
function answered(signedIn) {
  if (!isWatched) return;
  who ??= signedIn;
  if (!signedIn) forgetLastVoter();
  session.answered(signedIn);
}
function forgetLastVoter() {
  storage.removeItem(entries.who);
  forgetTabsSecrets();
}
function forgetTabsSecrets() {
  try {
    for (const name of Object.keys(sessionStorage)) if (/^evote:(credential$|receipt:)/.test(name)) sessionStorage.removeItem(name);
  } catch {
  }
}
function noteSignOut() {
  if (who) document.cookie = `signed-out-${who}=1; path=/; max-age=${seconds}; samesite=lax`;
}
function clear() {
  dispatchEvent(new Event("signedout"));
  body.classList.add("left");
  for (const one of all(".named, .chosen > *")) one.remove();
  forgetTabsSecrets();
}
function blank() {
  clear();
  for (const main of all("main")) main.hidden = true;
}
var [navigation] = (
  /** @type {PerformanceNavigationTiming[]} */
  performance.getEntriesByType("navigation")
);
var isRevisited = ["reload", "back_forward"].includes(navigation?.type);
var session = new Session({ who, length, isRevisited, stays: !isWatched, entries }, storage, {
  isHeld: () => isKept() && !all("#receipt:not([hidden])").length,
  // a receipt leaves with its voter
  canSignOut: () => Boolean(button && (madeFor || isKiosk)),
  warn: (soon) => all(".leaving").forEach((one) => one.hidden = !(soon && madeFor)),
  ask,
  signOut(idle) {
    blank();
    if (idle) button?.setAttribute("name", "idle");
    button?.click();
  },
  signOutInPlace() {
    const form = (
      /** @type {HTMLFormElement} */
      button?.form
    );
    const fields = new FormData(form);
    fields.set("idle", "");
    fetch(form.action, { method: "POST", body: fields }).catch(() => {
    }).finally(noteSignOut);
  },
  clear() {
    clear();
    for (const one of all("[name=page_voter]")) one.remove();
  },
  leave(idle) {
    blank();
    location.replace(home + (idle ? "signed-out/?idle" : `left/${"officer" in body.dataset ? "?office" : ""}`));
  }
});
function watchSignOut() {
  let submitted = -Infinity;
  const signingOut = () => {
    session.signingOut();
    if (isWatched) setTimeout(blank);
  };
  addEventListener("submit", ({ target, defaultPrevented }) => {
    if (defaultPrevented || /** @type {HTMLFormElement} */
    target.action !== button?.form?.action) return;
    submitted = performance.now();
    if (isKept() || !isWatched) return;
    signingOut();
    setTimeout(noteSignOut, MILLISECONDS_TO_SIGN_OUT);
  });
  addEventListener("pagehide", () => {
    if (performance.now() - submitted > MILLISECONDS_TO_SIGN_OUT) return;
    signingOut();
    noteSignOut();
    if (isKiosk) sessionStorage.clear();
  });
}
function watchServer() {
  document.addEventListener("visibilitychange", async () => {
    if (document.hidden) return;
    body.classList.toggle("asking", isWatched && sendsCookie());
    session.look();
    await Promise.race([ask(), new Promise((go) => setTimeout(go, MILLISECONDS_FOR_AN_ANSWER))]);
    body.classList.remove("asking");
  });
  addEventListener("focus", () => isWatched && sendsCookie() && !unanswered && ask());
  if (isWatched && who === void 0) ask();
  const followsVote = all("#vote-state").length > 0;
  setInterval(() => {
    const isPersonal = isWatched && (session.hasVoter || who === void 0) && sendsCookie();
    if (!isPersonal && (document.hidden || !followsVote || body.classList.contains("left"))) return;
    const pause = SECONDS_BETWEEN_QUESTIONS[!isPersonal ? "public" : document.hidden ? "hidden" : button ? "told" : "untold"];
    if (!unanswered && Math.abs(Date.now() - asked) >= 1e3 * pause) ask();
  }, 1e3);
}
function forgetSummary() {
  const instead = (
    /** @type {HTMLTemplateElement} */
    document.querySelector("#not-told")
  );
  document.querySelector("#at-sign-out")?.replaceWith(instead.content);
}
if (madeFor === "") forgetLastVoter();
for (const one of all("[data-signed-in]")) one.hidden = !who;
if (isKiosk) for (const form of document.forms) form.autocomplete = "off";
setInterval(() => session.look(), 1e3);
for (const event of ["pointerdown", "click", "keydown", "wheel", "input"])
  addEventListener(event, ({ isTrusted }) => isTrusted && session.renew(), { passive: true });
addEventListener("news", () => session.renew());
addEventListener("storage", ({ key, newValue }) => {
  if (key !== null && key !== entries.who) return;
  if (voterIn(newValue)) forgetSummary();
  if (isWatched && who && !newValue && !sendsCookie()) session.answered("");
  else session.sharedChanged();
});
setTimeout(forgetSummary, MILLISECONDS_TO_READ);
addEventListener("pagehide", ({ persisted }) => persisted && (isWatched ? body.remove() : forgetSummary()));
addEventListener("pageshow", ({ persisted }) => persisted && isWatched && location.reload());
watchSignOut();
watchServer();
session.start();

// src/evote/web/_hosting/screens/static/time.js
var { zone, zoneWords, here, days, months, pattern, offset, now: served } = (
  /** @type {Record<string, string>} */
  document.body.dataset
);
var french = document.documentElement.lang === "fr";
var DAY = 864e5;
function offsetAt(time) {
  if (offset && Math.abs(+time - 1e3 * +served) < DAY) return 1e3 * +offset;
  const [there, utc] = [zone, "UTC"].map((timeZone) => time.toLocaleString("sv", { timeZone }).replace(" ", "T"));
  return Date.parse(`${there}Z`) - Date.parse(`${utc}Z`);
}
function tell(time, ahead) {
  const local = new Date(+time + ahead);
  const [day, hour, minute] = [local.getUTCDate(), local.getUTCHours(), local.getUTCMinutes()];
  const two = (number) => `${number}`.padStart(2, "0");
  const clock = french ? `${hour} h${minute ? ` ${two(minute)}` : ""}` : `${two(hour)}:${two(minute)}`;
  const [weekday, month] = [days.split(",")[(local.getUTCDay() + 6) % 7], months.split(",")[local.getUTCMonth()]];
  const parts = [weekday, french && day === 1 ? "1er" : day, month, local.getUTCFullYear(), clock];
  return pattern.replace(/\$(\d)/g, (_, place) => `${parts[place]}`);
}
var clocks = () => [Date.now(), performance.now()];
var begun = clocks();
var now = () => new Date(served ? 1e3 * +served + Math.max(...clocks().map((clock, i) => clock - begun[i])) : Date.now());
function zoneNote(time) {
  const own = -6e4 * time.getTimezoneOffset();
  return ` (${zoneWords}${own === offsetAt(time) ? "" : `${french ? " " : ""}; ${tell(time, own)} ${here}`})`;
}

// src/evote/web/_hosting/screens/static/vote-state.js
var { body: body2 } = document;
var shown = (
  /** @type {HTMLElement | null} */
  document.querySelector("#vote-state")
);
var countdown = (
  /** @type {HTMLElement | null} */
  document.querySelector(".countdown")
);
var atLoad = { ...shown?.dataset };
function noteZones(within) {
  for (
    const time of
    /** @type {NodeListOf<HTMLTimeElement>} */
    within.querySelectorAll("time[datetime]")
  )
    time.lastChild.data = zoneNote(new Date(time.dateTime));
}
var news = -Infinity;
addEventListener("news", () => news = Date.now());
var filled;
for (const event of ["input", "click"])
  addEventListener(event, ({ target }) => target instanceof Element && (filled = target.closest("main form") ?? filled));
function mayReload(state) {
  if (body2.classList.contains("left") || "posted" in body2.dataset) return false;
  const own = document.querySelector("[data-election]")?.getAttribute("data-election") ?? "";
  const hasEnded = state.dataset.ended !== atLoad.ended && state.dataset.ended?.includes(own);
  if (hasEnded) return !("keep" in body2.dataset) || Boolean(document.querySelector("#receipt:not([hidden])"));
  return !("keep" in body2.dataset) && !filled?.isConnected && Date.now() - news > 1e3 * Number(body2.dataset.session);
}
function tell2(state, html) {
  const told = (
    /** @type {HTMLElement} */
    new DOMParser().parseFromString(html, "text/html").querySelector("#vote-state")
  );
  if (told.dataset.state === state.dataset.state) return;
  noteZones(told);
  state.replaceChildren(...told.childNodes);
  for (const { name, value } of told.attributes) state.setAttribute(name, value);
}
function drawCountdown(units, seconds2) {
  const minutes = Math.ceil(seconds2 / 60);
  for (const [i, part] of [Math.floor(minutes / 1440), Math.floor(minutes / 60) % 24, minutes % 60].entries()) {
    const unit = (
      /** @type {HTMLElement} */
      units.children[i]
    );
    if (unit.firstChild?.textContent === `${part}`) continue;
    const figure = Object.assign(document.createElement("strong"), { textContent: part });
    unit.replaceChildren(figure, ` ${unit.dataset[new Intl.PluralRules(document.documentElement.lang).select(part)]}`);
  }
  units.hidden = false;
}
function follow(state) {
  let nextQuestion = 0;
  const tick = () => {
    const left = state.dataset.until ? Math.max(0, Number(state.dataset.until) - +now() / 1e3) : Infinity;
    if (countdown && left < Infinity) drawCountdown(countdown, left);
    if (!left && Date.now() >= nextQuestion) {
      if (nextQuestion && !document.hidden) ask();
      nextQuestion = Date.now() + 5e3 + 25e3 * Math.random();
    }
    if (state.dataset.state === atLoad.state || !mayReload(state)) return;
    clearInterval(timer);
    delete body2.dataset.keep;
    location.reload();
  };
  const timer = setInterval(tick, 1e3);
  tick();
  addEventListener("answer", (event) => {
    const { state: html } = (
      /** @type {CustomEvent} */
      event.detail
    );
    if (html) tell2(state, html);
  });
}
if (shown) follow(shown);

// src/evote/web/_hosting/screens/static/page.js
var { body: body3 } = document;
var find = (selector) => document.querySelector(selector);
var kiosk = body3.classList.contains("kiosk");
addEventListener("beforeunload", (event) => {
  if (!("keep" in body3.dataset)) return;
  event.preventDefault();
  event.returnValue = true;
});
noteZones(document);
for (const link of document.querySelectorAll("a[data-reference]")) link.hash = location.hash;
find(".text-size").addEventListener("click", (event) => {
  const pressed = event.target.closest("button");
  if (!pressed) return;
  event.preventDefault();
  document.documentElement.dataset.text = pressed.value;
  document.cookie = `text=${pressed.value}; path=${body3.dataset.cookiePath ?? "/"}; samesite=lax`;
  for (const one of pressed.form.elements) one.setAttribute("aria-pressed", one === pressed);
});
if (!find("#choice")) sessionStorage.removeItem("evote:draft");
for (const one of document.querySelectorAll(".unreceived")) one.hidden = !(kiosk ? sessionStorage : localStorage).getItem(one.dataset.place);

// Made by esbuild 0.28.2 from the files that the comments below name. Do not edit it.
// Those of clients/js/src are under Apache-2.0, and the others under GPL-3.0-or-later, unless a licence follows here.

// clients/js/src/errors.js
var Refused = class extends Error {
  /**
   * @param {string} check Identifier of the rule in the specification, such as `SEL-4`.
   * @param {string} message One sentence, in English.
   * @param {string} [subject] The file of the record that is at fault, where that matters.
   */
  constructor(check, message, subject = "") {
    super(message);
    this.name = "Refused";
    this.check = check;
    this.subject = subject;
  }
};
var PASSING = [0, 408, 429, 500, 502, 503, 504];
var ServiceError = class extends Error {
  /**
   * @param {number} status HTTP status; 0 if there was no answer.
   * @param {string} kind
   * @param {string} check Rule that was broken, or "".
   * @param {string} message
   * @param {import("./client.js").Receipt} [receipt]
   */
  constructor(status, kind, check, message, receipt) {
    super(message);
    this.name = "ServiceError";
    this.status = status;
    this.kind = /** @type {ServiceErrorKind} */
    kind;
    this.check = check;
    this.receipt = receipt;
    this.passing = PASSING.includes(status) || kind === "NotUnderstood";
  }
};
var CouldNotCheck = class extends ServiceError {
  /** @override */
  passing = true;
};
var DeviceError = class extends Error {
  /**
   * @param {"Unsupported" | "Closed"} kind The browser lacks something, or the client was closed.
   * @param {string} message
   */
  constructor(kind, message) {
    super(message);
    this.name = "DeviceError";
    this.kind = kind;
  }
};
function require2(holds, check, message) {
  if (!holds) throw new Refused(check, message);
}

// clients/js/src/bytes.js
var encoder = new TextEncoder();
var decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
function concat(...parts) {
  const whole = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
var HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
var digitValue = (code) => (code & 15) + 9 * (code >> 6);
function readHex(text2) {
  const digits = text2.replace(/\s/g, "");
  require2(/^([0-9a-fA-F]{2})*$/.test(digits), "ENC-5", "This is not hexadecimal.");
  const bytes = new Uint8Array(digits.length / 2);
  for (let at = 0; at < bytes.length; at++)
    bytes[at] = 16 * digitValue(digits.charCodeAt(2 * at)) + digitValue(digits.charCodeAt(2 * at + 1));
  return bytes;
}
var base64 = (bytes) => {
  const step = 8192;
  let binary = "";
  for (let at = 0; at < bytes.length; at += step) binary += Reflect.apply(String.fromCharCode, null, bytes.slice(at, at + step));
  return btoa(binary);
};
function readBase64(text2) {
  try {
    const binary = atob(text2);
    const bytes = new Uint8Array(binary.length);
    for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at);
    return btoa(binary) === text2 ? bytes : void 0;
  } catch {
    return void 0;
  }
}
var base64url = (bytes) => base64(bytes).replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
function readBase64url(text2) {
  const standard = text2.replaceAll("-", "+").replaceAll("_", "/");
  const bytes = readBase64(standard + "=".repeat((4 - text2.length % 4) % 4));
  if (!bytes || base64url(bytes) !== text2) throw new Refused("ENC-3", "This is not canonical base64url.");
  return bytes;
}

// clients/js/src/reference.js
function qrText(reference, host) {
  const label = "[a-z0-9](?:[a-z0-9-]*[a-z0-9])?";
  const segment = "/(?!\\.\\.?(?:/|$))(?:[\\w.~!$&'()*+,;=:@-]|%[0-9A-Fa-f]{2})+";
  const address = new RegExp(`^(https?://)?(${label}(?:\\.${label})*(?::[1-9][0-9]{0,4})?)((?:${segment})*)/?$`);
  const [, scheme = "https://", name, path] = host.match(address) ?? [];
  require2(name && name.length <= 253 && path.length <= 255, "REF-8", "This is not a host name, with or without a path.");
  return `${scheme}${name}${path}/r#${reference}`;
}

// clients/js/src/settings.js
function verifySettings(api, { voter, holder, timeout, headers, ...others }) {
  const [unknown] = Object.keys(others);
  if (unknown) throw new TypeError(`There is no option \`${unknown}\`. To send a token, use \`headers\`.`);
  if (headers !== void 0 && typeof headers !== "function") checkedHeaders(headers);
  if (holder !== void 0 && voter === void 0) throw new TypeError("With `holder`, `voter` must name the giver of the proxy.");
  if (api === void 0 || api === null) throw new TypeError('The URL of the web API is missing, for example "/vote/v1".');
  if (timeout !== void 0 && !(typeof timeout === "number" && timeout > 0 && timeout <= 864e5))
    throw new TypeError("The timeout must be a positive number of milliseconds, at most a day.");
}
function checkedHeaders(headers) {
  try {
    if (headers instanceof Headers || headers.constructor.name === "Object") return new Headers(headers);
  } catch {
  }
  throw new TypeError('`headers` must be an object such as { Authorization: "Bearer …" }, or a function that returns one.');
}
function pinnedId(expected) {
  if (typeof expected === "string" && /^[0-9a-f]{64}$/i.test(expected.replace(/\s/g, ""))) return expected;
  if (typeof expected === "object" && expected?.unpinned === true) return void 0;
  const advice = "Pass the announced election id (64 hexadecimal digits), or { unpinned: true } to accept any election.";
  throw new TypeError(`The election id is missing or malformed. ${advice}`);
}

// clients/js/src/cancel.js
function throwIfAborted(signal) {
  if (signal?.aborted) throw reasonOf(signal);
}
var reasonOf = (signal) => signal.reason ?? new DOMException("The call was cancelled.", "AbortError");
async function cancellable(signal, task, stop2) {
  if (!signal) return task();
  throwIfAborted(signal);
  let cancel = () => {
  };
  return new Promise((resolve, reject) => {
    cancel = () => {
      reject(reasonOf(signal));
      stop2?.();
    };
    signal.addEventListener("abort", cancel);
    task().then(resolve, reject);
  }).finally(() => signal.removeEventListener("abort", cancel));
}

// clients/js/src/background.js
var STARTUP = 6e4;
var MOST_WORKERS = 4;
var newWorker = () => new Worker(new URL("./worker.js", import.meta.url), { type: "module" });
var BackgroundClient = class {
  /** @type {Worker | undefined} */
  #worker;
  /** They share the work of a large ballot. @type {Worker[]} */
  #helpers = [];
  /** Messages that wait for the worker to start. @type {Message[]} */
  #queue = [];
  /** @type {(message: Message) => unknown} */
  #send = (message) => this.#queue.push(message);
  /** @type {Map<number, VoteOptions & { resolve: (result: any) => void, reject: (error: Error) => void }>} */
  #waiting = /* @__PURE__ */ new Map();
  #calls = 0;
  #headers;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #startup;
  /** Why the client has stopped. @type {DeviceError | undefined} */
  #ended;
  /**
   * @param {string} api URL of the web API, including `/v1`.
   * @param {import("./settings.js").ClientOptions & { worker?: Worker }} [options] `worker` replaces the built-in worker with a
   *   new one of yours, whose script imports `@evote/client/worker`. It works alone, and `close` terminates it.
   */
  constructor(api, options = {}) {
    if (typeof options !== "object") throw new TypeError("The second argument must be the options. A worker cannot use your `fetch`.");
    const { worker: worker2, headers, ...settings2 } = options;
    verifySettings(api, { ...settings2, headers });
    this.#headers = headers;
    if (typeof location === "undefined") {
      this.#end(new DeviceError("Unsupported", "BackgroundClient needs a browser. On a server, use Client."));
      return;
    }
    const start = { call: 0, method: "start", given: [new URL(api, location.href).href, { ...settings2, hasHeaders: headers !== void 0 }] };
    this.#connect(start, worker2).catch(() => this.#end(unsupported()));
  }
  /** Check that this browser can vote. Call it before showing a form. @type {Client["verifyDevice"]} */
  verifyDevice = () => this.#call("verifyDevice", []);
  /** Load the election and verify it against the announced id. @type {Client["open"]} */
  open = async (expected, options) => this.#call("open", [pinnedId(expected) ?? { unpinned: true }], options);
  /** List the signed-in person's ballots, with those held by proxy. @type {Client["contests"]} */
  contests = (options) => this.#call("contests", [], options);
  /** Return the voter's id and weight, to show before they confirm. @type {Client["place"]} */
  place = (contest, options) => this.#call("place", [contest], options);
  /** Encrypt a choice without sending it. @type {Client["prepare"]} */
  prepare = (contest, choice2, progress, options) => this.#call("prepare", [contest, choice2, options?.label ?? ""], { ...options, progress });
  /** Return a ballot's opening code. It can no longer be sent. @type {Client["audit"]} */
  audit = (ballot) => this.#call("audit", [ballot]);
  /** Return an opening code that names nobody. @type {Client["withoutLabel"]} */
  withoutLabel = (opening) => this.#call("withoutLabel", [opening]);
  /** Derive and keep the voter's key from their voting code. @type {Client["useCode"]} */
  useCode = (contest, code, options) => this.#call("useCode", [contest, code, options?.extractable], options);
  /** Keep the key that another client of this tab derived. @type {Client["useCredential"]} */
  useCredential = (contest, credential, options) => this.#call("useCredential", [contest, credential], options);
  /** Send a ballot and verify its receipt. Safe to repeat. @type {Client["cast"]} */
  cast = (ballot, options) => this.#call("cast", [ballot], options);
  /** Fetch and verify the receipt of a ballot sent earlier. @type {Client["receipt"]} */
  receipt = (ballot, options) => this.#call("receipt", [ballot], options);
  /** Find out whether the box holds a ballot sent earlier, also after the closing. @type {Client["outcome"]} */
  outcome = (ballot, options) => this.#call("outcome", [ballot], options);
  /** Rebuild a ballot from its stored bytes. @type {Client["restore"]} */
  restore = (bytes) => this.#call("restore", [bytes]);
  /** Prepare and cast a ballot. Safe to repeat. @type {Client["vote"]} */
  vote = (contest, choice2, options) => this.#call("vote", [contest, choice2], options);
  /** Verify a reference and look for its ballot in the log. @type {Client["check"]} */
  check = (given, options) => this.#call("check", [given], options);
  /** Look for the published ballots that have a short code. @type {Client["find"]} */
  find = (typed, options) => this.#call("find", [typed], options);
  /** Return those of some short codes that are in the log. @type {Client["findInLog"]} */
  findInLog = (typed, options) => this.#call("findInLog", [typed], options);
  /** Return the dispute file for a missing ballot. @type {Client["dispute"]} */
  dispute = (ballot, reference, options) => this.#call("dispute", [ballot, reference], options);
  /** Stop the workers. Pending and later calls reject with a `DeviceError` of kind `Closed`. */
  close() {
    this.#end(new DeviceError("Closed", "The client is closed."));
  }
  /**
   * Return a substitute for a built-in worker that did not start.
   *
   * @protected
   * @returns {Promise<typeof import("./dispatch.js").dispatcher>}
   */
  async fallback() {
    console.warn(
      `@evote/client: the worker did not start. Serve the client's scripts from the page's own origin, ${location.origin}, and allow worker-src 'self' in its Content-Security-Policy.`
    );
    throw unsupported();
  }
  /** @param {Message} start @param {Worker} [own] */
  async #connect(start, own) {
    try {
      const worker2 = own ?? newWorker();
      const helpers = own ? 0 : Math.min(navigator.hardwareConcurrency || 1, MOST_WORKERS) - 1;
      this.#worker = worker2;
      await new Promise((resolve, reject) => {
        this.#startup = setTimeout(reject, STARTUP);
        worker2.addEventListener("message", ({ data }) => data?.call === start.call ? resolve(data) : this.#hear(data ?? {}));
        worker2.addEventListener("error", reject);
        worker2.postMessage({ ...start, given: [...start.given, helpers] });
      }).finally(() => clearTimeout(this.#startup));
      worker2.addEventListener("error", () => this.#end(unsupported()));
      this.#send = (message) => worker2.postMessage(message);
    } catch (error) {
      if (own || this.#ended) throw error;
      this.#worker?.terminate();
      this.#send = (await this.fallback())((answer) => this.#hear(answer));
      this.#send(start);
    }
    for (const message of this.#queue.splice(0)) if (this.#waiting.has(message.call)) this.#post(message);
  }
  /** The page starts helpers, since a worker cannot in Safari 15. @param {MessagePort} port Leads to the first worker. */
  #startHelper(port) {
    if (this.#ended) return;
    try {
      const helper = newWorker();
      this.#helpers.push(helper);
      helper.addEventListener("error", (event) => event.preventDefault());
      helper.postMessage({ method: "help", given: [port] }, [port]);
    } catch {
      port.close();
    }
  }
  /** A function cannot cross to a worker, so the worker asks for its result. @param {number} call The worker's number. */
  async #sendHeaders(call) {
    try {
      const headers = await (typeof this.#headers === "function" ? this.#headers() : this.#headers);
      this.#send({ call, method: "headers", given: [headers instanceof Headers ? Object.fromEntries(headers) : headers] });
    } catch (error) {
      this.#send({ call, method: "headers", given: [void 0, String(
        /** @type {any} */
        error?.message ?? error
      )] });
    }
  }
  /** @param {DeviceError} reason */
  #end(reason) {
    this.#ended ??= reason;
    for (const [call, { reject }] of this.#waiting) {
      reject(reason);
      this.#abort(call);
    }
    clearTimeout(this.#startup);
    for (const worker2 of [this.#worker, ...this.#helpers]) worker2?.terminate();
  }
  /** @param {number} call */
  #abort(call) {
    this.#waiting.delete(call);
    this.#send({ call, method: "abort", given: [] });
  }
  /** Send a call. An argument that cannot be cloned fails that call only. @param {Message} message */
  #post(message) {
    try {
      this.#send(message);
    } catch (error) {
      this.#hear({ call: message.call, error });
    }
  }
  /**
   * @param {string} method
   * @param {unknown[]} given
   * @param {VoteOptions} [options]
   * @returns {Promise<any>}
   */
  #call(method, given, options) {
    if (this.#ended) return Promise.reject(this.#ended);
    const call = ++this.#calls;
    const ask = () => new Promise((resolve, reject) => {
      this.#waiting.set(call, { ...options, resolve, reject });
      this.#post({ call, method, given });
    });
    return cancellable(options?.signal, ask, () => this.#abort(call));
  }
  /** @param {{ call: number, progress?: [number, number], copied?: string, error?: any, result?: any, helper?: MessagePort, needsHeaders?: number }} answer */
  #hear({ call, progress, copied, error, result, helper, needsHeaders }) {
    if (needsHeaders) return void this.#sendHeaders(needsHeaders);
    if (helper) return this.#startHelper(helper);
    const waiting = this.#waiting.get(call);
    if (progress) return waiting?.progress?.(...progress);
    if (copied) return waiting?.copied?.(copied);
    this.#waiting.delete(call);
    return error ? waiting?.reject(revived(error)) : waiting?.resolve(result);
  }
};
var unsupported = () => new DeviceError("Unsupported", "This browser cannot run the voting program.");
function revived({ name, message, check, subject, kind, status, passing, receipt }) {
  if (passing) return new CouldNotCheck(status, kind, check, message);
  if (name === "Refused") return new Refused(check, message, subject);
  if (name === "ServiceError") return new ServiceError(status, kind, check, message, receipt);
  if (name === "DeviceError") return new DeviceError(kind, message);
  return name === "TypeError" ? new TypeError(message) : Object.assign(new Error(message), { name });
}

// clients/js/src/order.js
var WORDS = 2 ** 32;
function randomBelow(limit) {
  for (; ; ) {
    const [word] = crypto.getRandomValues(new Uint32Array(1));
    if (word < WORDS - WORDS % limit) return word % limit;
  }
}
function randomOrder(ids, kept2) {
  const earlier = [...new Set(Array.isArray(kept2) ? kept2 : [])].filter((id) => ids.includes(id));
  if (earlier.length === ids.length) return earlier;
  const order2 = [...ids];
  for (let last2 = order2.length - 1; last2 > 0; last2--) {
    const other = randomBelow(last2 + 1);
    [order2[last2], order2[other]] = [order2[other], order2[last2]];
  }
  return order2;
}

// src/evote/web/_hosting/screens/static/choice-text.js
var find = (selector, within) => within.querySelector(selector);
var all = (selector, within) => [...within.querySelectorAll(selector)];
var copy = (node) => node.cloneNode(true);
function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}
function sentence(name, gaps = {}) {
  const { content, dataset } = find("#sentences", document);
  const made = copy(find(`[data-for=${name}]`, content));
  for (const gap of all("[data-gap]", made)) {
    const names = gaps[gap.dataset.gap];
    const before = (place) => place === 0 ? "" : place < names.length - 1 ? ", " : ` ${dataset.and} `;
    gap.replaceWith(...names.flatMap((one, place) => [before(place), element("b", one)]));
  }
  return made;
}

// src/evote/web/_hosting/screens/static/choice-order.js
var [DRAG_THRESHOLD, SCROLL_MARGIN, SCROLL_STEP] = [6, 60, 8];
var OrderEditor = class {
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
        const grabbed = event.target.closest(event.pointerType === "mouse" ? ".grip, .name" : ".grip");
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
    button.focus({ preventScroll: true });
    scrollBy(0, button.getBoundingClientRect().top - before);
  }
  /** Return the group under a pointer, the side of it, and the rank that a drop gives. Nothing beside the panel. */
  #targetAt({ clientX, clientY }) {
    const { left, right } = this.panel.getBoundingClientRect();
    if (clientX < left || clientX > right) return void 0;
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
};

// src/evote/web/_hosting/screens/static/choice-preferences.js
var Preferences = class {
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
      scrollBy(0, target.getBoundingClientRect().top - before);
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
    return this.error.hidden = this.complete;
  }
  update(numbers) {
    this.numbers = numbers;
    if (numbers.some(Boolean)) this.blank.checked = false;
    if (this.complete) this.check();
    this.count.replaceChildren(copy(find(".counts", this.fieldset).content.children[numbers.filter(Boolean).length]));
  }
  /** Tell a screen reader what has changed. */
  announce(...sentences2) {
    find(".announced", this.fieldset).textContent = sentences2.map((one) => one.textContent).join(" ");
  }
  /** Return the indexes of the options that have a number. */
  having(number) {
    return this.numbers.flatMap((one, option) => one === number ? [option] : []);
  }
  /** Return `valueOf(number)` by option id, for the options that have a number. */
  byId(valueOf) {
    return Object.fromEntries(this.numbers.flatMap((one, option) => one ? [[this.rows[option].dataset.option, valueOf(one)]] : []));
  }
  /** Return a description list of `[heading, options]` pairs, without the empty ones. */
  listed(groups) {
    const name = (option) => element("dd", copy(find(".option-name", this.rows[option])));
    const group = ([heading, options]) => element("div", element("dt", ...copy(heading).childNodes), ...options.map(name));
    return element("dl", ...groups.filter(([, options]) => options.length).map(group));
  }
  #clear() {
    this.update(this.rows.map(() => 0));
    this.announce(...this.blank.checked ? [sentence("blank")] : [], this.count);
  }
  #toggleBlank() {
    if (this.blank.checked) {
      this.#beforeBlank = this.numbers;
      return this.#clear();
    }
    this.update(this.#beforeBlank ?? this.numbers);
    this.announce(this.count);
  }
};
var Ranking = class extends Preferences {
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
    warning.replaceChildren(...this.allEqual ? [sentence("all-equal")] : this.gapWarning);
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
    this.update(numbers);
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
    const others = this.having(rank).flatMap((one) => one === option ? [] : [this.names[one]]);
    const said = !rank ? "now-unranked" : others.length ? "now-equal" : "now-ranked";
    this.announce(sentence(said, { chosen: [this.names[option]], rank: [rank], others }), ...this.gapWarning);
  }
};
var Judgment = class extends Preferences {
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
};
var ranksIn = (numbers) => [...new Set(numbers)].filter(Boolean).sort((one, other) => one - other);
var withoutGaps = (numbers) => numbers.map((one) => ranksIn(numbers).indexOf(one) + 1);

// src/evote/web/_hosting/screens/static/choice.js
var choiceIn = (form2) => find(".question", form2) ? new Answers(form2) : new OneList(form2);
var stateOf = (field) => field.matches("select") ? "selectedIndex" : "checked";
var statesOf = (fields2) => fields2.map((field) => Number(field[stateOf(field)]));
function restoreFields(fields2, bytes) {
  for (const [place, field] of fields2.entries()) field[stateOf(field)] = bytes[place];
  for (const box of fields2.filter((field) => field.checked)) box.dispatchEvent(new Event("change", { bubbles: true }));
}
var OneList = class {
  constructor(form2) {
    this.form = form2;
    form2.addEventListener("change", () => this.check());
  }
  check() {
    return find(".error", this.form).hidden = Boolean(this.value());
  }
  recap() {
    return all("label > span, .candidates", find(":checked", this.form).closest(".option")).map(copy);
  }
  value() {
    return find(":checked", this.form)?.value;
  }
};
var Answers = class {
  constructor(form2) {
    const kinds = { ranking: Ranking, judgment: Judgment };
    this.questions = all(".question", form2).map((fieldset) => new (kinds[fieldset.dataset.rule] ?? Question)(fieldset));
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
};
var Question = class {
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
    scrollBy(0, box.getBoundingClientRect().top - before);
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
    return this.error.hidden = this.complete;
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
};

// src/evote/web/_hosting/screens/static/choice-shuffle.js
function shuffleNames(form2, kept2) {
  const orders = {};
  for (const fieldset of all("[data-shuffled]", form2)) {
    const { id, shuffled } = fieldset.dataset;
    const order2 = orders[id] = randomOrder(shuffled.split(" "), kept2?.[id]);
    const rows = all("[data-option]", fieldset);
    const people = order2.map((option) => rows.find((row) => row.dataset.option === option));
    rows[0].parentElement.prepend(...people);
    form2.reset();
  }
  return orders;
}
var KeptOrder = class {
  /** @param {Storage} [storage] @param {string} place The site makes it of the voter and the contest; it names neither. */
  constructor(storage2, place) {
    this.storage = storage2;
    this.name = `evote:order:${place}`;
  }
  read() {
    try {
      return JSON.parse(this.storage.getItem(this.name));
    } catch {
      return void 0;
    }
  }
  /** @param {Record<string, string[]>} orders From `shuffleNames`. */
  keep(orders) {
    try {
      if (Object.keys(orders).length) this.storage.setItem(this.name, JSON.stringify(orders));
    } catch {
    }
  }
  forget() {
    this.storage?.removeItem(this.name);
  }
};

// src/evote/web/_hosting/screens/static/casting.js
var to = (stage) => (_, facts) => ({ stage, ...facts });
var stop = to("stopped");
var unsent = { failed: stop, signedOut: () => ({ stage: "stopped", error: { kind: "NotSignedIn" } }) };
var undecided = { back: to("choosing"), ...unsent };
var TRANSITIONS = {
  closed: {},
  loading: { ready: to("choosing"), lock: to("locked"), ...unsent },
  locked: { unlock: () => ({ stage: "unlocking", wrongCode: void 0 }), ...unsent },
  unlocking: { ready: to("choosing"), lock: to("locked"), ...unsent },
  choosing: { review: to("checking"), ...unsent },
  checking: { placed: to("encrypting"), ...undecided },
  encrypting: { progress: () => ({}), encrypted: to("reviewing"), ...undecided },
  reviewing: { confirm: () => ({ stage: "sending", confirmed: true }), audit: to("opening"), ...undecided },
  opening: { opened: to("audited"), ...undecided },
  audited: { again: to("encrypting"), ...undecided },
  sending: {
    found: to("recorded"),
    copied: ({ signedOut: signedOut2 }) => signedOut2 ? unsent.signedOut() : { stage: "encrypting", confirmed: false, copied: true },
    alreadyVoted: to("recalling"),
    refused: to("refused"),
    failed: to("unknown")
  },
  recalling: { found: to("recalled"), notFound: to("voted") },
  recorded: {},
  recalled: {},
  voted: {},
  stopped: {},
  refused: {},
  unknown: {}
};
function initial({ open: open2, voted, earlier, needsCode = false }) {
  const stage = voted ? earlier ? "recalling" : "voted" : open2 ? "loading" : "closed";
  return { stage, earlier, needsCode, confirmed: false, waiting: false, signedOut: false, taken: false };
}
function next(state, event, facts) {
  const change = TRANSITIONS[state.stage][event]?.(state, facts);
  const moved = change ? { ...state, waiting: false, ...change } : state;
  if (event === "signedOut") return { ...moved, signedOut: true };
  if (event === "silence" && WAITS[state.stage]) return { ...state, waiting: true };
  if (event === "taken" && hasKeepsake(state)) return { ...state, taken: true };
  return moved;
}
var WAITS = {
  loading: ["Unreachable", "NothingSent", "Retrying"],
  locked: ["Unreachable", "NothingSent"],
  unlocking: ["Unreachable", "NothingSent", "Retrying"],
  choosing: ["Unreachable", "NothingSent"],
  checking: ["Unreachable", "NothingSent", "Retrying"],
  encrypting: ["Unreachable", "NothingSent", "Retrying"],
  sending: ["NoAnswer", "OutcomeUnknown", "Retrying", "CountsOnce"],
  recalling: ["Unreachable", "Retrying"]
};
var PARTS = {
  loading: "choice",
  // it can be filled in at once; nothing is encrypted before the stage «encrypting»
  locked: "letter",
  unlocking: "letter",
  choosing: "choice",
  checking: "recap",
  encrypting: "recap",
  reviewing: "recap",
  opening: "recap",
  audited: "opened",
  sending: "sent"
};
var CAUSES = ["Unsupported", "NotSignedIn", "AnotherVoter", "NotOpen", "BOX-16", "CAN-4", "PRX-3", "BAL-3", "WGT-4", "ELG-8"];
var SAME_CAUSE = { "ELG-6": "ELG-8", "ELG-9": "WGT-4" };
var WRONG_CODES = { "ELG-1": "CodeMistyped", "ELG-6": "CodeNotYours" };
var isWrongCode = ({ check }) => check in WRONG_CODES;
var isSettled = ({ stage }) => Object.keys(TRANSITIONS[stage]).length === 0;
var isRefused = (error) => error?.name === "Refused";
var showsReceipt = ({ evidence, signedOut: signedOut2 }) => evidence === "receipt" && !signedOut2;
var hasKeepsake = (state) => showsReceipt(state) || state.stage === "unknown" && isRefused(state.error);
function causeOf({ name, kind, check }) {
  const known = [SAME_CAUSE[check] ?? check, kind].find((one) => CAUSES.includes(one));
  return known ?? (name === "Refused" ? "Altered" : name === "ServiceError" ? "Other" : "Device");
}
function noticeOf({ stage, confirmed, copied, earlier, waiting, evidence, which, sought, error }) {
  switch (stage) {
    case "recorded":
      return evidence === "log" ? ["good", "InLog", "NoReceiptAfterClosing"] : [];
    case "recalled": {
      const shown2 = evidence === "log" ? ["EarlierInLog", "NoReceiptAfterClosing"] : [];
      if (confirmed) return ["bad", earlier ? "EarlierArrived" : "OtherWindow", "NotRecorded", ...shown2.length ? shown2 : ["FirstReceipt"]];
      if (which === "older") return ["bad", "LastNotRecorded", ...shown2];
      return ["good", ...shown2, ...which === "last" ? ["OnlyLastRecorded"] : []];
    }
    case "recalling":
      return ["wait", "ByRegister", ...confirmed ? ["NotRecorded"] : [], "Recalling", ...waiting ? WAITS[stage] : []];
    case "voted":
      if (confirmed) return ["bad", "AlreadyVoted", "NotRecorded", "NotYou"];
      if (sought === "missing") return ["bad", "AlreadyVoted", "EarlierDiscarded", "NotYou"];
      return ["good", "ByRegister", sought === "unread" ? "ReceiptUnread" : "NoSecondReceipt"];
    case "stopped":
      return ["bad", confirmed || copied ? "NotRecorded" : "NothingSent", causeOf(error)];
    case "refused":
      return ["bad", "NotRecorded", causeOf(error)];
    case "unknown":
      if (!isRefused(error)) return ["bad", "OutcomeUnknown", "Device"];
      if (CAUSES.includes(error.check)) return ["bad", "OutcomeUnknown", error.check, "SaveFile"];
      return ["bad", "OutcomeUnknown", error.check.startsWith("REF-") ? "WrongReceipt" : "Unverified", "SaveFile"];
    default:
      if (copied && !confirmed) return ["wait", "NotRecordedYet", ...waiting ? ["Unreachable", "Retrying"] : ["Copied"]];
      if (waiting) return ["wait", ...WAITS[stage]];
      if (earlier && stage === "closed") return ["bad", "EarlierMissing"];
      return earlier && ["loading", "locked", "unlocking", "choosing"].includes(stage) ? ["bad", "EarlierMissing", "VoteAgain"] : [];
  }
}
function noticeWithoutReceipt(state) {
  const [tone = "good", ...notice] = noticeOf(state);
  const [, evidence] = headlineOf(state);
  return [tone, ...notice.filter((name) => name !== "FirstReceipt"), evidence, "SessionEnded"];
}
function partOf(state) {
  const { stage, needsCode } = state;
  if (showsReceipt(state)) return "receipt";
  if (stage === "loading" && needsCode) return "starting";
  return PARTS[stage] ?? "state";
}
function headlineOf({ stage, confirmed, which }) {
  if (stage === "recorded") return ["Voted", "ByReceipt"];
  return confirmed || which === "older" ? ["VotedBefore", "ByEarlierReceipt"] : ["VoteRecorded", "ByKeptReceipt"];
}
function view(state) {
  const { stage, evidence, error } = state;
  const receipt = showsReceipt(state);
  const [tone = "", ...notice] = evidence === "receipt" && !receipt ? noticeWithoutReceipt(state) : noticeOf(state);
  const inDoubt = ["sending", "unknown"].includes(stage);
  const voted = ["recalling", "recorded", "recalled", "voted"].includes(stage);
  return {
    /** The id of the section that is shown. */
    part: partOf(state),
    tone,
    notice,
    /** The rule that an answer has broken. */
    check: isRefused(error) ? error.check : "",
    headline: receipt ? headlineOf(state) : [],
    /** What stands above the progress bar. While the page waits, its notice speaks instead. */
    activity: stage === "encrypting" && !state.waiting ? ["Encrypting"] : [],
    /** What stands above the field for the voting code. */
    codeFault: stage === "locked" && state.wrongCode ? [WRONG_CODES[state.wrongCode]] : [],
    /** The ballot's state in the side panel; empty where the server's word stands. */
    panel: voted ? "StateVoted" : inDoubt ? "StateUnknown" : stage === "closed" ? "" : "StateStarted",
    offersFile: hasKeepsake(state) && !receipt,
    saysSignedOut: state.signedOut && hasKeepsake(state),
    /** The page must not be left unasked. Unless it shows a receipt, it also stays after a sign-out. */
    held: state.confirmed && !isSettled(state) || hasKeepsake(state) && !state.taken
  };
}

// src/evote/web/_hosting/screens/static/controller.js
var MILLISECONDS_BETWEEN_TRIALS = 1e4;
var Controller = class {
  #settings;
  #ports;
  #client;
  #opened;
  /** Counts reviews, so that nothing comes of one that the voter has left. */
  #reviews = 0;
  /** The choice under review. */
  #choice;
  /** Its ballot, until that is sent or opened. */
  #prepared;
  /** Cancels the encryption under way, which for a long ranking would hold up the next. */
  #encryption;
  #opening;
  /** The same without the name, which the voter may ask for instead. */
  #unnamedOpening;
  /** Who votes, and with which weight. */
  place;
  /** The ballot that this page has sent. */
  ballot;
  /** The receipt that is shown. @type {{ code: string, reference: string, sections: string[], weight: number } | undefined} */
  receipt;
  /** The tracking codes of ballots that were refused as copies. The service may have kept them. */
  refused = [];
  /**
   * @param {{ election: string, contest: string, open: boolean, voted: boolean, needsCode: boolean, last: boolean, label?: string }} settings
   *   From the server. `last`: the voter has no other ballot left to cast. `label`: the name that an audit shows.
   * @param {object} ports
   * @param {() => Promise<import("../client/index.js").Client>} ports.connect Rejects if this device cannot vote.
   * @param {import("./kept.js").Kept} ports.kept
   * @param {import("./kept.js").KeptReceipt} ports.keptReceipt
   * @param {import("./kept.js").KeptCredential} ports.credential
   * @param {(done: number, of: number) => void} [ports.progress] Of the encryption.
   * @param {() => void} ports.changed Called after every change of state.
   * @param {(held: boolean) => void} ports.hold Whether the page must not be left unasked.
   * @param {() => void} ports.announce There is an answer to read, however long the voter has waited for it.
   * @param {(milliseconds: number) => Promise<void>} ports.pause Before a request is repeated.
   * @param {() => Promise<unknown>} ports.reportCopy
   */
  constructor(settings2, ports) {
    this.#settings = settings2;
    this.#ports = ports;
    if (!settings2.voted) ports.keptReceipt.forget();
    this.state = initial({ ...settings2, earlier: ports.kept.any || ports.keptReceipt.any });
  }
  get view() {
    return view(this.state);
  }
  /** The commitment code of the ballot that can be confirmed or audited now. */
  get commitment() {
    return this.state.stage === "reviewing" ? this.#prepared.commitment : void 0;
  }
  /** The opening code of the ballot that has just been audited. */
  get opening() {
    return this.state.stage === "audited" ? this.#opening : void 0;
  }
  async start() {
    this.#ports.changed();
    if (!["loading", "recalling"].includes(this.state.stage)) return;
    try {
      this.#client = await this.#ports.connect();
    } catch {
      const error = { kind: "Unsupported" };
      return this.#on("failed", { error }) || this.#on("notFound", { sought: "unread", error });
    }
    if (this.state.stage !== "loading") return await this.#showKeptReceipt() || this.#recall();
    const { needsCode, contest } = this.#settings;
    const credential = needsCode && await this.#ports.credential.read();
    if (credential) return this.#unlock(() => this.#client.useCredential(contest, credential));
    this.#on(needsCode ? "lock" : "ready");
    await this.#open().catch((error) => error.passing ? this.#on("silence") : this.#on("failed", { error }));
  }
  /** Derive the voter's key from the voting code, and keep it for this tab's other ballots. Nothing is signed yet. */
  async enterCode(code) {
    if (!this.#on("unlock")) return;
    await this.#unlock(async () => {
      const credential = await this.#client.useCode(this.#settings.contest, code, { extractable: true });
      if (!this.state.signedOut) await this.#ports.credential.keep(credential);
    });
  }
  /**
   * Find out in whose name the vote counts, and encrypt the choice, before it can be confirmed.
   * This must not start before the recap: it begins with a request, and the number and timing of such requests would
   * tell the server how many options a voter ranks.
   */
  async review(choice2) {
    if (!this.#on("review")) return;
    if (JSON.stringify(choice2) !== JSON.stringify(this.#choice)) this.#prepared = void 0;
    this.#choice = choice2;
    const place = await this.#duringReview(() => this.#open().then(() => this.#client.place(this.#settings.contest)));
    if (!place) return;
    this.place = place;
    if (this.#on("placed")) await this.#encrypt();
  }
  /** Open the ballot instead of sending it (CHK-3). */
  async audit() {
    if (!this.#on("audit")) return;
    const ballot = this.#takePrepared();
    const codes = await this.#duringReview(async () => {
      const opening = await this.#client.audit(ballot);
      return [opening, this.#settings.label ? await this.#client.withoutLabel(opening) : opening];
    });
    if (!codes) return;
    [this.#opening, this.#unnamedOpening] = codes;
    this.#on("opened");
  }
  /** Whether the opening code that is shown names the voter. */
  get isOpeningNamed() {
    return this.#opening !== this.#unnamedOpening;
  }
  /** Show the opening code that names nobody instead. */
  hideName() {
    this.#opening = this.#unnamedOpening;
    this.#ports.changed();
  }
  /** After an audit, encrypt the same choice afresh. */
  async again() {
    if (this.#on("again")) await this.#encrypt();
  }
  /** @returns {boolean} Whether the voter is back at the choice. */
  back() {
    this.#reviews++;
    this.#encryption?.abort();
    return this.#on("back");
  }
  /** Send the ballot whose commitment is shown. */
  async confirm() {
    if (!this.#on("confirm")) return;
    try {
      this.ballot = this.#takePrepared();
      await this.#ports.kept.add(this.ballot.bytes);
      const receipt = await this.#persistently(() => this.#client.cast(this.ballot));
      await this.#keepReceipt({ ...this.ballot, ...receipt }, "only");
      this.#on("found", { evidence: "receipt" });
    } catch (error) {
      if (error.name !== "ServiceError") this.#on("failed", { error });
      else if (error.check === "BAL-4") await this.#replaceCopied();
      else if (error.kind === "NoReceipt") this.#on("found", { evidence: "log" });
      else if (error.kind !== "AlreadyVoted") this.#on("refused", { error });
      else if (this.#on("alreadyVoted")) await this.#recall();
    }
  }
  /** The session has ended, and the page stays. */
  signedOut() {
    this.#on("signedOut");
  }
  /** The voter has saved the receipt or the file, or has declined to. */
  taken() {
    if (this.#on("taken")) this.#ports.kept.forget();
  }
  /** The page is being left. Who had a final answer before them needs no kept ballot, unless its receipt is unsaved. */
  left() {
    const { evidence, sought, error } = this.state;
    if (evidence === "log" || sought && !error) this.#ports.kept.forget();
  }
  /** Give the client the voter's key, which it checks against the sealed roll (ELG-6). */
  async #unlock(useKey) {
    try {
      await this.#persistently(() => this.#open().then(useKey));
      this.#on("ready");
    } catch (error) {
      if (!isWrongCode(error)) return void this.#on("failed", { error });
      this.#ports.credential.forget();
      this.#on("lock", { wrongCode: error.check });
    }
  }
  async #encrypt() {
    const review2 = this.#reviews;
    const progress = (done, of) => {
      if (review2 !== this.#reviews) return;
      if (this.state.waiting) this.#on("progress");
      this.#ports.progress?.(done, of);
    };
    const { signal } = this.#encryption = new AbortController();
    const prepare = () => this.#prepared ?? this.#client.prepare(this.#settings.contest, this.#choice, progress, { signal, label: this.#settings.label });
    const prepared = await this.#duringReview(prepare);
    if (!prepared) return;
    this.#prepared = prepared;
    this.#on("encrypted");
  }
  /** A ballot is sent or opened, never both. */
  #takePrepared() {
    const ballot = this.#prepared;
    this.#prepared = void 0;
    return ballot;
  }
  /** Somebody sent a copy first. The voter sees the new commitment, and confirms again (CHK-4). */
  async #replaceCopied() {
    this.#ports.kept.forget();
    this.refused.push(this.ballot.code);
    this.#ports.reportCopy().catch(() => {
    });
    this.#on("copied");
    if (this.state.stage === "encrypting") await this.#encrypt();
  }
  /** Return the result of a call; nothing if it fails, or if the voter has left this review meanwhile. */
  async #duringReview(call) {
    const [review2, isInStage] = [this.#reviews, this.#whileInStage()];
    const isWanted = () => review2 === this.#reviews && isInStage();
    try {
      const result = await this.#persistently(call, isWanted);
      if (isWanted()) return result;
    } catch (error) {
      if (isWanted()) this.#on("failed", { error });
    }
  }
  /** Take a receipt that has been checked, with all that a reloaded page must say about it. */
  async #keepReceipt({ code, reference, sections, weight }, which) {
    this.receipt = { code, reference, sections, weight };
    await this.#ports.keptReceipt.keep({ receipt: this.receipt, refused: this.refused, which });
  }
  /** @returns {Promise<boolean>} Whether this tab has shown the voter's receipt before, and does so again. */
  async #showKeptReceipt() {
    const shown2 = await this.#ports.keptReceipt.read();
    if (!shown2) return false;
    this.receipt = shown2.receipt;
    this.refused = shown2.refused;
    return this.#on("found", { evidence: "receipt", which: shown2.which, taken: !this.#ports.kept.any });
  }
  /** The register has the voter's mark: find out whether one of the ballots that this browser has sent is in the box. */
  async #recall() {
    if (this.state.stage !== "recalling") return;
    try {
      await this.#persistently(() => this.#open());
      const restored = (await this.#ports.kept.read()).map((bytes) => this.#client.restore(bytes));
      const sent = (await Promise.all(restored)).filter(({ code }) => code !== this.ballot?.code);
      for (const ballot of sent) {
        const { recorded, receipt } = await this.#persistently(() => this.#client.outcome(ballot));
        if (!recorded) continue;
        const which = sent.length === 1 ? "only" : ballot === sent.at(-1) ? "last" : "older";
        if (receipt) await this.#keepReceipt({ ...ballot, ...receipt }, this.state.confirmed ? "older" : which);
        return this.#on("found", { evidence: receipt ? "receipt" : "log", which });
      }
      this.#on("notFound", { sought: sent.length || this.ballot ? "missing" : "unread" });
    } catch (error) {
      this.#on("notFound", { sought: "unread", error });
    }
  }
  /** Load and check the election, unless that has succeeded or is under way. */
  #open() {
    return this.#opened ??= this.#client.open(this.#settings.election).catch((error) => {
      this.#opened = void 0;
      throw error;
    });
  }
  /** Repeat a call until it has an answer, or until the page has moved on. */
  async #persistently(call, isWanted = this.#whileInStage()) {
    for (; ; ) {
      try {
        return await call();
      } catch (error) {
        if (!error.passing || !isWanted()) throw error;
        this.#on("silence");
        await this.#ports.pause(MILLISECONDS_BETWEEN_TRIALS);
        if (!isWanted()) throw error;
      }
    }
  }
  #whileInStage() {
    const { stage } = this.state;
    return () => this.state.stage === stage;
  }
  /** @returns {boolean} Whether the event was heeded. */
  #on(event, facts) {
    const before = this.state;
    this.state = next(before, event, facts);
    if (this.state === before) return false;
    const { hold, announce, changed } = this.#ports;
    if (this.view.held) hold(true);
    const isLastWord = isSettled(this.state) && (this.state.stage !== before.stage || event === "taken");
    if (isLastWord || event === "copied") announce();
    if (this.state.signedOut || this.state.evidence && this.#settings.last) this.#ports.credential.forget();
    if (this.state.signedOut) this.#ports.keptReceipt.forget();
    hold(this.view.held);
    changed();
    return true;
  }
};

// src/evote/web/_hosting/screens/static/kept.js
var IV_BYTES = 12;
var KEY_BYTES = 32;
var Kept = class {
  /** What this page has added, sealed, whatever the browser keeps. @type {string[]} */
  #added = [];
  /** What this page knows of, sealed. Whatever another tab has added since is that tab's to forget. @type {Set<string>} */
  #known;
  /**
   * @param {Storage} storage
   * @param {string} name Of this voter's items for one contest; the site makes it.
   * @param {string} key 32 bytes, likewise; secret.
   */
  constructor(storage2, name, key) {
    this.storage = storage2;
    this.name = name;
    this.key = key;
    this.#known = new Set(this.#sealed);
  }
  /** All items, sealed; the newest last. @returns {string[]} */
  get #sealed() {
    let stored = [];
    try {
      stored = JSON.parse(this.storage.getItem(this.name) ?? "[]");
    } catch {
    }
    return [.../* @__PURE__ */ new Set([...stored, ...this.#added])];
  }
  /** @param {string[]} sealed */
  #store(sealed) {
    try {
      if (sealed.length) this.storage.setItem(this.name, JSON.stringify(sealed));
      else this.storage.removeItem(this.name);
    } catch {
    }
  }
  /** Whether there are any. */
  get any() {
    return this.#sealed.length > 0;
  }
  #cipher = async () => crypto.subtle.importKey("raw", readHex(this.key), "AES-GCM", false, ["encrypt", "decrypt"]);
  /** @returns {Promise<Uint8Array[]>} The newest last; none that somebody has changed. */
  async read() {
    const items = this.#sealed;
    for (const one of items) this.#known.add(one);
    const key = await this.#cipher();
    const open2 = async (sealed) => {
      const bytes = readBase64url(sealed);
      const iv = bytes.slice(0, IV_BYTES);
      return new Uint8Array(await crypto.subtle.decrypt({ name: "AES-GCM", iv }, key, bytes.slice(IV_BYTES)));
    };
    const opened = await Promise.all(items.map((one) => open2(one).catch(() => void 0)));
    return opened.filter(Boolean);
  }
  /** @param {Uint8Array} item */
  async add(item) {
    const iv = crypto.getRandomValues(new Uint8Array(IV_BYTES));
    const encrypted = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await this.#cipher(), item);
    const sealed = base64url(concat(iv, new Uint8Array(encrypted)));
    this.#added.push(sealed);
    this.#known.add(sealed);
    this.#store(this.#sealed);
  }
  /** Erase what this page has found, read or added. */
  forget() {
    this.#added = [];
    this.#store(this.#sealed.filter((one) => !this.#known.has(one)));
  }
};
var KeptReceipt = class {
  #kept;
  /** @param {Storage} storage The tab's. @param {string} place As for the voter's ballots. @param {string} key Ends with the session. */
  constructor(storage2, place, key) {
    this.#kept = new Kept(storage2, `evote:receipt:${place}`, key);
  }
  get any() {
    return this.#kept.any;
  }
  /** @returns {Promise<object | undefined>} What `keep` was given. */
  async read() {
    const [bytes] = await this.#kept.read();
    return bytes && JSON.parse(new TextDecoder().decode(bytes));
  }
  /** @param {object} shown */
  async keep(shown2) {
    this.forget();
    await this.#kept.add(new TextEncoder().encode(JSON.stringify(shown2)));
  }
  forget() {
    this.#kept.forget();
  }
};
var KeptCredential = class {
  #kept;
  /** @param {Storage} storage The tab's. @param {string} key The site derives it from the session. */
  constructor(storage2, key) {
    this.#kept = new Kept(storage2, "evote:credential", key);
  }
  /** @returns {Promise<object | undefined>} What `Client.useCredential` takes. */
  async read() {
    const [bytes] = await this.#kept.read();
    return bytes && { publicKey: bytes.slice(0, KEY_BYTES), secret: bytes.slice(KEY_BYTES) };
  }
  /** @param {{ publicKey: Uint8Array, secret: object }} credential From `Client.useCode`; kept only if it is extractable. */
  async keep({ publicKey, secret }) {
    this.forget();
    if (secret instanceof Uint8Array) await this.#kept.add(concat(publicKey, secret));
  }
  forget() {
    this.#kept.forget();
  }
};

// src/evote/web/_hosting/screens/static/qr-picture.js
var worker;
var last = Promise.resolve();
async function qrPicture(text2) {
  worker ??= new Worker(new URL("./qr-worker.js", import.meta.url), { type: "module" });
  const ask = () => new Promise((onmessage, onerror) => Object.assign(worker, { onmessage, onerror }).postMessage(text2));
  const { data } = await (last = last.then(ask, ask));
  return new DOMParser().parseFromString(data, "image/svg+xml").documentElement;
}

// src/evote/web/_hosting/screens/static/recap.js
var find2 = (selector, within = document) => within.querySelector(selector);
async function auditCode(code) {
  return code && { text: code, picture: await qrPicture(code).catch(() => "") };
}
function drawAuditCode(selector, { text: text2 = "", picture = "" } = {}) {
  find2(`${selector} .qr`)?.replaceChildren(picture);
  find2(`${selector} .as-text`)?.replaceChildren(text2);
}
function drawRecap(stage, place) {
  const ready = stage === "reviewing";
  find2(".preparing").hidden = stage !== "checking";
  find2(".confirm").hidden = !ready;
  find2(".commitment")?.toggleAttribute("hidden", !ready);
  const status = find2("#encryption-status");
  status.textContent = status.dataset[stage] ?? "";
  if (stage !== "encrypting") find2("#progress").value = 0;
  if (!place) return;
  for (const one of document.querySelectorAll("#recap .as")) {
    one.hidden = one.classList.contains("heavy") !== place.weight > 1;
    find2(".voter", one).textContent = place.voter;
  }
  find2("#recap .weight").textContent = place.weight;
  find2("#recap .rare").hidden = !place.rare;
}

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
var written = (time) => tell(time, offsetAt(time)) + zoneNote(time);

// src/evote/web/_hosting/screens/static/receipt.js
var UNAUTHORIZED = 401;
var find3 = (selector) => document.querySelector(`#receipt ${selector}`);
var SAMPLE = { code: "0000-0000-0000", reference: "A".repeat(159), sections: ["–"], weight: 2 };
function draw({ code, reference, sections, weight }, time) {
  find3(".code").textContent = code;
  find3(".reference").replaceChildren(...withHyphensKept(reference));
  find3(".counted dd").textContent = sections.join(", ");
  find3(".counted").hidden = !sections.length;
  find3(".weighs dd").textContent = weight;
  find3(".weighs").hidden = !(weight > 1);
  find3(".when time").textContent = time ? written(time) : "";
  find3(".when").hidden = !time;
  const facts = [...document.querySelectorAll("#receipt dl > :not([hidden], .own)")];
  const parts = [
    [document.querySelector(".organiser"), find3(".voted-now p"), ...document.querySelectorAll(".test, .server-key")],
    [find3(".code-label"), find3(".code")],
    ...facts.map((one) => [...one.children]),
    [find3(".where-to-check"), find3(".left-out")],
    ...[...document.querySelectorAll("#refused:not([hidden])")].map((one) => [one])
  ];
  const lines = parts.flatMap((part) => [...part.filter(Boolean).map((one) => one.textContent.trim()), ""]);
  URL.revokeObjectURL(find3(".save").href);
  find3(".save").href = URL.createObjectURL(new Blob(["\uFEFF", lines.join("\n")], { type: "text/plain;charset=utf-8" }));
}
async function drawQr({ reference }) {
  find3(".qr").replaceChildren();
  const text2 = qrText(reference, location.origin + document.body.dataset.path);
  find3(".qr").replaceChildren(await qrPicture(text2));
}
function loadFont(kind) {
  const sample = Object.assign(document.createElement("p"), { className: `unseen ${kind}`, textContent: SAMPLE.code });
  document.body.appendChild(sample).getBoundingClientRect();
  sample.remove();
}
function withHyphensKept(reference) {
  const unbroken = (textContent) => Object.assign(document.createElement("span"), { textContent });
  return reference.split(/(-+.)/).map((part) => part.startsWith("-") ? unbroken(part) : part);
}
async function rehearse() {
  const fonts = ["code", "reference"].map((kind) => () => loadFont(kind));
  for (const part of [() => drawQr(SAMPLE), ...fonts, () => draw(SAMPLE, now())]) {
    await new Promise((go) => setTimeout(go, 20));
    await part();
  }
}
function erase() {
  URL.revokeObjectURL(find3(".save")?.href);
  const section = document.querySelector("#receipt");
  section.hidden = true;
  section.replaceChildren();
}
var openCheck = () => open(`${document.body.dataset.path}proof/`, find3(".reference").textContent);
function markTaken() {
  for (const one of document.querySelectorAll("#receipt .onward")) one.classList.remove("second");
}
function offer(done) {
  const onward = [...document.querySelectorAll("#receipt .onward, #sign-out")];
  const labels = onward.map((one) => one.textContent);
  for (const one of document.querySelectorAll("#receipt .onward")) one.classList.add("second");
  const taken = () => {
    find3(".unsaved")?.toggleAttribute("hidden", true);
    for (const [i, one] of onward.entries()) {
      one.textContent = labels[i];
      one.classList.remove("second");
    }
    done();
  };
  for (const one of onward)
    one.addEventListener("click", (event) => {
      if (!("keep" in document.body.dataset) || document.querySelector("#receipt").hidden) return;
      if (!find3(".unsaved").hidden && event.detail < 2) return done();
      event.preventDefault();
      one.closest("[popover]")?.togglePopover?.(false);
      find3(".unsaved").hidden = false;
      find3(".unsaved").scrollIntoView({ block: "nearest" });
      one.textContent = one.dataset.unsaved;
      one.classList.add("second");
    });
  find3(".save").addEventListener("click", () => {
    find3(".saved").hidden = false;
    taken();
  });
  for (const one of document.querySelectorAll(".print")) one.addEventListener("click", () => print());
  addEventListener("beforeprint", () => find3(".evidence")?.toggleAttribute("open", true));
  addEventListener("afterprint", () => find3(".unsaved")?.replaceChildren(find3(".unsaved").dataset.printed));
  find3(".open").addEventListener("click", openCheck);
  for (const [button, place] of [[".copy", ".reference"], [".copy-code", ".code"]])
    find3(button).addEventListener("click", async ({ target }) => {
      const copied = await copy2(find3(place));
      target.textContent = copied ? target.dataset.done : target.dataset.failed;
      if (copied && place === ".reference") taken();
    });
  find3(".attendance form")?.addEventListener("submit", sendAttendance);
}
async function copy2(place) {
  try {
    await navigator.clipboard.writeText(place.textContent);
    return true;
  } catch {
    getSelection().selectAllChildren(place);
    return document.execCommand("copy");
  }
}
async function sendAttendance(event) {
  event.preventDefault();
  const form2 = event.target;
  const [button, status] = [form2.querySelector("button"), form2.querySelector("[role=status]")];
  const text2 = (name) => form2.querySelector("template").content.querySelector(name).cloneNode(true);
  if (button.ariaDisabled) return;
  button.ariaDisabled = "true";
  status.replaceChildren(text2(".sending"));
  try {
    const answer = await fetch(form2.action, { method: "POST", body: new URLSearchParams(new FormData(form2)), redirect: "manual" });
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    status.replaceChildren(answer.type === "opaqueredirect" || answer.status === UNAUTHORIZED ? text2(".ended") : page.querySelector("#mailing") ?? text2(".unknown"));
  } catch {
    status.replaceChildren(text2(".unknown"));
  }
  button.ariaDisabled = null;
}

// src/evote/web/_hosting/screens/static/slips.js
var MILLISECONDS_TO_SEE_IT = 500;
var MILLISECONDS_UNDER_A_FINGER = 1500;
var PIXELS_OF_DRIFT = 48;
function onDeliberatePress(button, act) {
  let pressed = { clientX: -Infinity, clientY: -Infinity };
  let place = "";
  let timer;
  let frame = 0;
  let isKeyMeant = false;
  const isWaiting = () => button.hasAttribute("aria-disabled") || placeOf(button) !== place;
  function wait() {
    const { left, right, top, bottom } = button.getBoundingClientRect();
    const { clientX: x, clientY: y } = pressed;
    const isUnderFinger = Math.max(left - x, x - right, top - y, y - bottom) < PIXELS_OF_DRIFT;
    place = placeOf(button);
    isKeyMeant = false;
    button.setAttribute("aria-disabled", "true");
    clearTimeout(timer);
    timer = setTimeout(() => button.removeAttribute("aria-disabled"), isUnderFinger ? MILLISECONDS_UNDER_A_FINGER : MILLISECONDS_TO_SEE_IT);
  }
  function watch() {
    cancelAnimationFrame(frame);
    if (!button.offsetParent) return;
    if (placeOf(button) !== place) wait();
    frame = requestAnimationFrame(watch);
  }
  addEventListener("pointerdown", (event) => pressed = event, { capture: true, passive: true });
  button.addEventListener("pointerdown", () => isWaiting() && wait());
  button.addEventListener("keydown", ({ key, repeat }) => {
    if (!["Enter", " "].includes(key)) return;
    if (isWaiting() || repeat && !isKeyMeant) wait();
    else isKeyMeant = true;
  });
  button.addEventListener("click", ({ detail }) => isWaiting() || detail > 1 ? wait() : act());
  return () => {
    wait();
    watch();
  };
}
function placeOf(element2) {
  const { left, top } = element2.getBoundingClientRect();
  return `${Math.round(left + scrollX)} ${Math.round(top + scrollY)}`;
}

// src/evote/web/_hosting/screens/static/voting-code.js
var find4 = (selector) => document.querySelector(`#letter ${selector}`);
function listenToCode(typed) {
  const field = find4("input");
  find4("button").addEventListener("click", () => typed(field.value));
  field.addEventListener("keydown", ({ key, isComposing }) => key === "Enter" && !isComposing && typed(field.value));
  addEventListener("pagehide", () => field.value = "");
}
function drawCodeField(stage, fault) {
  const field = find4("input");
  if (!field) return;
  if (!["locked", "unlocking"].includes(stage)) field.value = "";
  field.setAttribute("aria-invalid", fault.length > 0);
  find4(".field").classList.toggle("wrong", fault.length > 0);
  find4(".error").replaceChildren(...fault);
  find4("[role=status]").hidden = stage !== "unlocking";
  if (fault.length) field.focus();
}

// src/evote/web/_hosting/screens/static/vote.js
var MILLISECONDS_FOR_A_TOUCH = 100;
var STEPS = { starting: "choice", letter: "choice", choice: "choice", recap: "recap", opened: "recap", sent: "recap", receipt: "", state: "" };
var find5 = (selector, within = document) => within.querySelector(selector);
var all2 = (selector) => document.querySelectorAll(selector);
var settings = JSON.parse(find5("#settings").textContent);
var form = find5("#choice");
var fields = form && [...form.querySelectorAll("input, select")];
var order = new KeptOrder(storage("sessionStorage"), settings.place);
if (form) order.keep(shuffleNames(form, order.read()));
if (settings.voted) order.forget();
var choice = form && choiceIn(form);
var revealing = [...all2("#choice, #recap, #opened")];
var kiosk = document.body.classList.contains("kiosk");
var kept = new Kept(storage(kiosk ? "sessionStorage" : "localStorage"), settings.place, settings.key);
var draft = new Kept(storage("sessionStorage"), "evote:draft", settings.draftKey);
var carriedOver = draft.any ? draft.read().catch(() => []) : [];
draft.forget();
var drawn = () => new Promise((go) => (requestAnimationFrame(() => setTimeout(go)), setTimeout(go, 100)));
var touched = -Infinity;
addEventListener("pointerdown", () => touched = performance.now(), { capture: true, passive: true });
async function calm() {
  await drawn();
  const left = MILLISECONDS_FOR_A_TOUCH - (performance.now() - touched);
  if (left > 0) await new Promise((go) => setTimeout(go, left));
}
var greyConfirm = form && onDeliberatePress(find5(".confirm"), () => controller.confirm());
var shown;
var resumeAtRecap = false;
var listening = form && listenToChoice();
var drawing = Promise.allSettled([listening]);
var controller = new Controller({ ...settings, label: find5("#opened")?.dataset.label }, {
  kept,
  keptReceipt: new KeptReceipt(storage("sessionStorage"), settings.place, settings.receiptKey),
  credential: new KeptCredential(storage("sessionStorage"), settings.credentialKey),
  progress: (done, of) => find5("#progress")?.setAttribute("value", done / of),
  changed: () => drawing = drawing.then(render).catch(console.error),
  hold: (held) => document.body.toggleAttribute("data-keep", held),
  announce: () => dispatchEvent(new Event("news")),
  async connect() {
    const client = new BackgroundClient(settings.api, { voter: settings.voter, holder: settings.holder ?? void 0 });
    await Promise.all([listening, rehearse(), client.verifyDevice()]);
    offer(() => controller.taken());
    if (find5("#letter")) listenToCode((code) => controller.enterCode(code));
    return client;
  },
  pause: (milliseconds) => new Promise((go) => (setTimeout(go, milliseconds), addEventListener("online", go, { once: true }))),
  reportCopy: () => fetch(`${document.body.dataset.path}copied/`, { method: "POST", headers: { "X-CSRFToken": find5("[name=csrfmiddlewaretoken]").value } })
});
addEventListener("signedout", signedOut);
addEventListener("pagehide", () => controller.left());
find5("#evidence a").addEventListener("click", () => controller.taken());
for (const link of all2("a[hreflang]")) link.addEventListener("click", changeLanguage);
controller.start();
function storage(name) {
  try {
    return window[name];
  } catch {
    return void 0;
  }
}
function signedOut() {
  controller.signedOut();
  if (controller.receipt) erase();
}
async function listenToChoice() {
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (!choice.check()) return;
    await drawn();
    review();
  });
  find5(".back").addEventListener("click", back);
  history.replaceState("choice", "");
  addEventListener("popstate", ({ state }) => state === "choice" && back());
  for (const [button, action] of [["#audit", "audit"], ["#without-name", "hideName"], ["#after-audit", "again"]])
    find5(button)?.addEventListener("click", ({ detail }) => detail < 2 && controller[action]());
  const [carried] = await carriedOver;
  if (!carried) return;
  restoreFields(fields, carried.subarray(1));
  form.dispatchEvent(new Event("input", { bubbles: true }));
  resumeAtRecap = Boolean(carried[0]);
}
function review() {
  if (controller.state.stage === "loading") {
    resumeAtRecap = true;
    find5("#not-ready").hidden = false;
    find5("#not-ready").scrollIntoView({ block: "nearest" });
    return;
  }
  if (controller.state.stage !== "choosing" || !choice.check()) return;
  find5(".chosen").replaceChildren(...choice.recap());
  history.pushState("recap", "");
  controller.review(choice.value());
}
function back() {
  if (!controller.back()) return;
  history.replaceState("choice", "");
  drawing.then(() => (find5("input:checked", form) ?? find5("input", form)).focus());
}
async function changeLanguage(event) {
  const { href } = event.currentTarget;
  const { part } = controller.view;
  if (!["choice", "recap", "opened", "receipt"].includes(part) || controller.state.signedOut) return;
  event.preventDefault();
  if (part === "receipt") {
    delete document.body.dataset.keep;
  } else {
    draft.forget();
    await draft.add(Uint8Array.of(part !== "choice", ...statesOf(fields)));
  }
  location.assign(href);
}
async function render() {
  const { state: { stage }, commitment, opening } = controller;
  const [commitmentCode, openingCode] = await Promise.all(settings.audit ? [commitment, opening].map(auditCode) : []);
  if (stage !== shown && stage === "reviewing") await calm();
  if (controller.state.stage !== stage) return;
  if (stage !== shown && controller.view.part === "receipt") await drawReceipt(stage === "recorded" ? now() : void 0);
  const { state, view: view2 } = controller;
  if (state.stage !== stage || controller.commitment !== commitment || controller.opening !== opening) return;
  if (["sent", "receipt", "state"].includes(view2.part)) for (const one of revealing) one.remove();
  else if (!form.isConnected) find5("#sent").before(...revealing.map((one) => Object.assign(one, { hidden: true })));
  drawAuditCode("#commitment-code", commitmentCode);
  drawAuditCode("#opening-code", openingCode);
  find5("#named")?.toggleAttribute("hidden", !controller.isOpeningNamed);
  drawCodeField(stage, sentences(view2.codeFault));
  drawNotice(view2);
  drawRefused(state.signedOut && state.evidence ? [] : controller.refused);
  drawPanel(view2.panel);
  drawActivity(view2.activity);
  find5("#signed-out").hidden = !view2.saysSignedOut;
  if (stage === shown && !find5(`#${view2.part}`).hidden) return;
  shown = stage;
  if (view2.offersFile) find5("#evidence a").href = URL.createObjectURL(new Blob([controller.ballot.bytes], { type: "application/json" }));
  find5("#evidence").hidden = !view2.offersFile;
  if (view2.part === "recap") drawRecap(stage, controller.place);
  show(view2.part);
  if (stage === "reviewing") greyConfirm();
  if (view2.part === "receipt") receiptShown();
  if (stage === "choosing" && resumeAtRecap) {
    resumeAtRecap = false;
    find5("#not-ready").hidden = true;
    review();
  }
}
function receiptShown() {
  order.forget();
  if (controller.state.taken) markTaken();
}
var text = (name) => find5(`[data-for="${name}"]`, find5("#texts").content).cloneNode(true);
var sentences = (names) => names.flatMap((name) => [text(name), " "]);
function drawRefused(codes) {
  find5("#refused").hidden = !codes.length;
  find5("#refused code").textContent = codes.map((code) => `(BAL-4) ${code}`).join(", ");
}
function drawNotice({ tone, notice, check }) {
  const alert = find5("#alert");
  const said = `${notice} ${check}`;
  if (alert.dataset.said === said) return;
  alert.dataset.said = said;
  alert.replaceChildren(...sentences(notice), check ? `(${check})` : "");
  alert.className = `notice ${tone}`;
  alert.hidden = !notice.length;
  if (notice.length) scrollTo(0, 0);
  if (notice.includes("BOX-16")) drawSuspensionReason().catch(() => {
  });
}
async function drawSuspensionReason() {
  const page = new DOMParser().parseFromString(await (await fetch(location.pathname)).text(), "text/html");
  find5("#alert").append(find5("#suspension-reason", page)?.textContent ?? "");
}
function drawActivity(activity) {
  find5(".working")?.toggleAttribute("hidden", !activity.length);
  find5(".working label")?.replaceChildren(...sentences(activity));
}
function drawPanel(panel) {
  if (panel) find5("nav [aria-current]")?.parentElement.querySelector(".state").replaceWith(text(panel));
}
async function drawReceipt(time) {
  await calm();
  const [heading, line] = controller.view.headline.map(text);
  find5(".voted-now h1").replaceChildren(heading);
  find5(".voted-now p").replaceChildren(line);
  drawQr(controller.receipt).catch(console.error);
  try {
    draw(controller.receipt, time);
  } catch (error) {
    console.error(error);
  }
  await calm();
}
function show(part) {
  if (!find5(`#${part}`).hidden) return;
  const afterLetter = find5("#letter")?.hidden === false;
  for (const one of Object.keys(STEPS)) find5(`#${one}`)?.toggleAttribute("hidden", one !== part);
  find5("#heading").hidden = part === "receipt";
  find5(".steps")?.toggleAttribute("hidden", part === "state");
  const step = STEPS[part];
  find5("#grace")?.toggleAttribute("hidden", !step);
  for (const one of all2("[data-step]")) one.removeAttribute("aria-current");
  find5(`[data-step="${step}"]`)?.setAttribute("aria-current", "step");
  find5("[data-step=choice]")?.classList.toggle("done", step !== "choice");
  if (part !== "choice" || afterLetter) scrollTo(0, 0);
  find5(part === "state" || afterLetter ? "#heading h1" : `#${part} [tabindex]`)?.focus({ preventScroll: true });
}

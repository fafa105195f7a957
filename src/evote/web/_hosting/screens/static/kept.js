// SPDX-License-Identifier: GPL-3.0-or-later
// What a page keeps for a later one: ballots that were sent and whose receipt is not saved yet, the receipt that a tab has
// shown, a choice while the language changes, or the key that a voting code gives.
// Files of a browser hold for long what was erased. So these lie there under a name that tells nobody whose they are, and
// sealed: the site gives the key to this voter's page, and no file has it.

import { base64url, concat, readBase64url, readHex } from "../client/bytes.js";

const IV_BYTES = 12;
const KEY_BYTES = 32;

export class Kept {
  /** What this page has added, sealed, whatever the browser keeps. @type {string[]} */
  #added = [];
  /** What this page knows of, sealed. Whatever another tab has added since is that tab's to forget. @type {Set<string>} */
  #known;

  /**
   * @param {Storage} storage
   * @param {string} name Of this voter's items for one contest; the site makes it.
   * @param {string} key 32 bytes, likewise; secret.
   */
  constructor(storage, name, key) {
    this.storage = storage;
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
      // this browser keeps nothing
    }
    return [...new Set([...stored, ...this.#added])];
  }

  /** @param {string[]} sealed */
  #store(sealed) {
    try {
      if (sealed.length) this.storage.setItem(this.name, JSON.stringify(sealed));
      else this.storage.removeItem(this.name);
    } catch {
      // the page still has what it added
    }
  }

  /** Whether there are any. */
  get any() {
    return this.#sealed.length > 0;
  }

  #cipher = async () => crypto.subtle.importKey("raw", readHex(this.key), "AES-GCM", false, ["encrypt", "decrypt"]);

  /** @returns {Promise<Uint8Array[]>} The newest last; none that somebody has changed. */
  async read() {
    const items = this.#sealed; // before anything is awaited: the caller may erase them at once
    for (const one of items) this.#known.add(one);
    const key = await this.#cipher();
    const open = async (sealed) => {
      const bytes = readBase64url(sealed);
      const iv = bytes.slice(0, IV_BYTES);
      return new Uint8Array(await crypto.subtle.decrypt({ name: "AES-GCM", iv }, key, bytes.slice(IV_BYTES)));
    };
    const opened = await Promise.all(items.map((one) => open(one).catch(() => undefined)));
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
}

/** The receipt that this tab has shown for one ballot page. The service keeps none, and issues none after the closing. */
export class KeptReceipt {
  #kept;

  /** @param {Storage} storage The tab's. @param {string} place As for the voter's ballots. @param {string} key Ends with the session. */
  constructor(storage, place, key) {
    this.#kept = new Kept(storage, `evote:receipt:${place}`, key);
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
  async keep(shown) {
    this.forget();
    await this.#kept.add(new TextEncoder().encode(JSON.stringify(shown)));
  }

  forget() {
    this.#kept.forget();
  }
}

/** The voter's key, for the other ballots of this tab and session. The voting code is never kept. */
export class KeptCredential {
  #kept;

  /** @param {Storage} storage The tab's. @param {string} key The site derives it from the session. */
  constructor(storage, key) {
    this.#kept = new Kept(storage, "evote:credential", key); // the storage may be another site's too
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
}

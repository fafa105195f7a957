// SPDX-License-Identifier: GPL-3.0-or-later
// Ballots that were sent, until the voter has the acknowledgement: so that a page that was closed can ask for it.
// Files of a browser hold for long what was erased. So the ballots lie there under a name that tells nobody whose they
// are, and sealed: the site gives the key to this voter's page, and no file has it.

import { base64url, concat, readBase64url, readHex } from "/static/client/bytes.js";

const IV_BYTES = 12;

export class Kept {
  /** What this page has sent, sealed, whatever the browser keeps. @type {string[]} */
  #sent = [];

  /**
   * @param {string} name Of this voter's ballots for one contest; the site makes it.
   * @param {string} key 32 bytes, likewise; secret.
   */
  constructor(name, key) {
    this.name = name;
    this.key = key;
  }

  /** On a machine that voters share nothing outlives the window. */
  get #place() {
    return document.body.classList.contains("kiosk") ? sessionStorage : localStorage;
  }

  /** All ballots, sealed; the newest last. @returns {string[]} */
  get #sealed() {
    let stored = [];
    try {
      stored = JSON.parse(this.#place.getItem(this.name) ?? "[]");
    } catch {
      // this browser keeps nothing
    }
    return [...new Set([...stored, ...this.#sent])];
  }

  /** Whether there are any. */
  get any() {
    return this.#sealed.length > 0;
  }

  #cipher = async () => crypto.subtle.importKey("raw", readHex(this.key), "AES-GCM", false, ["encrypt", "decrypt"]);

  /** @returns {Promise<Uint8Array[]>} The newest last; none that somebody has changed. */
  async read() {
    const key = await this.#cipher();
    const open = async (sealed) => {
      const bytes = readBase64url(sealed);
      const iv = bytes.slice(0, IV_BYTES);
      return new Uint8Array(await crypto.subtle.decrypt({ name: "AES-GCM", iv }, key, bytes.slice(IV_BYTES)));
    };
    const opened = await Promise.all(this.#sealed.map((one) => open(one).catch(() => undefined)));
    return opened.filter(Boolean);
  }

  /** @param {Uint8Array} ballot Keep it, if it is not kept already. */
  async add(ballot) {
    if ((await this.read()).some((one) => base64url(one) === base64url(ballot))) return;
    const iv = crypto.getRandomValues(new Uint8Array(IV_BYTES));
    const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await this.#cipher(), ballot);
    this.#sent.push(base64url(concat(iv, new Uint8Array(sealed))));
    try {
      this.#place.setItem(this.name, JSON.stringify(this.#sealed));
    } catch {
      // the page still has it
    }
  }

  forget() {
    this.#sent = [];
    try {
      this.#place.removeItem(this.name);
    } catch {
      // nothing is kept
    }
  }
}

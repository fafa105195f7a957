// SPDX-License-Identifier: GPL-3.0-or-later
// Decides when a page's voter is gone, from what the tabs, the server and the clock say. It touches no DOM.

const ENDED = "ended ";
const MILLISECONDS_OF_WARNING = 60_000;
/** How long a voter who has signed out is still told, without their name, what became of a ballot. */
export const MILLISECONDS_TO_READ = 30_000;

/**
 * @typedef {object} Page
 * @property {() => boolean} isHeld Whether it has yet to tell what became of a ballot, or offers the only copy of one.
 * @property {() => boolean} canSignOut
 * @property {(soon: boolean) => void} warn Of the end of an idle session.
 * @property {(isActive: boolean) => void} ask Ask the server who is signed in. An active voter's session is prolonged.
 * @property {(idle: boolean) => void} signOut Sign out, and go to the page that says so.
 * @property {() => void} signOutInPlace
 * @property {() => void} clear Take away all that tells who was there, or what they chose.
 * @property {(idle: boolean) => void} leave Go away; `idle` if this page has signed out for that reason.
 */

/**
 * Return who the other tabs say is signed in, or "".
 *
 * @param {{ who: string, active: string }} entries
 * @param {number} length Of a session. Whoever was idle for longer is forgotten.
 * @param {Pick<Storage, "getItem" | "removeItem">} storage
 */
export function sharedVoter(entries, length, storage) {
  if (Date.now() - Number(storage.getItem(entries.active)) > length) storage.removeItem(entries.who);
  return voterIn(storage.getItem(entries.who));
}

/** Return the voter in the tabs' entry, unless they have signed out. @param {string | null} entry */
export const voterIn = (entry) => (!entry || entry.startsWith(ENDED) ? "" : entry);

export class Session {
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
  constructor({ who, length, isRevisited, stays = false, entries }, storage, page) {
    this.#who = who;
    this.#length = length;
    this.#stays = stays;
    this.#entries = entries;
    this.#storage = storage;
    this.#page = page;
    const isNew = Boolean(who) && this.#shared !== who;
    // A page for nobody may be where an idle tab has just gone.
    if (isNew || (!isRevisited && (who || !stays))) this.#touch();
    this.#share();
    // The page may have been on its way while its voter left.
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
    this.look(); // timers may have slept
    this.#seen = Date.now();
    if (this.#stage === "watching") this.#touch();
  }

  /** The server has said who is signed in. @param {string} who */
  answered(who) {
    this.#who ??= who;
    if (who === this.#who) {
      if (this.#stage === "watching") this.#share();
    } else {
      this.#end = who ? "replaced" : this.#end || "ended";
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
    if (idle < 0) this.#touch(); // the clock was set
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
    if (this.#who !== undefined && voterIn(shared) && shared !== this.#who) return "replaced";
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
    // An answer that came after the end must be read. An idle voter may come back for it, unless the next one is there.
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
}

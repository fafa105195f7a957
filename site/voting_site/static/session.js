// SPDX-License-Identifier: GPL-3.0-or-later
// The idle time-out: sign out once nobody has done anything for a while, in any tab. It touches no DOM.

const MILLISECONDS_TO_SIGN_OUT = 30_000;

export class IdleTimer {
  /** The name of the storage's entry "WHO TIME", or "ended WHO". */
  #entry;
  #who;
  #length;
  #storage;
  #page;
  /** When the server last heard of this page; it counts requests alone. */
  #told = Date.now();
  /** When there was last something to read or do on this page. */
  #seen = 0;
  /** When the voter asked to sign out here. They may still choose to stay on a page that warns them. */
  #asked = 0;
  /** @type {"watching" | "staying" | "gone"} */
  #stage = "watching";

  /**
   * @param {{ who: string, length: number, reloaded: boolean, prefix?: string }} session `who` stands for this sign-in, and
   *   tells no name; `length` is in milliseconds. A reload is no sign of life. `prefix` keeps the sessions of votes apart.
   * @param {Storage} storage Shared by the tabs.
   * @param {object} page
   * @param {() => boolean} page.isHeld Whether it shows what cannot be had again.
   * @param {(soon: boolean) => void} page.warn
   * @param {() => void} page.keepAlive
   * @param {() => void} page.signOut Sign out, and go to the page that says so.
   * @param {() => Promise<unknown>} page.signOutInPlace
   * @param {() => void} page.signedOut The session is over, and the page stays.
   * @param {(idle: boolean) => void} page.leave Go away; `idle` unless the session ended in another tab.
   */
  constructor({ who, length, reloaded, prefix = "" }, storage, page) {
    this.#entry = `${prefix}active`;
    this.#who = who;
    this.#length = length;
    this.#storage = storage;
    this.#page = page;
    if (!reloaded || this.#last[0] !== who) this.#active();
  }

  /** Somebody has done something. */
  renew() {
    this.#seen = Date.now();
    if (this.#stage === "watching" && this.#last[0] === this.#who) this.#active();
  }

  /** There is something new to read: it has as long as a page that was just opened. */
  news() {
    if (this.#page.isHeld()) this.look(); // timers may have slept
    this.renew();
  }

  asked() {
    this.#asked = Date.now();
  }

  /**
   * The page is being left. If that is for a sign-out, the other tabs follow, whatever the server answers.
   *
   * @returns {boolean} Whether it is.
   */
  left() {
    const isSigningOut = Math.abs(Date.now() - this.#asked) < MILLISECONDS_TO_SIGN_OUT;
    if (isSigningOut && this.#last[0] === this.#who) this.#storage.removeItem(this.#entry);
    return isSigningOut;
  }

  /** Call this every second. */
  look() {
    if (this.#stage === "gone") return;
    const [latest, since] = this.#last;
    const idle = Date.now() - since;
    const left = latest !== this.#who; // perhaps somebody else has signed in
    if (!left && idle < 0) return this.#active(); // the clock was set
    const over = this.#stage === "staying" || left || idle > this.#length;
    this.#page.warn(!over && idle >= this.#length - Math.min(60_000, this.#length / 2));
    if (over) return this.#page.isHeld() ? this.#stay(left) : this.#leave(left);
    if (idle < this.#length / 4 && Date.now() - this.#told > this.#length / 4) {
      this.#told = Date.now();
      this.#page.keepAlive();
    }
  }

  get #last() {
    return (this.#storage.getItem(this.#entry) ?? "").split(" ");
  }

  #active() {
    this.#storage.setItem(this.#entry, `${this.#who} ${Date.now()}`);
  }

  #stay(left) {
    if (this.#stage === "staying") return;
    this.#stage = "staying";
    if (!left) {
      this.#storage.setItem(this.#entry, `ended ${this.#who}`);
      this.#page.signOutInPlace().catch(() => {}); // the server ends the session by itself
    }
    this.#page.signedOut();
  }

  #leave(left) {
    if (this.#stage === "staying" && Math.abs(Date.now() - this.#seen) <= this.#length) return;
    if (left && Math.abs(Date.now() - this.#asked) < MILLISECONDS_TO_SIGN_OUT) return;
    const idle = this.#stage === "staying" && this.#last[1] === this.#who; // and nobody has signed in since
    this.#stage = "gone";
    if (left) return this.#page.leave(idle);
    this.#storage.removeItem(this.#entry);
    this.#page.signOut();
  }
}

// SPDX-License-Identifier: Apache-2.0
// Ed25519 signing keys. Verification is that of the voter's client, which follows ENC-4.

import { getPublicKeyAsync, signAsync } from "../../src/vendor/noble-ed25519.js";
import { framedDigest } from "./hashing.js";

export class SigningKey {
  #seed;

  /** Use `SigningKey.of`. @param {Uint8Array} seed @param {Uint8Array} publicKey */
  constructor(seed, publicKey) {
    this.#seed = seed;
    this.public = publicKey;
  }

  /** @param {Uint8Array} seed 32 secret bytes. */
  static async of(seed) {
    return new SigningKey(seed, await getPublicKeyAsync(seed));
  }

  /** Return a secret key for another purpose, which reveals nothing of this one. @param {string} domain */
  derive(domain) {
    return framedDigest(domain, [this.#seed]);
  }

  /** @param {Uint8Array} message @returns {Promise<Uint8Array>} */
  sign(message) {
    return signAsync(message, this.#seed);
  }
}

// SPDX-License-Identifier: Apache-2.0
// Authenticated encryption between two participants of a key generation: X25519, then ChaCha20-Poly1305 (DKG).

import { hex } from "../../../src/bytes.js";
import { chacha20poly1305, x25519 } from "../../vendor/noble.js";
import { framedDigest } from "../hashing.js";
import { toNumber } from "../numbers.js";

export const TAG_BYTES = 16;
/** A fixed nonce is safe because each derived key encrypts one message. */
const NONCE = new Uint8Array(12);

/** Tell whether bytes are a canonical X25519 public key that is not of small order. @param {Uint8Array} key */
export function isEncryptionKey(key) {
  if (key.length !== 32 || toNumber(key.slice().reverse()) >= 2n ** 255n - 19n) return false;
  try {
    // Every secret key is a multiple of the cofactor, so an exchange with any one of them fails on a small order.
    return x25519.getSharedSecret(new Uint8Array(32), key).some(Boolean);
  } catch {
    return false;
  }
}

export class EncryptionKey {
  #secret;
  /** The secret that is shared with each peer. @type {Map<string, Uint8Array>} */
  #shared = new Map();

  /** @param {Uint8Array} secret 32 bytes. */
  constructor(secret) {
    this.#secret = secret;
    this.public = x25519.getPublicKey(secret);
  }

  /**
   * @param {Uint8Array} recipient A key that `isEncryptionKey` accepts.
   * @param {Uint8Array} plaintext
   * @param {Uint8Array[]} context It must never repeat between the same two keys, in either direction.
   */
  encrypt(recipient, plaintext, context) {
    return this.#cipher(recipient, context).encrypt(plaintext);
  }

  /**
   * Return the plaintext; undefined if the ciphertext was altered, or has another sender or context.
   *
   * @param {Uint8Array} sender
   * @param {Uint8Array} ciphertext
   * @param {Uint8Array[]} context
   */
  decrypt(sender, ciphertext, context) {
    const cipher = this.#cipher(sender, context);
    try {
      return cipher.decrypt(ciphertext);
    } catch {
      return undefined;
    }
  }

  /** @param {Uint8Array} peer @param {Uint8Array[]} context */
  #cipher(peer, context) {
    const shared = this.#shared.get(hex(peer)) ?? x25519.getSharedSecret(this.#secret, peer);
    this.#shared.set(hex(peer), shared);
    return chacha20poly1305(framedDigest("evote/v1/circle-box", [shared, ...context]), NONCE);
  }
}

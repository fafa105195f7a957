// SPDX-License-Identifier: Apache-2.0
// For `node --import`: spares the default tier work that no result depends on. The tier e2e runs without it.

import { createHash } from "node:crypto";

import { PublicKey } from "../src/key.js";

// Node's WebCrypto hands each digest to another thread, which costs far more than a short hash.
crypto.subtle.digest = async (name, bytes) => Uint8Array.from(createHash(name.replace("-", "")).update(bytes).digest()).buffer;

// Hundreds of tests read the same few keys and make the same tables. A key that is refused is examined each time.
const [read, keys] = [PublicKey.read, new Map()];
PublicKey.read = async (...given) => {
  const name = JSON.stringify(given);
  if (!keys.has(name)) keys.set(name, await read(...given));
  return keys.get(name);
};

// SPDX-License-Identifier: Apache-2.0
// Tests the browser before the voter chooses, so that no feature turns out to be missing after a ballot is sent.

import { power } from "./arithmetic.js";
import { hex, readHex, utf8 } from "./bytes.js";
import { verifyByPoints } from "./ed25519.js";
import { DeviceError } from "./errors.js";
import { sha256 } from "./hashes.js";

/** Key and signature of the empty message, from RFC 8032, 7.1. */
const KEY = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";
const SIGNATURE =
  "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e065224901555fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b";

/**
 * Check that this browser can encrypt, send, and check a receipt.
 *
 * @throws {DeviceError} `Unsupported`
 */
export async function verifyDevice() {
  if (globalThis.isSecureContext === false) throw new DeviceError("Unsupported", "Voting needs a page served over HTTPS or from localhost.");
  const right = await tryOut().catch(() => false);
  if (!right) throw new DeviceError("Unsupported", "This browser cannot vote: it is too old, or the page is not served over HTTPS.");
}

async function tryOut() {
  const { signal } = new AbortController();
  const random = crypto.getRandomValues(new Uint8Array(8));
  const body = new Response(random).body?.getReader();
  const digest = hex(await sha256(utf8("abc")));
  const signed = await verifyByPoints(readHex(KEY), new Uint8Array(), readHex(SIGNATURE));
  const present = [globalThis.fetch, Object.hasOwn, "".replaceAll].every((one) => typeof one === "function");
  return present && body && !signal.aborted && power(2n, 10n, 1000n) === 24n && digest.startsWith("ba7816bf") && signed;
}

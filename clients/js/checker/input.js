// SPDX-License-Identifier: Apache-2.0
// The three ways to give the checker a code: camera, picture and pasted text.

import { button, details, element, fill, flow, notice, working } from "../trustee/page/dom.js";
import { t } from "../trustee/page/words.js";
import { readCamera, readPicture } from "./scanner.js";

/** @typedef {import("../trustee/page/words.js").Phrase} Phrase */
/** @typedef {(text: string, pasted: boolean) => Promise<Phrase | undefined>} Take Returns why the text led to no answer, if so. */

const NO_CAMERA = t("The camera is not available. Allow it in your browser, or use a picture.");
const UNREADABLE = t("No QR code could be read in this picture. Try a closer one.");
export const FAILED = t("This phone could not finish the check. Try again.");

/** @param {Phrase} label Of the camera's button. @param {Take} take @param {AbortSignal} left Aborts when the screen is replaced. */
export function codeInput(label, take, left) {
  const status = element("div", { id: "problem", role: "status" });
  const video = element("video", { "aria-hidden": "true" });
  const viewfinder = element("div", { class: "viewfinder", hidden: "" }, video);
  const picture = element("input", { id: "picture", type: "file", accept: "image/*", hidden: "" });
  const pasted = element("textarea", { id: "pasted", rows: "3", autocomplete: "off", autocapitalize: "off", spellcheck: "false" });
  const camera = button(label, () => (filming ? filming.abort() : film()), "button");
  /** @type {AbortController | undefined} */
  let filming;
  let busy = false;

  /** @param {() => Promise<string | undefined> | string} read @param {boolean} [isPasted] */
  async function submit(read, isPasted = false) {
    if (busy) return;
    busy = true;
    filming?.abort();
    fill(status, working(t("Checking…")));
    await new Promise((resolve) => setTimeout(resolve, 50)); // let it be painted: a large ballot takes seconds
    const problem = await Promise.resolve(read()).then((text) => (text === undefined ? UNREADABLE : take(text, isPasted))).catch(() => FAILED);
    fill(status, problem && notice("wait", problem));
    status.scrollIntoView({ block: "nearest" });
    busy = false;
  }

  async function film() {
    const { signal } = (filming = new AbortController());
    fill(status);
    fill(camera, t("Stop the camera"));
    viewfinder.hidden = false;
    viewfinder.scrollIntoView({ block: "center" });
    const text = await readCamera(video, signal).catch(() => fill(status, !signal.aborted && notice("wait", NO_CAMERA)));
    filming = undefined;
    viewfinder.hidden = true;
    fill(camera, label);
    if (text) await submit(() => text);
  }

  left.addEventListener("abort", () => filming?.abort());
  picture.addEventListener("change", () => {
    const file = picture.files?.[0];
    picture.value = ""; // so that the same file can be chosen again
    if (file) submit(() => readPicture(file));
  });
  return flow(
    viewfinder,
    camera,
    status,
    details(
      t("Other ways to read the QR code"),
      button(t("Use a picture"), () => picture.click()),
      element("div", { class: "field" }, element("label", { for: "pasted" }, t("Text of the QR code, or ballot reference")), pasted),
      button(t("Check this text"), () => submit(() => pasted.value, true)),
    ),
    picture,
  );
}

// SPDX-License-Identifier: Apache-2.0
// Keeps what the server says apart from what the page says, so that the server cannot ask for a code in the page's voice (RMT-14).

import { element, notice, small, strong } from "./dom.js";
import { t } from "./words.js";

const MOST_CHARACTERS = 1000;

/** @param {string} text */
const quoted = (text) => element("blockquote", {}, text.length > MOST_CHARACTERS ? `${text.slice(0, MOST_CHARACTERS)}…` : text);

/** Quote a remark in the offline check, whose reader needs no activation code. @param {string} text */
export const recordedRemark = (text) =>
  element("div", { class: "server-words" }, element("div", { class: "said" }, small(t("Remark in the record, which this page has not checked:")), quoted(text)));

/**
 * Quote texts that the server chose and nobody signed. The style sheet hides them while a code, or the field for one, is on the screen.
 *
 * @param {string[]} texts
 */
export const serverWords = (...texts) =>
  element(
    "div",
    { class: "server-words" },
    element(
      "div",
      { class: "said" },
      small(t("The server's words, which this page has not checked. Never type or send your activation code because they ask for it.")),
      texts.map(quoted),
    ),
    element("p", { class: "small withheld" }, t("The server's words are not shown beside your activation code.")),
  );

/** Return whether the server that a link names did not send this page. @param {import("../api.js").Api} api */
export const isOwnCopy = (api) => api.address.origin !== location.origin;

/** The sentence that the user of an own copy keeps with their code. @param {import("../api.js").Api} api @param {import("./words.js").Phrase} instruction */
export function ownCopyRule(api, instruction) {
  if (!isOwnCopy(api)) return undefined;
  const rule =
    location.protocol === "file:"
      ? t("Only in my saved file. Never after a link or an update.")
      : t("Only at {address}. Never after a link or an update.", { address: location.host + location.pathname });
  return notice("plain", instruction, element("p", { id: "own-copy" }, strong(rule)));
}

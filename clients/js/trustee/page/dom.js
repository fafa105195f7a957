// SPDX-License-Identifier: Apache-2.0
// Builds elements. A string always becomes a text node, so nothing from the server is ever read as markup (RMT-13).

import { catalogues, grouped, isolated, say, t } from "./words.js";

/** @typedef {import("./words.js").Phrase} Phrase */
/** @typedef {import("./words.js").Language} Language */
/** @typedef {Node | Phrase | false | undefined} Part */
/** @typedef {Part | (Part | Part[])[]} Content */

/** The phrase behind each translated text node, so that changing the language loses nothing that was typed. @type {WeakMap<Node, Phrase>} */
const phrases = new WeakMap();

/** @returns {Language} */
export const language = () => ["fr", ...catalogues.keys()].find((code) => code === document.documentElement.lang) ?? "en";

/** @param {Language} chosen */
export function setLanguage(chosen) {
  document.documentElement.lang = chosen;
  const walker = document.createTreeWalker(document.documentElement, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const phrase = phrases.get(walker.currentNode);
    if (phrase) walker.currentNode.nodeValue = isolated(say(phrase, chosen));
  }
}

/** @param {Content} content @returns {Node[]} */
function nodes(content) {
  if (Array.isArray(content)) return content.flatMap(nodes);
  if (!content) return [];
  if (content instanceof Node) return [content];
  const node = document.createTextNode(isolated(say(content, language())));
  phrases.set(node, content);
  return [node];
}

/** Replace an element's content. @param {Element} target @param {Content[]} content */
export const fill = (target, ...content) => target.replaceChildren(...content.flatMap(nodes));

/** Like `fill`, but leaves the same text alone, so that a live region does not repeat itself. @param {Element} target @param {Content[]} content */
export function update(target, ...content) {
  const fresh = content.flatMap(nodes);
  if (fresh.map((node) => node.textContent).join("") !== target.textContent) target.replaceChildren(...fresh);
}

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string>} attributes
 * @param {Content[]} content
 */
export function element(tag, attributes, ...content) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  fill(made, ...content);
  return made;
}

/** @param {string} id Of an element of the template. */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {keyof HTMLElementTagNameMap} tag @param {string} [style] */
const maker = (tag, style) => (/** @type {Content[]} */ ...content) => element(tag, style ? { class: style } : {}, ...content);

export const p = maker("p");
export const h2 = maker("h2");
export const h3 = maker("h3");
export const strong = maker("strong");
export const lead = maker("p", "lead");
export const small = maker("p", "small");
export const quoted = maker("p", "quoted");
export const working = maker("p", "working");
export const flow = maker("div", "flow");
export const paper = maker("div", "paper flow");
export const buttons = maker("div", "buttons");

/** @param {"good" | "wait" | "bad" | "plain"} tone @param {Part[]} paragraphs */
export const notice = (tone, ...paragraphs) =>
  element("div", { class: `notice ${tone}` }, paragraphs.map((one) => one && (one instanceof Node ? one : p(one))));

/** @param {Content[]} items @param {"ul" | "ol"} [tag] */
export const bullets = (items, tag = "ul") => element(tag, {}, items.map((item) => item && element("li", {}, item)));

/** @param {([Phrase, Content] | false | undefined)[]} rows */
export const facts = (...rows) =>
  element("dl", { class: "facts" }, rows.map((row) => row && element("div", {}, element("dt", {}, row[0]), element("dd", {}, row[1]))));

/** @param {Phrase} summary @param {Content[]} content */
export const details = (summary, ...content) => element("details", { class: "flow" }, element("summary", {}, summary), ...content);

/** @param {string} digits Hexadecimal. @param {string} [id] */
export const digest = (digits, id) => element("p", { class: "digest", translate: "no", ...(id && { id }) }, grouped(digits, 4));

/** A button that acts at once, outside any form. @param {Phrase} label @param {() => unknown} act @param {string} [style] */
export function button(label, act, style = "button second") {
  const made = element("button", { type: "button", class: style }, label);
  made.addEventListener("click", act);
  return made;
}

/** @param {string} text @param {Phrase} label */
export function copyButton(text, label) {
  const outcome = element("span", { role: "status" });
  const copy = () =>
    navigator.clipboard.writeText(text).then(
      () => fill(outcome, t("Copied.")),
      () => fill(outcome, t("The browser refused. Select the text, and copy it.")),
    );
  return element("div", { class: "buttons" }, button(label, copy), outcome);
}

/** Offer bytes as a download. @param {string} name @param {Uint8Array} bytes */
export function download(name, bytes) {
  const href = URL.createObjectURL(new Blob([/** @type {BlobPart} */ (bytes)], { type: "application/octet-stream" }));
  element("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

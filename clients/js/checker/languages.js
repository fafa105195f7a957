// SPDX-License-Identifier: Apache-2.0
// The checker's choice of language.

import { byId, element, fill, language, setLanguage } from "../trustee/page/dom.js";
import { catalogues, setFrench, t } from "../trustee/page/words.js";
import french from "./french.js";

setFrench(french);

/** Speak the phone's language if it is offered, and show the switch. @param {Record<string, Record<string, string>>} further */
export function offerLanguages(further) {
  const names = new Map([["fr", "Français"], ["en", "English"]]); // prettier-ignore
  for (const [code, texts] of Object.entries(further)) {
    catalogues.set(code, texts);
    names.set(code, texts["Name of this language"]);
  }
  setLanguage(navigator.languages.map((tag) => tag.split("-")[0]).find((code) => names.has(code)) ?? "en");
  fill(byId("languages"), names.size > 2 ? menu(names) : toggle(names));
}

/** @param {Map<string, string>} names */
function toggle(names) {
  const button = element("button", { id: "language", type: "button", class: "link" });
  const offerOther = () => {
    button.lang = language() === "fr" ? "en" : "fr";
    fill(button, names.get(button.lang));
  };
  button.addEventListener("click", () => {
    setLanguage(button.lang);
    offerOther();
  });
  offerOther();
  return button;
}

/** @param {Map<string, string>} names */
function menu(names) {
  const select = element("select", { id: "language" }, [...names].map(([code, name]) => element("option", { value: code, lang: code }, name)));
  select.value = language();
  select.addEventListener("change", () => setLanguage(select.value));
  return [element("label", { for: "language" }, t("Language")), select];
}

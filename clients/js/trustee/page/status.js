// SPDX-License-Identifier: Apache-2.0
// What the page says while there is nothing to do: where the election stands, and who is awaited.

import { notice, working } from "./dom.js";
import { report, show, shown } from "./screen.js";
import { listed, sentences, t } from "./words.js";

/** @typedef {import("../api.js").State} State */

/** Screens that lead to a visit. They are replaced even if there is nothing to do. */
const BEFORE_A_VISIT = ["", "link", "other-tab", "connecting"];

/** @type {Record<import("../api.js").Stage, import("./words.js").Phrase>} */
const STAGES = {
  preparation: t("The organiser has not yet opened the key meeting. This page goes on by itself when that happens; you can also come back later with the same link.", "L'organisateur n'a pas encore ouvert la réunion de création de la clé. Cette page continuera d'elle-même ; vous pouvez aussi revenir plus tard avec le même lien."),
  key: t("The key is being made.", "La clé est en cours de création."),
  drill: t("Every key share is being tested.", "Chaque fragment de clé est mis à l'essai."),
  ready: t("The key is ready. The organiser has yet to submit the election for sealing. Wait here, or come back later with your link and your code.", "La clé est prête. L'organisateur doit encore soumettre l'élection au scellement. Attendez ici, ou revenez plus tard avec votre lien et votre code."),
  seal: t("The seal awaits signatures.", "Le scellement attend des signatures."),
  opening: t("The opening awaits signatures.", "L'ouverture attend des signatures."),
  scheduled: t("The opening is signed, and the vote opens by itself at its hour. You can close this page.", "L'ouverture est signée et le vote ouvrira de lui-même à l'heure prévue. Vous pouvez fermer cette page."),
  voting: t("The vote is under way. You can close this page, and come back with your link and your code for the count.", "Le vote est en cours. Vous pouvez fermer cette page et revenir pour le dépouillement avec votre lien et votre code."),
  closing: t("The closing awaits signatures.", "La clôture attend des signatures."),
  decryption: t("The totals are being decrypted.", "Les totaux sont en cours de déchiffrement."),
  tie: t("There is a tie. The organiser must hold a drawing of lots before the minutes can be signed.", "Il y a égalité. L'organisateur doit procéder à un tirage au sort avant la signature du procès-verbal."),
  minutes: t("The minutes await signatures.", "Le procès-verbal attend des signatures."),
  ended: t("The minutes are adopted, and the election has ended.", "Le procès-verbal est adopté et l'élection est terminée."),
};

/** Say where the election stands, inside the screen that is shown. @param {State} state */
export function reportWaiting({ stage, awaited, trustees, you }) {
  const names = trustees.filter(({ id }) => id !== you.id && awaited.includes(id)).map(({ name }) => name);
  const text = sentences(STAGES[stage], names.length > 0 && t("Waiting for {names}…", "En attente de {names}…", { names: listed(names) }));
  const settled = stage === "scheduled" || stage === "voting" || stage === "ended";
  report(settled ? notice("plain", text) : working(text));
}

/** Like `reportWaiting`, on a screen of its own if the visit has shown none yet. @param {State} state */
export function showStatus(state) {
  if (BEFORE_A_VISIT.includes(shown())) show("status", t("Where the election stands", "Où en est l'élection"));
  reportWaiting(state);
}

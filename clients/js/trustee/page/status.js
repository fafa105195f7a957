// SPDX-License-Identifier: Apache-2.0
// What the page says while there is nothing to do: where the election stands, and who is awaited.

import { notice, working } from "./dom.js";
import { NOT_DUE } from "./problems.js";
import { report, show, shown } from "./screen.js";
import { duration, listed, moment, sentences, t } from "./words.js";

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
  scheduled: t("The opening is signed, and the vote opens by itself at its hour.", "L'ouverture est signée et le vote s'ouvrira de lui-même à l'heure prévue."),
  voting: t("The vote is under way.", "Le vote est en cours."),
  closing: t("The closing awaits signatures.", "La clôture attend des signatures."),
  paper: t("The closing and the paper count await signatures.", "La clôture et le dépouillement papier attendent des signatures."),
  decryption: t("The totals are being decrypted.", "Les totaux sont en cours de déchiffrement."),
  tie: t("There is a tie. The organiser must hold a drawing of lots before the minutes can be signed.", "Il y a égalité. L'organisateur doit procéder à un tirage au sort avant la signature du procès-verbal."),
  minutes: t("The minutes await signatures.", "Le procès-verbal attend des signatures."),
  ended: t("The minutes are adopted, and the election has ended.", "Le procès-verbal est adopté et l'élection est terminée."),
  cancelled: NOT_DUE.cancelled,
};

/** @param {State} state */
function describeStage({ stage, hold, vote, paper, sealed }) {
  if (paper === "awaited") return t("The paper count has yet to be entered. Come back then, with your link, your code and the signed sheets.", "Le dépouillement papier reste à saisir. Revenez alors avec votre lien, votre code et les feuilles signées.");
  if (paper === "proposed" && stage !== "paper") return NOT_DUE.correction;
  if (!vote) return STAGES[stage];
  const hours = { ends: moment(vote.grace_ends) };
  if (stage === "voting" && vote.finishing) {
    if (sealed?.paper) return t("The online vote has closed, but voters who were connected may finish until {ends}. The sheets for the paper vote can be printed then at the latest.", "Le vote en ligne est clos, mais les électeurs déjà connectés peuvent terminer jusqu'au {ends}. Les feuilles du vote papier pourront être imprimées au plus tard à cette heure.", hours);
    return t("The vote has closed, but voters who were connected may finish until {ends}. The count can begin then at the latest. This page goes on by itself.", "Le vote est clos, mais les électeurs déjà connectés peuvent terminer jusqu'au {ends}. Le dépouillement pourra commencer au plus tard à cette heure. Cette page continuera d'elle-même.", hours);
  }
  return sentences(
    stage === "scheduled" && hold ? t("The opening is signed.", "L'ouverture est signée.")
    : stage === "voting" && vote.suspended ? t("Voting is suspended in at least one contest.", "Le vote est suspendu pour au moins un scrutin.")
    : STAGES[stage],
    t("You can close this page.", "Vous pouvez fermer cette page."),
    sealed?.paper
      ? t("One of you comes back on {ends}, with their link and their code, to print the sheets for the paper vote.", "L'un de vous reviendra le {ends}, avec son lien et son code, imprimer les feuilles du vote papier.", hours)
      : t("Come back for the count on {ends}, with your link and your code.", "Revenez pour le dépouillement le {ends}, avec votre lien et votre code.", hours),
    !sealed?.paper && vote.grace_ends > vote.closes &&
      t("It can begin up to {grace} earlier, if no voter is still connected after the closing.", "Il pourra commencer jusqu'à {grace} plus tôt, si aucun électeur n'est encore connecté après la clôture.", { grace: duration(vote.grace_ends - vote.closes) }),
  ); // prettier-ignore
}

/** Say where the election stands, inside the screen that is shown. @param {State} state */
export function reportWaiting(state) {
  const { stage, awaited, trustees, you, signers = [] } = state;
  if (state.abandoned && state.destruction_requested) return report(notice("plain", t("The organiser has declared this vote abandoned, and is closing its file.", "L'organisateur a déclaré ce vote abandonné et en clôt le dossier.")));
  // A chair who has signed is still listed as awaited, since they may end the count.
  const hasSigned = (/** @type {string} */ id) => stage === "minutes" && signers.includes(id);
  const names = trustees.filter(({ id }) => id !== you.id && awaited.includes(id) && !hasSigned(id)).map(({ name }) => name);
  const text = sentences(describeStage(state), names.length > 0 && t("Waiting for {names}…", "En attente de {names}…", { names: listed(names) }));
  const settled = state.paper === "awaited" || stage === "scheduled" || stage === "voting" || stage === "ended" || stage === "cancelled";
  report(settled ? notice("plain", text) : working(text));
}

/** Like `reportWaiting`, on a screen of its own if the visit has no current one. @param {State} state */
export function showStatus(state) {
  // A proposed seal may have been withdrawn, and would go on calling the valid election id void.
  const isWithdrawn = shown() === "seal" && state.stage !== "seal" && state.stage !== "opening";
  const outdated = isWithdrawn || (state.stage === "cancelled" && !["status", "cancel", "unlock", "destroy"].includes(shown()));
  if (outdated || BEFORE_A_VISIT.includes(shown())) show("status", t("Where the election stands", "Où en est l'élection"));
  reportWaiting(state);
}

// SPDX-License-Identifier: Apache-2.0
// Words every failure. There are three kinds, which must never be confused (ANS-1): something is wrong, it could not be
// checked, or it is not due yet.

import { CouldNotCheck, Refused, ServiceError } from "../../src/errors.js";
import { AttemptReplaced } from "../keys/index.js";
import { NotDue, Unchecked } from "../verify/index.js";
import { WorkerFailure } from "../workers.js";
import { button, element, fill, notice, p, small, working } from "./dom.js";
import { Mistake, ask, conclude, pause, report, show, submit } from "./screen.js";
import { moment, t } from "./words.js";

/** @typedef {import("./words.js").Phrase} Phrase */

/** Milliseconds before looking again at something that is not due. */
const LATER = 5000;

/** @type {Record<string, Phrase>} */
const WRONG = {
  "other-key": t("The server shows another key than the one that your share belongs to.", "Le serveur présente une autre clé que celle de votre fragment."),
  "other-election": t("The server shows another election than the last one that this browser saw sealed with your key.", "Le serveur présente une autre élection que la dernière que ce navigateur a vue scellée avec votre clé."),
  "other-history": t("The public log contradicts the one that this browser checked before.", "Le journal public contredit celui que ce navigateur a déjà vérifié."),
  "second-box": t("You are asked to count another box than the one that you were shown before. Two counts could reveal a person's vote.", "On vous demande de dépouiller une autre urne que celle qui vous a déjà été présentée. Deux dépouillements pourraient révéler le vote d'une personne."),
  "second-opening": t("You have already signed an opening for this seal, under another election id.", "Vous avez déjà signé une ouverture pour ce scellement, sous un autre identifiant d'élection."),
  "key-reused": t("This key has already served in an election. Each election, and each round, needs a new key.", "Cette clé a déjà servi à une élection. Chaque élection, et chaque tour, exige une nouvelle clé."),
  "list-differs": t("The list does not match: it is malformed, is not the sealed roll, or differs from the committee's. Do not go on until this is explained.", "La liste ne concorde pas : elle est mal formée, n'est pas celle qui est scellée, ou diffère de celle du bureau. Ne poursuivez pas sans explication."),
  "not-the-list": t("The server's list of voters is not the one that the seal or the closing fixes.", "La liste des électeurs fournie par le serveur n'est pas celle que fige le scellement ou la clôture."),
  "other-issuer": t("These files come from another issuer than the sealed one. They may belong to a rehearsal or another election. If they are the right ones, the sealed keys are not the committee's.", "Ces fichiers proviennent d'un autre poste émetteur que celui qui est scellé. Ils concernent peut-être une répétition ou une autre élection. Si ce sont les bons, les clés scellées ne sont pas celles du bureau."),
  "weak-key": t("Some voters' keys are weak or shared, so somebody else could sign for them.", "Les clés de certains électeurs sont faibles ou communes à plusieurs : un tiers pourrait signer à leur place."),
  "key-missing": t("Your files lack the sealed keys of some voters. They may be outdated: get the newest from the issuer. If they are the newest, somebody else made these keys.", "Les clés scellées de certains électeurs manquent dans vos fichiers. Ceux-ci sont peut-être périmés : reprenez-les sur le poste émetteur. S'ils sont à jour, ces clés ont été créées par un tiers."),
  "note-missing": t("Some marks rely on a replacement letter or a proxy that your notes.csv lacks. It may be outdated: get the newest from the issuer. If it is the newest, the server may have voted for these voters.", "Certains émargements reposent sur un courrier de remplacement ou une procuration qui manque dans votre fichier notes.csv. Il est peut-être périmé : reprenez-le sur le poste émetteur. S'il est à jour, le serveur a pu voter à la place de ces électeurs."),
  "bad-signature": t("Some voters are marked as having voted without a valid signature. The server may have voted for them.", "Certains électeurs sont émargés sans signature valide. Le serveur a pu voter à leur place."),
  "keys-refused": t("The vote cannot open with keys that failed the check. If your files are the right ones and the newest, the election must be sealed again.", "Le vote ne peut pas ouvrir avec des clés dont le contrôle a échoué. Si vos fichiers sont les bons et sont à jour, l'élection doit être scellée de nouveau."),
  decrypted: t("You are asked to cancel a vote that you have already decrypted. Somebody may know the result, so this page does not sign.", "On vous demande d'annuler un vote que vous avez déjà déchiffré. Quelqu'un connaît peut-être le résultat : cette page ne signe donc pas."),
  "invalid-invitation": t("The invitation to the key meeting is invalid.", "L'invitation à la réunion de création de la clé est invalide."),
  "no-consent": t("The committee has not accepted this way of making a key.", "Le bureau n'a pas accepté cette méthode de création de clé."),
  "absent-trustees": t("The invitation leaves out a trustee. On this page, all of them must take part.", "L'invitation omet un détenteur. Sur cette page, tous doivent participer."),
  "not-invited": t("The invitation has no place for you.", "L'invitation ne vous prévoit pas de place."),
  "seat-taken": t("Somebody else has answered in your place. If that was not you on another computer, ask the organiser for new links.", "Quelqu'un a répondu à votre place. Si ce n'était pas vous sur un autre ordinateur, demandez de nouveaux liens à l'organisateur."),
  "damaged-message": t("A message was damaged on its way, or you were not all shown the same ones.", "Un message a été altéré en route, ou vous n'avez pas tous reçu les mêmes."),
  "malformed-message": t("A participant's message is malformed.", "Le message d'un participant est mal formé."),
  "wrong-reveal": t("A participant's part of the number was changed, by them or on its way.", "La contribution d'un participant au numéro a été modifiée, par lui ou en route."),
  "different-number": t("What was read out is not the number on this page. Somebody may have come between you.", "Le numéro lu n'est pas celui de cette page. Quelqu'un s'est peut-être interposé entre vous."),
  "refused-by-other": t("Another participant's page has stopped this attempt.", "La page d'un autre participant a interrompu cette tentative."),
  "check-failed": t("A check of the new key has failed, so it is thrown away.", "Un contrôle de la nouvelle clé a échoué : elle est abandonnée."),
  "no-modulus": t("The search found no key. By bad luck, this happens once in 400 attempts.", "La recherche n'a pas trouvé de clé. Par malchance, cela arrive une fois sur 400."),
};
const INVALID = t("What the server sent breaks the election's rules.", "Ce que le serveur a envoyé enfreint les règles de l'élection.");

const NO_ANSWER = t("The server gave no usable answer. Check your connection, and try again.", "Le serveur n'a pas donné de réponse exploitable. Vérifiez votre connexion et réessayez.");
const DEVICE = t("This computer could not finish the calculation. Close other programs and try again, or use another computer.", "Cet ordinateur n'a pas pu terminer le calcul. Fermez d'autres programmes et réessayez, ou changez d'ordinateur.");
const NO_MEMORY = t("This browser cannot store what you sign and decrypt, so the page does neither. Allow this site to store data, free some space, or open your link in another browser.", "Ce navigateur ne peut pas mémoriser ce que vous signez et déchiffrez : la page ne fait donc ni l'un ni l'autre. Autorisez ce site à stocker des données, libérez de l'espace, ou ouvrez votre lien dans un autre navigateur.");

/** @type {Record<import("../verify/outcomes.js").UncheckedCode, Phrase>} */
const UNCHECKED = {
  unreadable: NO_ANSWER,
  changed: t("The files kept changing while they were read. Try again.", "Les fichiers ont changé pendant leur lecture. Réessayez."),
  "log-behind": t("The server shows a shorter public log than before. Try again; if this lasts, tell the other trustees.", "Le serveur présente un journal public plus court qu'auparavant. Réessayez ; si cela persiste, prévenez les autres détenteurs."),
  "roll-format": t("This page cannot read the committee's roll. Save it as CSV in UTF-8, with the columns that the organiser imported.", "Cette page ne peut pas lire la liste du bureau. Enregistrez-la en CSV (UTF-8), avec les colonnes importées par l'organisateur."),
  "keys-format": t("Neither file is a readable keys.csv. Choose it as the issuer wrote it. This says nothing about the election.", "Aucun des deux fichiers n'est un keys.csv lisible. Choisissez-le tel que le poste émetteur l'a écrit. Cela ne préjuge en rien de l'élection."),
  "notes-format": t("The other file is not a readable notes.csv from the same issuer as keys.csv. This says nothing about the election.", "L'autre fichier n'est pas un notes.csv lisible, issu du même poste émetteur que keys.csv. Cela ne préjuge en rien de l'élection."),
  "receipts-size": t("This is too much to check at once. Paste fewer receipts, or choose smaller files.", "C'est trop pour une seule vérification. Collez moins d'accusés, ou choisissez des fichiers plus petits."),
  "receipts-file": t("A receipt's file could not be read. Choose it again.", "Le fichier d'un accusé n'a pas pu être lu. Choisissez-le de nouveau."),
  memory: NO_MEMORY,
  device: DEVICE,
};

/** @type {Record<string, Phrase>} */
export const NOT_DUE = {
  cancelled: t("Cancelled by the committee: no result.", "Vote annulé par le bureau : aucun résultat."),
  "signed-cancellation": t("You have signed a cancellation of this vote, so this page never decrypts it. If too few other trustees can, the vote has to be cancelled.", "Vous avez signé une annulation de ce vote : cette page ne le déchiffrera donc jamais. Si les autres détenteurs ne suffisent pas, le vote devra être annulé."),
  "paper-ended": t("The paper vote has ended, so its result may be known. This page no longer signs a cancellation.", "Le vote papier est terminé et son résultat peut être connu. Cette page ne signe donc plus d'annulation."),
  "no-paper-count": t("This page does not decrypt until enough trustees have signed the paper count.", "Cette page ne déchiffre pas tant qu'assez de détenteurs n'ont pas signé le dépouillement papier."),
  correction: t("A correction of the paper count awaits signatures.", "Une rectification du dépouillement papier attend des signatures."),
  "not-a-list": t("This file is not a list of tracking codes. Choose the text file that voters received.", "Ce fichier n'est pas une liste de codes de vérification. Choisissez le fichier texte reçu par les électeurs."),
  "list-of-another": t("This list belongs to another election. If it is the one that voters received, save a new list and send it.", "Cette liste concerne une autre élection. Si c'est celle que les électeurs ont reçue, enregistrez-en une nouvelle et diffusez-la."),
  "other-codes": t("The tracking codes in this list are not those of the box. Tell every trustee. Voters need a new list, and the whole period to check it.", "Les codes de vérification de cette liste ne sont pas ceux de l'urne. Prévenez tous les détenteurs. Il faut aux électeurs une nouvelle liste, et tout le délai pour la consulter."),
  "short-period": t("This list's deadline left voters too little time. Save a new list, and send it.", "La date limite de cette liste laissait trop peu de temps aux électeurs. Enregistrez une nouvelle liste et diffusez-la."),
};

/** @param {NotDue} error @returns {Phrase} */
function notDue({ code, time }) {
  const when = { time: moment(time) };
  if (code === "too-early") return t("By this computer's clock, the vote does not close until {time}. The page does not count before then.", "D'après l'horloge de cet ordinateur, le vote ne sera clos que le {time}. La page ne dépouille pas avant.", when);
  if (code === "paper-open") return t("By this computer's clock, the paper vote does not end until {time}. The page does not sign its count before then.", "D'après l'horloge de cet ordinateur, le vote papier ne prendra fin que le {time}. La page n'en signe pas le dépouillement avant.", when);
  if (code === "dated-ahead") return t("The act is dated {time}, which is in the future by this computer's clock. Check your clock.", "L'acte est daté du {time}, ce qui est dans le futur d'après l'horloge de cet ordinateur. Vérifiez votre horloge.", when);
  if (code === "too-late") return t("This change of hours had to be signed before {time}. The closing time stays as it was.", "Ce changement d'horaire devait être signé avant le {time}. L'heure de clôture reste inchangée.", when);
  if (code === "checking") return t("This is the right list, but voters have until {time} to check it. Come back then.", "C'est la bonne liste, mais les électeurs ont jusqu'au {time} pour la consulter. Revenez à ce moment-là.", when);
  if (code in NOT_DUE) return NOT_DUE[code];
  if (code === "open-need") return t("Something needs your attention first. The page shows it in a moment.", "Un point demande d'abord votre attention. La page l'affiche dans un instant.");
  if (code === "awaits-witnesses") return t("Waiting for the witnesses to cosign the closing…", "En attente du contreseing de la clôture par les témoins…");
  return t("The server does not yet show what it asks you to act on. The page keeps looking.", "Le serveur ne présente pas encore l'acte qu'il vous demande de traiter. La page continue de le chercher.");
}

/** @param {any} error @returns {{ tone: "bad" | "wait", text: Phrase, detail?: Phrase }} `bad` only for a verdict. */
export function explain(error) {
  if (error instanceof Refused) {
    const { code, subject = "" } = /** @type {{ code?: string, subject?: string }} */ (error);
    const detail = t("For an expert: rule {rule} {subject}", "Pour un expert : règle {rule} {subject}", { rule: error.check, subject: String(subject) });
    return { tone: "bad", text: WRONG[code ?? ""] ?? INVALID, detail };
  }
  if (error instanceof NotDue) return { tone: "wait", text: notDue(error) };
  if (error instanceof Unchecked) return { tone: "wait", text: UNCHECKED[error.code] };
  if (error instanceof CouldNotCheck) return { tone: "wait", text: NO_ANSWER };
  if (error instanceof ServiceError) return { tone: "wait", text: t("The server refused: {reason}", "Le serveur a refusé : {reason}", { reason: error.message }) };
  if (error instanceof AttemptReplaced) return { tone: "wait", text: t("The meeting was started again, or cancelled.", "La réunion a été relancée ou annulée.") };
  if (error instanceof WorkerFailure) return { tone: "wait", text: DEVICE };
  if (error instanceof DOMException && error.name === "SecurityError") return { tone: "wait", text: NO_MEMORY };
  return { tone: "wait", text: t("This page has failed. That says nothing about the election. Try again.", "Cette page a rencontré une erreur. Cela ne préjuge en rien de l'élection. Réessayez."), detail: String(error) };
}

/** Run a form's request. Unless it ends in a verdict, a failure keeps the form, for another press. @template T @param {() => Promise<T>} send */
export async function sending(send) {
  try {
    return await send();
  } catch (error) {
    if (error instanceof Refused || error instanceof Mistake) throw error;
    throw new Mistake(explain(error).text);
  }
}

/** A button outside any form, which says below itself how it fared. @param {Phrase} label @param {string} id @param {() => Promise<import("./dom.js").Content>} act */
export function actionButton(label, id, act) {
  const outcome = element("div", { role: "status" });
  let isRunning = false;
  const press = async () => {
    if (isRunning) return;
    isRunning = true;
    fill(outcome, working(t("One moment…", "Un instant…")));
    fill(outcome, await act().catch((error) => notice("wait", explain(error).text)));
    isRunning = false;
  };
  return element("div", { id, class: "flow" }, button(label, press), outcome);
}

/** Show why a task failed, and resolve when it is to be tried again. @param {unknown} error @param {AbortSignal} signal */
export async function present(error, signal) {
  const { tone, text, detail } = explain(error);
  const told = notice(tone, text, detail && small(detail));
  if (error instanceof NotDue) {
    report(told);
    return pause(signal, LATER);
  }
  if (tone === "bad") {
    show("refused", t("Stop: this page refuses to go on", "Arrêtez : cette page refuse de continuer"), told, p(t("Tell all the other trustees now, by your own means, so that none of them signs or decrypts. Then ask the organiser to explain.", "Prévenez immédiatement tous les autres détenteurs, par vos propres moyens, pour qu'aucun ne signe ni ne déchiffre. Demandez ensuite des explications à l'organisateur.")));
    return ask(signal, undefined, [submit(t("Check again", "Vérifier de nouveau"), "retry", true)], () => {});
  }
  report();
  const part = conclude(told);
  await ask(signal, undefined, [submit(t("Try again", "Réessayer"), "retry")], () => {}).finally(() => part.remove());
}

// SPDX-License-Identifier: Apache-2.0
// What the checker says in each state.

import { expectedSigner } from "../src/closed-box.js";
import { bullets, button, element, facts, lead, notice, p, small, strong } from "../trustee/page/dom.js";
import { moment, number, t } from "../trustee/page/words.js";
import { showContent } from "./content.js";
import { REFUSALS } from "./states.js";

/** @typedef {import("../trustee/page/words.js").Phrase} Phrase */
/** @typedef {{ title: Phrase, tone?: "good" | "wait" | "bad", body: import("../trustee/page/dom.js").Content[] }} View */

/**
 * @typedef {object} Context
 * @property {import("../src/election.js").Election} election
 * @property {string} phone The help line, or "".
 * @property {(label: Phrase) => Node} input
 * @property {(input: import("./states.js").Input) => void} apply
 * @property {() => void} restart
 * @property {(() => void) | undefined} checkLog Only after the closing.
 * @property {boolean} hasBallots Whether there is anything to look for in the log.
 */

export const UNCHECKED = t("Could not be checked", "Le contrôle n'a pas pu être fait");
const WRONG = t("Something is wrong", "Anomalie détectée");
const SCAN_COMMITMENT = t("Scan the commitment code", "Scanner le QR code du récapitulatif");
const BACK = t("Back to the start", "Revenir au début");

/** @type {Record<import("./states.js").Refusal, Phrase>} */
const REASONS = {
  "invalid-commitment": t("This commitment code is not for the election named above. Make sure that you opened the right checker.", "Ce QR code ne relève pas de l'élection indiquée ci-dessus. Assurez-vous d'avoir ouvert la bonne application de contrôle."),
  "invalid-opening": t("The computer opened something that is not a valid ballot of this election.", "Ce que l'ordinateur a ouvert n'est pas un bulletin valable pour cette élection."),
  reused: t("The computer used the same ballot twice.", "L'ordinateur a utilisé deux fois le même bulletin."),
  "other-opening": t("The computer had prepared something else than the ballot that it opened.", "L'ordinateur avait préparé un autre bulletin que celui qu'il a ouvert."),
  "invalid-receipt": t("This election did not issue the receipt.", "Cet accusé de réception n'a pas été délivré pour cette élection."),
  "other-receipt": t("The computer sent another ballot than the one that you scanned.", "L'ordinateur a envoyé un autre bulletin que celui que vous avez scanné."),
  "sent-on-audit": t("The computer cast a ballot that you asked it to open. It may hold another choice.", "L'ordinateur a déposé un bulletin dont vous demandiez l'ouverture. Il peut contenir un autre choix."),
  "other-choice": t("The computer encrypted something that you did not choose.", "L'ordinateur a chiffré autre chose que votre choix."),
  "other-commitment": t("The computer replaced the ballot that you scanned.", "L'ordinateur a remplacé le bulletin que vous avez scanné."),
  "no-code": t("The computer did not account for the ballot that you scanned. It may have broken down, or be avoiding the audit.", "L'ordinateur n'a pas rendu compte du bulletin scanné. Il peut s'agir d'une panne, ou d'une manière d'échapper au contrôle."),
};

const DOUBTS = {
  "no-commitment": t("Scan each ballot's commitment code first, before you press a button on the computer. If it shows none, tell the bureau.", "Scannez d'abord le QR code du récapitulatif, pour chaque bulletin, avant d'appuyer sur un bouton de l'ordinateur. S'il n'en affiche pas, prévenez le bureau de vote."),
  "not-rescanned": t("The computer made a new ballot, which you had not scanned. Scan the commitment code every time it changes.", "L'ordinateur a préparé un nouveau bulletin, que vous n'aviez pas scanné. Scannez le QR code du récapitulatif chaque fois qu'il change."),
  "unknown-key": t("The receipt names your ballot, but is not signed with the expected key. Either the bureau has replaced that key, or the receipt is forged. Keep it.", "L'accusé de réception désigne votre bulletin, mais n'est pas signé avec la clé attendue. Soit le bureau de vote a remplacé cette clé, soit l'accusé est faux. Conservez-le."),
  unreachable: t("The public log could not be read. Check your connection, or come back once the bureau has published it.", "Le journal public n'a pas pu être lu. Vérifiez votre connexion, ou revenez lorsque le bureau de vote l'aura publié."),
  damaged: t("This copy of the public log is damaged or belongs to another election.", "Cette copie du journal public est endommagée ou relève d'une autre élection."),
  "no-closing": t("The closing could not be obtained, so this log may not be the one that was closed. Try again, and tell the bureau if this stays.", "La clôture n'a pas pu être obtenue : ce journal n'est peut-être pas celui qui a été clos. Réessayez, et prévenez le bureau de vote si ce message demeure."),
  "not-closed": t("The public log does not show the closing yet. Come back later.", "Le journal public ne mentionne pas encore la clôture. Revenez plus tard."),
};

/** By who signed the closing (CKP-1). */
const CONFIRMED = {
  trustees: t("This is the box that the trustees closed.", "Il s'agit de l'urne close par les détenteurs de la clé."),
  server: t("This is the box that the server closed.", "Il s'agit de l'urne close par le serveur."),
  nobody: t("This is the closed box of a test, whose closing is unsigned.", "Il s'agit de l'urne close d'un essai, dont la clôture n'est pas signée."),
};
const AWAITS_TRUSTEES = t("This is the server's list. Not yet confirmed by the trustees. Check again later, and tell the bureau if this stays.", "Il s'agit de la liste du serveur. Les détenteurs de la clé ne l'ont pas encore confirmée. Contrôlez à nouveau plus tard, et prévenez le bureau de vote si ce message demeure.");
const AWAITS_CLOSING = t("This is the server's list. Not yet confirmed by the closing. Check again later.", "Il s'agit de la liste du serveur. La clôture ne l'a pas encore confirmée. Contrôlez à nouveau plus tard.");
const OTHER_LOG = t("This log is not the one that was closed, or its closing is invalid. Keep your receipts.", "Ce journal n'est pas celui qui a été clos, ou sa clôture n'est pas valable. Conservez vos accusés de réception.");

/** @param {string} phone */
const help = (phone) =>
  phone
    ? element("a", { class: "button", href: `tel:${phone.replace("(0)", "").replace(/[^+\d]/g, "")}` }, t("Call {phone}", "Appeler le {phone}", { phone }))
    : p(strong(t("Tell the bureau.", "Prévenez le bureau de vote.")));

/** @param {string} rule */
const cite = (rule) => small(t("Mention this rule: {rule}.", "Règle à indiquer : {rule}.", { rule }));

/** @param {Context} context */
const comeBack = ({ election }) =>
  p(t("Open this page again on this phone after {time}, to check the public log.", "Rouvrez cette page sur ce téléphone après le {time}, pour contrôler le journal public.", { time: moment(election.inForce.graceEnds) }));

/** @param {Context["election"]} election */
const cancelledBy = (election) =>
  expectedSigner(election) === "server"
    ? t("Cancelled by the organiser: no result.", "Vote annulé par l'organisateur : aucun résultat.")
    : t("Cancelled by the committee: no result.", "Vote annulé par le bureau : aucun résultat.");

/** @param {Context} context */
function offerLog({ election, checkLog, hasBallots }) {
  if (!checkLog) return undefined;
  return notice(
    "plain",
    election.inForce.cancelled ? cancelledBy(election) : t("The closing time has passed.", "L'heure de clôture est passée."),
    hasBallots
      ? button(t("Check the public log", "Contrôler le journal public"), checkLog, "button")
      : t("This phone remembers no ballot to look for.", "Ce téléphone n'a en mémoire aucun bulletin à rechercher."),
  );
}

/** @param {import("./states.js").Screen} screen @param {Context} context @returns {View} */
export function viewOf(screen, context) {
  const { election, phone, input, apply, restart } = context;
  const noCode = button(t("The computer shows an error, no QR code, or asks to start again", "L'ordinateur affiche une erreur, aucun QR code, ou demande de recommencer"), () => apply({ type: "refuse", reason: "no-code" }), "link");
  const rescan = small(t("If the commitment code changes, scan it again before you press anything.", "Si le QR code du récapitulatif change, scannez-le de nouveau avant d'appuyer sur un bouton."));
  switch (screen.name) {
    case "start":
    case "recorded":
      return {
        title: t("Audit your ballot", "Contrôlez votre bulletin"),
        body: [
          offerLog(context),
          lead(t("Test whether the computer on which you vote encrypts what you chose.", "Testez si l'ordinateur sur lequel vous votez chiffre bien votre choix.")),
          bullets([
            t("Make your choice on the computer. Do not confirm it yet.", "Faites votre choix sur l'ordinateur, sans le confirmer."),
            t("Scan the QR code that it shows: the commitment code.", "Scannez le QR code qu'il affiche sur le récapitulatif."),
            t("This phone tosses a coin, and tells you to audit or to vote.", "Ce téléphone tire au sort, et vous invite à contrôler ou à voter."),
          ], "ol"),
          input(SCAN_COMMITMENT),
          context.hasBallots && !context.checkLog && comeBack(context),
        ],
      };
    case "audit":
      return {
        title: t("Press “Audit” on the computer", "Appuyez sur « Contrôler » sur l'ordinateur"),
        body: [
          offerLog(context),
          lead(t("This ballot will be opened, and will not count. You vote afterwards.", "Ce bulletin sera ouvert et ne sera pas compté. Vous voterez ensuite.")),
          input(t("Scan the opening code", "Scanner le code d'ouverture")),
          rescan,
          noCode,
        ],
      };
    case "cast":
      return {
        title: t("If this is your real choice, press “Confirm my vote”", "Si c'est votre vrai choix, appuyez sur « Confirmer mon vote »"),
        body: [
          offerLog(context),
          lead(t("Then scan the QR code of the receipt.", "Scannez ensuite le QR code de l'accusé de réception.")),
          p(t("You may always press “Audit” instead, and scan the opening code.", "Vous pouvez toujours appuyer plutôt sur « Contrôler », puis scanner le code d'ouverture.")),
          input(t("Scan the next QR code", "Scanner le QR code suivant")),
          rescan,
          noCode,
        ],
      };
    case "opened":
      return {
        title: t("The ballot held:", "Le bulletin contenait :"),
        body: [
          showContent(election, screen.content),
          lead(t("Is that exactly what you chose?", "Est-ce exactement votre choix ?")),
          button(t("Yes, that is my choice", "Oui, c'est mon choix"), () => apply({ type: "my-choice" })),
          button(t("No, something differs", "Non, il y a une différence"), () => apply({ type: "refuse", reason: "other-choice" })),
          small(t("This ballot will not count. You have not voted yet.", "Ce bulletin ne sera pas compté. Vous n'avez pas encore voté.")),
        ],
      };
    case "audited":
      return {
        title: t("You have not voted yet", "Vous n'avez pas encore voté"),
        body: [
          notice("good", t("The computer passed this audit.", "L'ordinateur a satisfait à ce contrôle.")),
          lead(t("Press “Back to my vote” on the computer. It makes a new ballot: scan that one too.", "Appuyez sur « Revenir à mon vote ». L'ordinateur prépare un nouveau bulletin : scannez-le à son tour.")),
          input(SCAN_COMMITMENT),
        ],
      };
    case "matched":
      return {
        title: t("The receipt is for the ballot that you scanned", "L'accusé de réception correspond au bulletin scanné"),
        tone: "good",
        body: [lead(t("Keep your receipt.", "Conservez votre accusé de réception.")), p(t("If you had pressed “Audit”, nothing should have been cast: tell the bureau.", "Si vous aviez appuyé sur « Contrôler », rien n'aurait dû être déposé : prévenez le bureau de vote.")), comeBack(context), button(t("Audit another ballot", "Contrôler un autre bulletin"), restart)],
      };
    case "which-button":
      return {
        title: t("This ballot was cast, not opened", "Ce bulletin a été déposé, et non ouvert"),
        body: [
          lead(t("Which button did you press on the computer?", "Sur quel bouton avez-vous appuyé sur l'ordinateur ?")),
          button(t("I pressed “Audit”", "J'ai appuyé sur « Contrôler »"), () => apply({ type: "unexplained" })),
          button(t("I pressed “Confirm my vote”", "J'ai appuyé sur « Confirmer mon vote »"), () => apply({ type: "explained" })),
        ],
      };
    case "differs":
      return {
        title: t("This is not the ballot that you scanned", "Ce n'est pas le bulletin que vous avez scanné"),
        body: [
          lead(t("What happened since your last scan?", "Que s'est-il passé depuis votre dernier scan ?")),
          button(t("I changed my choice or left the page, without being asked to", "J'ai modifié mon choix ou quitté la page, de ma propre initiative"), () => apply({ type: "explained" })),
          button(t("I confirmed my vote, and the computer said that the ballot had been copied", "J'ai confirmé mon vote, et l'ordinateur a signalé que le bulletin avait été copié"), () => apply({ type: "explained" })),
          button(t("Neither of these", "Ni l'un ni l'autre"), () => apply({ type: "unexplained" })),
          button(t("I scanned an old QR code by mistake", "J'ai scanné un ancien QR code par erreur"), restart, "link"),
        ],
      };
    case "refused":
      return {
        title: WRONG,
        tone: "bad",
        body: [
          notice("bad", REASONS[screen.reason], p(strong(t("Do not vote on that computer. Leave its page open, and keep any receipt.", "Ne votez pas sur cet ordinateur. Laissez sa page ouverte et conservez tout accusé de réception.")))),
          help(phone),
          cite(REFUSALS[screen.reason]),
          button(BACK, restart, "link"),
        ],
      };
    case "unchecked":
      return { title: UNCHECKED, tone: "wait", body: [notice("wait", DOUBTS[screen.reason]), screen.reason === "unknown-key" && help(phone), button(BACK, restart)] };
  }
}

/** @param {import("./closing.js").Finding} finding @param {Context} context @returns {View} */
export function viewOfLog(finding, { election, phone, restart }) {
  const back = button(BACK, restart);
  if (finding.answer === "cancelled") return { title: cancelledBy(election), tone: "wait", body: [notice("plain", election.inForce.cancelled), back] };
  if (finding.answer === "unchecked")
    return { title: UNCHECKED, tone: "wait", body: [notice("wait", DOUBTS[finding.reason]), ["damaged", "no-closing"].includes(finding.reason) && help(phone), back] };
  if ("closing" in finding) return { title: WRONG, tone: "bad", body: [notice("bad", OTHER_LOG), help(phone), cite(finding.closing), back] };
  const unreceipted = finding.unreceipted.length > 0 && p(t("Also in the log, though you did not scan its receipt: {codes}. If the computer said that this ballot was refused as a copy, give its tracking code to the bureau.", "Figure aussi au journal, sans que vous ayez scanné son accusé de réception : {codes}. Si l'ordinateur a indiqué que ce bulletin était refusé comme copie, communiquez son code de vérification au bureau de vote.", { codes: finding.unreceipted.join(", ") }));
  if (finding.answer === "right")
    return {
      title: t("The public log agrees with this phone", "Le journal public concorde avec ce téléphone"),
      tone: finding.confirmed ? "good" : "wait",
      body: [
        finding.confirmed ? p(CONFIRMED[finding.closingSigner]) : notice("wait", finding.closingSigner === "server" ? AWAITS_CLOSING : AWAITS_TRUSTEES),
        facts(
          [t("Cast ballots, found in the log", "Bulletins déposés, présents au journal"), number(finding.cast)],
          [t("Audited ballots, rightly absent", "Bulletins contrôlés, absents comme prévu"), number(finding.opened)],
        ),
        unreceipted,
        back,
      ],
    };
  const faults = notice(
    "bad",
    finding.missing > 0 && t("A ballot that you cast is missing from the public log. Keep your receipts.", "Un bulletin que vous avez déposé manque au journal public. Conservez vos accusés de réception."),
    finding.published > 0 && t("A ballot that you audited is in the public log. It was sent all the same, or another voter was given the same one.", "Un bulletin que vous avez contrôlé figure au journal public. Il a été envoyé malgré tout, ou le même a été remis à un autre électeur."),
  );
  return { title: WRONG, tone: "bad", body: [faults, unreceipted, help(phone), cite("CHK-8"), back] };
}

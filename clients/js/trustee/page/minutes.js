// SPDX-License-Identifier: Apache-2.0
// The screens after the count: results and minutes, and the end of the log.

import { findingsAgainstCount, prepareSigning } from "../verify/index.js";
import { lapsedNotice, testNotice, sign } from "./acts.js";
import { missingStatements, ownRemarks, withStatements } from "./decisions.js";
import { describeResults, electionName } from "./describe_election.js";
import { describeCorrections, describePaperTrust } from "./describe_paper.js";
import { details, download, h2, language, lead, notice, p, paper, quoted, small, strong } from "./dom.js";
import { actionButton, sending } from "./problems.js";
import { Mistake, add, ask, busy, conclude, field, show, shown, submit } from "./screen.js";
import { showStatus } from "./status.js";
import { memory } from "./storage.js";
import { unlock } from "./unlock.js";
import { say, t } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */

/** @param {string} remarks */
const describeRemarks = (remarks) => paper(h2(t("Remarks and complaints", "Observations et réclamations")), remarks ? quoted(remarks) : p(t("None.", "Néant.")));

/** @param {Awaited<ReturnType<typeof findingsAgainstCount>>} findings */
const describeFindings = ({ missing, refusal }) => [
  missing.length > 0 && notice("wait", t("Receipts whose ballot you found missing: {count}. The remarks should say so before you sign.", "Accusés dont vous n'avez pas retrouvé le bulletin : {count}. Les observations doivent le mentionner avant que vous signiez.", { count: missing.length })),
  refusal && notice("wait", t("Your check of the voters' signatures failed (rule {rule}). The remarks should say so before you sign.", "Votre contrôle des signatures des électeurs a échoué (règle {rule}). Les observations doivent le mentionner avant que vous signiez.", { rule: refusal.check })),
];

const DOCUMENTS = {
  draft: {
    label: t("Download the draft minutes", "Télécharger le projet de procès-verbal"),
    stem: t("draft-minutes", "projet-de-proces-verbal"),
    caveat: t("The server makes this document, and this page does not check it. You sign the results and remarks shown here: if the document differs, do not sign.", "Ce document est établi par le serveur, et cette page ne le vérifie pas. Vous signez les résultats et les observations affichés ici : si le document en diffère, ne signez pas."),
  },
  final: {
    label: t("Download the final minutes", "Télécharger le procès-verbal définitif"),
    stem: t("minutes", "proces-verbal"),
    caveat: t("The server makes this document, and this page does not check it. What the trustees signed is in the published record.", "Ce document est établi par le serveur, et cette page ne le vérifie pas. Ce que les détenteurs ont signé figure au dossier public."),
  },
};

/** It is saved, never shown: nothing from the server may run in this page's origin (RMT-13). @param {Visit} visit @param {keyof DOCUMENTS} which */
function documentOffer(visit, which) {
  const { label, stem, caveat } = DOCUMENTS[which];
  const save = async () => {
    const { bytes, extension } = await visit.api.minutes(which);
    const name = `${say(stem, language())}.${extension}`;
    download(name, bytes);
    return p(t("Look for {name} in your downloads.", "Retrouvez {name} dans vos téléchargements.", { name }));
  };
  return paper(actionButton(label, `${which}-minutes`, save), small(caveat));
}

/** Add the adopted minutes, if there are any, to the screen that is shown. @param {Visit} visit */
export function offerFinalMinutes(visit) {
  if (visit.state.stage !== "ended" || visit.state.you.role !== "trustee" || document.getElementById("final-minutes")) return;
  document.getElementById("draft-minutes")?.parentElement?.remove();
  add(documentOffer(visit, "final"));
}

/** @param {Visit} visit @param {AbortSignal} signal */
export async function signMinutes(visit, signal) {
  const share = await unlock(visit, signal, t("The ballots are counted, and the minutes await your signature.", "Les bulletins sont dépouillés et le procès-verbal attend votre signature."));
  busy(t("Checking the count…", "Vérification du décompte…"));
  const duty = await prepareSigning("minutes", share, visit.context(share, signal), visit.answers);
  const proposal = duty.subject;
  if (proposal.kind !== "minutes") throw new TypeError("Another act was verified.");
  const lapsed = await lapsedNotice(proposal);
  const { election, act } = proposal;
  const missing = await missingStatements(share, act.remarks);
  const reminder = describeFindings(await findingsAgainstCount(memory, election));
  signal.throwIfAborted();
  show(
    "minutes",
    t("Read the results, and sign the minutes", "Lisez les résultats et signez le procès-verbal"),
    shown() === "minutes" && notice("wait", election.paperActs.length > 1 ? t("The minutes have changed, so everybody signs again.", "Le procès-verbal a changé : tout le monde signe de nouveau.") : t("The remarks have changed, so everybody signs again.", "Les observations ont changé : tout le monde signe de nouveau.")),
    lead(
      t("These are the results of “{name}”.", "Voici les résultats de « {name} ».", { name: electionName(election.manifest) }),
      !election.manifest.paper && [" ", t("This page has checked that the votes follow from the ballots.", "Cette page a vérifié que les nombres de voix découlent des bulletins.")],
    ),
    testNotice(election),
    describePaperTrust(election, proposal.box),
    describeCorrections(election),
    describeResults(proposal),
    small(t("This page does not check how the votes give seats and winners. Anybody can, from the published record.", "Cette page ne vérifie pas le passage des voix aux sièges et aux décisions. Chacun peut le faire à partir du dossier public.")),
    describeRemarks(act.remarks),
    documentOffer(visit, "draft"),
    missing.length ? notice("bad", strong(t("Your statement is missing from the minutes", "Votre déclaration manque au procès-verbal")), ...missing.map((line) => quoted(line))) : reminder,
  );
  const own = ownRemarks(visit);
  const { input, node } = field(t("Your remarks", "Vos observations"), t("They are published with the minutes, under your name. Everybody then signs again.", "Elles sont publiées avec le procès-verbal, sous votre nom. Tout le monde signe alors de nouveau."), { rows: "4", name: "remarks" });
  input.value = withStatements(visit.remarks ?? own, missing);
  input.addEventListener("input", () => (visit.remarks = input.value));
  const unsent = () => !visit.state.remarks_closed && input.value.trim() !== own.trim();
  const remarks = details(t("Add remarks of my own", "Ajouter mes observations"), node, submit(t("Add to the minutes", "Inscrire au procès-verbal"), "remarks", true));
  remarks.open = unsent();
  const signed = await ask(signal, [!visit.state.remarks_closed && remarks, p(t("You can sign even if you disagree: your remarks say so.", "Vous pouvez signer même en cas de désaccord : vos observations en font foi.")), lapsed], [submit(t("Sign the minutes", "Signer le procès-verbal"), "sign-minutes")], async (pressed) => {
    if (pressed === "remarks") {
      if (input.value.trim() === own.trim()) throw new Mistake(t("Write or change your remarks first.", "Rédigez ou modifiez d'abord vos observations."), input);
      await sending(() => visit.api.postRemarks(input.value.trim()));
      visit.remarks = undefined;
      return false;
    }
    if (missing.length) throw new Mistake(t("This page does not sign minutes that lack your statement. Add it to your remarks; if that fails, tell the other trustees.", "Cette page ne signe pas un procès-verbal où manque votre déclaration. Inscrivez-la dans vos observations ; en cas d'échec, prévenez les autres détenteurs."));
    if (unsent()) {
      remarks.open = true;
      throw new Mistake(t("Your remarks are not in the minutes yet. Add them first, or erase them.", "Vos observations ne figurent pas encore au procès-verbal. Inscrivez-les d'abord, ou effacez-les."), input);
    }
    await sending(() => sign(visit, duty));
    return true;
  });
  if (signed) conclude(notice("good", t("You have signed the minutes.", "Vous avez signé le procès-verbal.")));
}

/** Let the chair end the log without those who have not signed (RMT-18). @param {Visit} visit @param {AbortSignal} signal */
export async function offerToEnd(visit, signal) {
  showStatus(visit.state);
  const content = p(t("Enough trustees have signed. The minutes become final when the rest have signed too, or when you end the count. After that, nobody can add remarks.", "Assez de détenteurs ont signé. Le procès-verbal devient définitif quand les autres ont signé aussi, ou quand vous mettez fin au dépouillement. Plus personne ne peut alors ajouter d'observations."));
  await ask(signal, content, [submit(t("End without waiting", "Terminer sans attendre"), "end", true)], () => sending(() => visit.api.end()));
}

// SPDX-License-Identifier: Apache-2.0
// The screens after the count: results and minutes, the end of the log, and destroying the key share (KEY-12).

import { readHex } from "../../src/bytes.js";
import { findingsAgainstCount, prepareSigning, verifyAdoption } from "../verify/index.js";
import { lapsedNotice, testNotice, sign } from "./acts.js";
import { missingStatements, ownRemarks, withStatements } from "./decisions.js";
import { describeResults, electionName } from "./describe_election.js";
import { details, h2, lead, notice, p, paper, quoted, small, strong } from "./dom.js";
import { sending } from "./problems.js";
import { Mistake, ask, busy, conclude, field, requireTicked, show, shown, submit, tick } from "./screen.js";
import { showStatus } from "./status.js";
import { memory, shareEntry } from "./storage.js";
import { unlock } from "./unlock.js";
import { t } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */

/** @param {string} remarks */
const describeRemarks = (remarks) => paper(h2(t("Remarks and complaints", "Observations et réclamations")), remarks ? quoted(remarks) : p(t("None.", "Néant.")));

/** @param {Awaited<ReturnType<typeof findingsAgainstCount>>} findings */
const describeFindings = ({ missing, refusal }) => [
  missing.length > 0 && notice("wait", t("Receipts whose ballot you found missing: {count}. The remarks should say so before you sign.", "Accusés dont vous n'avez pas retrouvé le bulletin : {count}. Les observations doivent le mentionner avant que vous signiez.", { count: missing.length })),
  refusal && notice("wait", t("Your check of the voters' signatures failed (rule {rule}). The remarks should say so before you sign.", "Votre contrôle des signatures des électeurs a échoué (règle {rule}). Les observations doivent le mentionner avant que vous signiez.", { rule: refusal.check })),
];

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
    shown() === "minutes" && notice("wait", t("The remarks have changed, so everybody signs again.", "Les observations ont changé : tout le monde signe de nouveau.")),
    lead(t("These are the results of “{name}”. This page has checked that the votes follow from the ballots.", "Voici les résultats de « {name} ». Cette page a vérifié que les nombres de voix découlent des bulletins.", { name: electionName(election.manifest) })),
    testNotice(election),
    describeResults(proposal),
    small(t("This page does not check how the votes give seats and winners. Anybody can, from the published record.", "Cette page ne vérifie pas le passage des voix aux sièges et aux décisions. Chacun peut le faire à partir du dossier public.")),
    describeRemarks(act.remarks),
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

/** Destruction is for later, so it gets a screen only on request. @param {Visit} visit @param {AbortSignal} signal */
export async function offerToDestroy(visit, signal) {
  showStatus(visit.state);
  const later = p(t("Keep your activation code until the result can no longer be challenged; the organiser will tell you when. Then open your link again, and destroy your key share.", "Conservez votre code d'activation tant que le résultat peut être contesté ; l'organisateur vous indiquera la date. Rouvrez alors votre lien et détruisez votre fragment de clé."));
  await ask(signal, later, [submit(t("Go on to destroy my share", "Passer à la destruction de mon fragment"), "to-destroy", true)], () => {});
  const share = await unlock(visit, signal, t("Your code is needed one last time, to sign that your share is destroyed.", "Votre code sert une dernière fois, pour attester la destruction de votre fragment."));
  const adopted = await verifyAdoption(visit.context(share, signal));
  const { election } = adopted;
  signal.throwIfAborted();
  show(
    "destroy",
    t("Destroy your key share", "Détruisez votre fragment de clé"),
    lead(t("The minutes of “{title}” are adopted. Once the shares are destroyed, nobody can ever decrypt a ballot. The result can still be verified.", "Le procès-verbal de « {title} » est adopté. Une fois les fragments détruits, plus personne ne pourra déchiffrer un bulletin. Le résultat reste vérifiable.", { title: electionName(election.manifest) })),
    details(t("See the results again", "Revoir les résultats"), describeResults(adopted)),
  );
  const done = [
    tick(t("I have destroyed every note of my activation code", "J'ai détruit toute trace de mon code d'activation"), "destroyed"),
    tick(t("I have erased every copy of my share file, if I had any", "J'ai effacé toute copie de mon fichier de fragment, si j'en avais"), "destroyed"),
  ];
  await ask(signal, done.map(({ node }) => node), [submit(t("Sign that my share is destroyed", "Attester la destruction de mon fragment"), "destroy")], async () => {
    requireTicked(done, t("Do both first, and tick the boxes.", "Faites d'abord ces deux choses, puis cochez les cases."));
    const entry = shareEntry(share.keys.digest, share.trustee.id);
    // If the storage cannot be read, it gave no cached file either.
    if (await memory.get(entry).catch(() => undefined)) await memory.set(entry, true);
    const { name, bytes } = await share.stateDestroyed(readHex(election.id), Math.floor(Date.now() / 1000));
    await sending(() => visit.api.putInbox(name, bytes));
  });
  visit.share = undefined;
  conclude(notice("good", strong(t("Your statement is recorded", "Votre attestation est enregistrée")), t("This browser no longer has your share, and the server deletes its copy. Thank you.", "Ce navigateur ne détient plus votre fragment, et le serveur efface sa copie. Merci.")));
}

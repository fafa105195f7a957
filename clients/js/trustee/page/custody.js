// SPDX-License-Identifier: Apache-2.0
// The trustee writes down a new code, and proves that it opens the stored file before vouching for the key (RMT-6, RMT-7).

import { InputError, randomCode } from "../keys/index.js";
import { Unchecked } from "../verify/index.js";
import { button, details, download, element, lead, notice, p, strong } from "./dom.js";
import { sending } from "./problems.js";
import { Mistake, ask, busy, conclude, field, report, show, submit } from "./screen.js";
import { cache, shareEntry } from "./storage.js";
import { asRandomCode, chosenShare, codeField, openingMistake } from "./unlock.js";
import { t } from "./words.js";

/** @param {string} code */
const shownCode = (code) => element("p", { class: "large unselectable", id: "code", translate: "no" }, code);

const written = () => submit(t("I have written it down", "Je l'ai noté"), "written");

/**
 * @param {import("./visit.js").Visit} visit
 * @param {AbortSignal} signal
 * @param {import("../keys/index.js").KeyMeeting} meeting
 * @param {Promise<import("../keys/index.js").KeyRecord>} making The search, which runs meanwhile.
 * @param {() => unknown} offerRestart
 */
export async function keepShare(visit, signal, meeting, making, offerRestart) {
  const code = randomCode();
  show(
    "code",
    t("Write down your activation code", "Notez votre code d'activation"),
    lead(t("Write it on paper, and keep it safe until after the count. Do not read it aloud, and do not share your screen.", "Écrivez-le sur papier et gardez-le en lieu sûr jusqu'après le dépouillement. Ne le lisez pas à voix haute et ne partagez pas votre écran.")),
    element("div", { class: "paper keep" }, shownCode(code)),
    notice("wait", strong(t("Nobody can recover a lost code", "Personne ne peut retrouver un code perdu")), t("If so many are lost that the rest are not enough to count, the vote must be repeated.", "Si trop de codes sont perdus pour pouvoir dépouiller, le vote est à refaire.")),
  );
  offerRestart();
  await ask(signal, undefined, [written()], () => {});
  const keys = await making;
  busy(t("Locking your key share with this code…", "Verrouillage de votre fragment de clé avec ce code…"));
  const file = await meeting.sealShare(code);
  signal.throwIfAborted();

  const { you, stores_shares: onServer } = visit.state;
  const save = () => download(`${you.id}-${keys.document.mode === "TEST" ? "test-" : ""}share.json`, file);
  const saveButton = () => button(t("Download my share file", "Télécharger mon fichier de fragment"), save);
  show(
    "custody",
    t("Type your code from the paper", "Saisissez votre code d'après le papier"),
    lead(t("This checks that what you wrote opens your key share. A mistake costs nothing now.", "Cela vérifie que ce que vous avez noté ouvre votre fragment de clé. Une erreur est encore sans conséquence.")),
  );
  offerRestart();
  const chooser = field(t("Choose the file that you saved", "Choisissez le fichier enregistré"), undefined, { type: "file", name: "share" });
  const fileSteps = onServer ? [p(t("The server will keep your share, locked with this code. If your committee decided otherwise, stop and tell the organiser.", "Le serveur conservera votre fragment, verrouillé par ce code. Si votre bureau en a décidé autrement, arrêtez-vous et prévenez l'organisateur."))] : [p(t("The server keeps no copy of your share. Download the file, and keep it apart from the code: you need both to count.", "Le serveur ne garde aucune copie de votre fragment. Téléchargez le fichier et conservez-le à part du code : il faut les deux pour dépouiller.")), saveButton(), chooser.node];
  /** The file as the trustee will find it at the count. */
  const stored = async () => {
    if (!onServer) return chosenShare(chooser.input);
    await visit.api.putShare(file);
    const back = await visit.api.share(keys.digest);
    if (!back) throw new Unchecked("unreadable", "share");
    return back;
  };
  for (let share; !share; ) {
    const typed = codeField(t("16 letters. Spaces and capitals do not matter.", "16 lettres. Les espaces et les majuscules sont sans importance."));
    const actions = [submit(t("Check my code", "Vérifier mon code"), "custody"), submit(t("Show the code again", "Revoir le code"), "show-code", true)];
    share = visit.share = await ask(signal, [...fileSteps, ...typed.nodes], actions, async (pressed) => {
      if (pressed === "show-code") return undefined;
      if (!typed.input.value.trim()) throw new Mistake(t("Type your activation code.", "Saisissez votre code d'activation."), typed.input);
      busy(t("Opening your key share…", "Ouverture de votre fragment de clé…"));
      try {
        return await meeting.proveCustody(await sending(stored), asRandomCode(typed.input.value));
      } catch (error) {
        if (meeting.stage === "ended") throw meeting.error;
        if (error instanceof InputError && error.code === "other-file") {
          const why = onServer
            ? t("The server gave back another file than your share. Try again; if this lasts, tell the others.", "Le serveur a rendu un autre fichier que votre fragment. Réessayez ; si cela persiste, prévenez les autres.")
            : t("This is not the file that was just made. Download it, and choose that one.", "Ce n'est pas le fichier qui vient d'être créé. Téléchargez-le, puis choisissez-le.");
          throw new Mistake(why);
        }
        throw openingMistake(error, typed.input, onServer ? undefined : chooser.input);
      } finally {
        report();
      }
    });
    if (!share) await ask(signal, [p(t("Correct your paper:", "Corrigez votre papier :")), shownCode(code)], [written()], () => {});
  }
  await cache.set(shareEntry(keys.digest, you.id), file);
  conclude(
    notice("good", strong(t("Your code opens your key share", "Votre code ouvre votre fragment de clé")), onServer && t("The server keeps the share, locked with your code. From now on you need only your link and your paper.", "Le serveur conserve le fragment, verrouillé par votre code. Désormais, votre lien et votre papier suffisent.")),
    onServer && details(t("Keep a second copy (optional)", "Garder une seconde copie (facultatif)"), saveButton()),
  );
}

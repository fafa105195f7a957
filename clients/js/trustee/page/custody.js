// SPDX-License-Identifier: Apache-2.0
// The trustee writes down a new code, and proves that it opens the stored file before vouching for the key (RMT-6, RMT-7).

import { InputError, randomCode } from "../keys/index.js";
import { Unchecked } from "../verify/index.js";
import { button, details, download, element, lead, notice, p, strong } from "./dom.js";
import { sending } from "./problems.js";
import { Mistake, ask, busy, conclude, field, report, show, submit } from "./screen.js";
import { ownCopyRule } from "./server_words.js";
import { cache, shareEntry } from "./storage.js";
import { asRandomCode, chosenShare, codeField, openingMistake, rememberKey } from "./unlock.js";
import { t } from "./words.js";

/** @param {string} code */
const shownCode = (code) => element("p", { class: "large unselectable", id: "code", translate: "no" }, code);

const written = () => submit(t("I have written it down"), "written");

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
    t("Write down your activation code"),
    lead(t("Write it on paper, and keep it safe until after the count. Do not read it aloud, and do not share your screen.")),
    element("div", { class: "paper keep" }, shownCode(code)),
    p(t("If this meeting was started again, only this code counts. Cross out any from an earlier attempt.")),
    ownCopyRule(visit.api, t("Write this beside it, to remember where the code may be typed:")),
    notice("wait", strong(t("Nobody can recover a lost code")), t("If so many are lost that the rest are not enough to count, the vote must be repeated.")),
  );
  offerRestart();
  await ask(signal, undefined, [written()], () => {});
  const keys = await making;
  busy(t("Locking your key share with this code…"));
  const file = await meeting.sealShare(code);
  signal.throwIfAborted();

  const { you, stores_shares: onServer } = visit.state;
  const save = () => download(`${you.id}-${keys.document.mode === "TEST" ? "test-" : ""}share.json`, file);
  const saveButton = () => button(t("Download my share file"), save);
  show(
    "custody",
    t("Type your code from the paper"),
    lead(t("This checks that what you wrote opens your key share. A mistake costs nothing now.")),
  );
  offerRestart();
  const chooser = field(t("Choose the file that you saved"), undefined, { type: "file", name: "share" });
  const fileSteps = onServer ? [p(t("The server will keep your share, locked with this code. If your committee decided otherwise, stop and tell the organiser."))] : [p(t("The server keeps no copy of your share. Download the file, and keep it apart from the code. This browser keeps a copy, locked with your code, but may lose it; on another computer you need the file to count.")), saveButton(), chooser.node];
  /** The file as the trustee will find it at the count. */
  const stored = async () => {
    if (!onServer) return chosenShare(chooser.input);
    await visit.api.putShare(file);
    const back = await visit.api.share(keys.digest);
    if (!back) throw new Unchecked("unreadable", "share");
    return back;
  };
  for (let share; !share; ) {
    const typed = codeField(t("16 letters. Spaces and capitals do not matter."));
    const actions = [submit(t("Check my code"), "custody"), submit(t("Show the code again"), "show-code", true)];
    share = visit.share = await ask(signal, [...fileSteps, ...typed.nodes], actions, async (pressed) => {
      if (pressed === "show-code") return undefined;
      if (!typed.input.value.trim()) throw new Mistake(t("Type your activation code."), typed.input);
      busy(t("Opening your key share…"));
      try {
        return await meeting.proveCustody(await sending(stored), asRandomCode(typed.input.value));
      } catch (error) {
        if (meeting.stage === "ended") throw meeting.error;
        if (error instanceof InputError && error.code === "other-file") {
          const why = onServer
            ? t("The server gave back another file than your share. Try again; if this lasts, tell the others.")
            : t("This is not the file that was just made. Download it, and choose that one.");
          throw new Mistake(why);
        }
        throw openingMistake(error, typed.input, onServer ? undefined : chooser.input);
      } finally {
        report();
      }
    });
    if (!share) await ask(signal, [p(t("Correct your paper:")), shownCode(code)], [written()], () => {});
  }
  await cache.set(shareEntry(keys.digest, you.id), file);
  await rememberKey(visit, keys);
  conclude(
    notice("good", strong(t("Your code opens your key share")), onServer && t("The server keeps the share, locked with your code. From now on you need only your link and your paper.")),
    onServer && details(t("Keep a second copy (optional)"), saveButton()),
  );
}

// SPDX-License-Identifier: Apache-2.0
// The text that a trustee sends to the voters once the election has ended (RMT-25).

import { announceEnd } from "../verify/index.js";
import { copyButton, element, h2, notice, p, quoted } from "./dom.js";
import { add } from "./screen.js";
import { t } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */

/** @param {Visit} visit */
export const isAnnouncementDue = ({ state }) => state.stage === "ended" && state.you.role === "trustee" && !document.getElementById("announcement");

/** Add it to the screen that is shown, if it is due and the share is open. @param {Visit} visit @param {AbortSignal} signal */
export async function showAnnouncement(visit, signal) {
  const { share } = visit;
  if (!share || !isAnnouncementDue(visit)) return;
  const { text, lacking, hasMemory, disagrees } = await announceEnd(share, visit.context(share, signal));
  signal.throwIfAborted();
  add(
    element(
      "div",
      { id: "announcement", class: "paper keep flow" },
      h2(t("Announce the end to the voters")),
      p(t("Each trustee sends this by the committee's own e-mail or chat, and not through the voting site. Voters can then tell that the published minutes are those that you signed.")),
      disagrees && notice("bad", t("This page finds another outcome than the minutes. Send the whole text, and have somebody independent of the operator run “evote verify” on the record.")),
      lacking.length > 0 && notice("bad", t("This record lacks something that you signed or tested. Send the whole text, and tell the other trustees too.")),
      !hasMemory && notice("wait", t("This browser remembers no part in this count, so it cannot tell whether an act that you signed is missing. If you can, announce from the browser in which you signed.")),
      quoted(text),
      copyButton(text, t("Copy the announcement")),
    ),
  );
}

// SPDX-License-Identifier: Apache-2.0
// The screen of a checking period: a trustee sends voters the list of tracking codes, and opens it again to decrypt (CKP-4, CKP-5).

import { utf8 } from "../../src/bytes.js";
import { MAX_LIST_BYTES, deadlineOfList, decodeList } from "../verify/index.js";
import { lackingNotices, testNotice } from "./acts.js";
import { describeTurnout, electionName } from "./describe_election.js";
import { copyButton, download, element, fill, flow, h2, lead, notice, p, paper, small } from "./dom.js";
import { NOT_DUE, actionButton, sending } from "./problems.js";
import { Mistake, add, ask, field, pause, requireTicked, show, submit, tick } from "./screen.js";
import { moment, period, say, t, withoutIsolates } from "./words.js";

/** @typedef {import("../verify/index.js").Duty<any>} Duty */

/** @param {Duty} duty */
async function saveList(duty) {
  const { name, text, deadline } = await duty.newList();
  download(name, utf8(text));
  const message = coveringMessage(duty.subject.election.manifest);
  return flow(
    notice("plain", t("Look for {name} in your downloads, and send it now. Its deadline is {time}. You can close this page until then.", { name, time: moment(deadline) })),
    p(t("Attach the file unchanged, to a message such as this one:")),
    element("p", { class: "quoted", id: "covering-message", lang: duty.subject.election.manifest.languages[0] }, message),
    copyButton(message, t("Copy the message")),
  );
}

/**
 * Name the election and its trustees, which the list cannot (CKP-5), in the list's language.
 *
 * @param {Parameters<typeof electionName>[0]} manifest
 */
function coveringMessage(manifest) {
  const names = manifest.policy.groups.flatMap(({ members }) => members.map(({ name }) => name)).join(", ");
  const message = t("{election}: the attached file lists the tracking codes of the ballots in the closed box. Look for yours in that file. If it is missing, tell two trustees before the deadline in the file. The trustees are: {names}.", { election: electionName(manifest), names });
  return withoutIsolates(say(message, /** @type {any} */ (manifest).languages[0]));
}

/** @param {HTMLInputElement} input */
async function chosenList(input) {
  const file = input.files?.[0];
  if (file && file.size > MAX_LIST_BYTES) throw new Mistake(NOT_DUE["not-a-list"], input);
  const bytes = await file?.arrayBuffer().catch(() => undefined);
  if (!bytes) throw new Mistake(t("Choose the list that voters received."), input);
  return decodeList(new Uint8Array(bytes));
}

/**
 * Resolve once the list has passed and the trustee has pressed, or as soon as a receipt shows that a ballot is missing. While the
 * paper count is awaited there is nothing to press, and only the signal ends the screen.
 *
 * @param {AbortSignal} signal
 * @param {import("./receipts.js").ReceiptCheck} receipts Its duty is the decryption.
 * @param {HTMLElement} [sheets] The offer to print those of a paper vote.
 */
export async function holdCheckingPeriod(signal, receipts, sheets) {
  signal.throwIfAborted();
  const { duty } = receipts;
  const { election, box } = duty.subject;
  const length = { period: period(election.manifest.checking_minutes) };
  const missing = new AbortController();
  show(
    "checking",
    t("Let voters check, then decrypt"),
    lead(t("The box is closed. Before it is decrypted, voters have {period} to check that their ballots are in it.", length)),
    testNotice(election),
    lackingNotices(duty),
    sheets,
    paper(h2(electionName(election.manifest)), describeTurnout(election.manifest, box, duty.smallCounts)),
    paper(
      h2(t("1. One of you sends the list of tracking codes")),
      p(t("Use one channel that all voters and trustees read, such as a mailing list or a screen in the room, and not the voting site. The list shows neither names nor votes.")),
      actionButton(t("Save the list"), "save-list", () => saveList(duty)),
      small(t("Skip this if voters already have it. A list that was sent late, or is wrong, is replaced by a new one.")),
    ),
    paper(h2(t("2. Ask anybody who is not on it for their receipt")), receipts.place(() => duty.lacksBallots && missing.abort())),
  );
  if (duty.needs.includes("paper-act")) {
    add(element("div", { id: "awaits-paper" }, notice("plain", NOT_DUE["no-paper-count"], t("You can close this page."))));
    return pause(signal);
  }
  const list = field(t("The list, as voters received it"), t("Take it from that channel. It is read on this computer, and sent nowhere."), { type: "file", name: "checking-list" });
  // The server dates the closing, so only the trustee can tell whether this deadline left the voters their time.
  const deadline = element("div", { id: "list-deadline", role: "status" });
  list.input.addEventListener("change", async () => {
    const chosen = list.input.files?.[0];
    fill(deadline);
    const time = await chosenList(list.input).then((text) => deadlineOfList(text)).catch(() => undefined); // the press says what is wrong
    if (time && chosen === list.input.files?.[0]) fill(deadline, p(t("This list's deadline: {time}.", { time: moment(time) })));
  });
  const waited = tick(t("Voters have had this list for {period}, and no trustee has a complaint left open", length), "no-complaints");
  const content = [
    h2(t("3. After its deadline, each of you decrypts")),
    election.manifest.mode === "TEST" && p(t("In a test, you need not wait.")),
    list.node,
    deadline,
    waited.node,
  ];
  const action = duty.needs.includes("voting-codes") ? t("Go on to the voters' signatures") : t("Decrypt");
  await ask(AbortSignal.any([signal, missing.signal]), content, [submit(action, "decrypt-checked")], async () => {
    await receipts.requireRead();
    await sending(async () => duty.checkList(await chosenList(list.input)));
    requireTicked([waited], t("Ask the other trustees whether anybody has complained, then tick the box."));
    await sending(() => duty.stateNoComplaints());
  }).catch((error) => {
    if (error !== missing.signal.reason) throw error;
  });
}

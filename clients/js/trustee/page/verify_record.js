// SPDX-License-Identifier: Apache-2.0
// The screens on which anybody verifies a downloaded record. They use neither the network nor the browser's storage (RMT-26).

import { readHex } from "../../src/bytes.js";
import { expectedSigner } from "../../src/closed-box.js";
import { ArchiveError, openArchive, openFolder } from "../archive/index.js";
import { modulusBits } from "../keys/key-record.js";
import { sizeOf } from "../keys/policy.js";
import { Wrong, verifyFinished } from "../verify/index.js";
import { describeResults, electionName } from "./describe_election.js";
import { describeCorrections, describePaperTrust } from "./describe_paper.js";
import { describeListDrawings } from "./describe_ties.js";
import { bullets, byId, details, digest, element, h2, lead, notice, p, paper, quoted, small, strong } from "./dom.js";
import { explain } from "./problems.js";
import { showProgress } from "./progress.js";
import { Mistake, VERBATIM, ask, busy, field, report, show, submit } from "./screen.js";
import { listed, moment, t } from "./words.js";

/** @typedef {import("../verify/finished.js").Finished} Finished */
/** @typedef {import("./words.js").Phrase} Phrase */

/** @type {Record<import("../archive/entries.js").ArchiveFault, Phrase>} */
const FAULTS = {
  "not-an-archive": t("This is neither a tar file nor a zip file: choose record.tar as you downloaded it, or its unpacked folder."),
  compressed: t("This file is compressed, as a .tar.gz is: unpack it, and choose the tar file or the folder."),
  damaged: t("This file is damaged or incomplete: download it again."),
  oversized: t("This is too large to be an election's record, or would be once unpacked."),
  unsupported: t("This file has a password, or is packed in a way that this page cannot read: unpack it, and choose the folder."),
  unreadable: t("The browser could not read what you chose: wait until it is fully downloaded, and choose it again."),
  "no-record": t("There is no election's record in what you chose: choose record.tar, or the folder that holds seal.json."),
  "several-records": t("There are several records in what you chose: choose the folder of one."),
};

/** @type {Record<import("../../src/kinds.js").Change["what"], Phrase>} */
const CHANGES = {
  "reference-key": t("new key for receipts"),
  hours: t("new hours"),
  cancel: t("cancellation"),
  software: t("other software"),
  suspend: t("suspension"),
  resume: t("resumption"),
};

/** Verify one record after another. @param {import("../workers.js").WorkerPool} pool @param {AbortSignal} signal */
export async function verifyRecords(pool, signal) {
  for (;;) {
    await verifyOne(pool, signal);
    pool.close();
    await ask(signal, undefined, [submit(t("Verify another record"), "another", true)], () => {});
  }
}

/** @param {import("../workers.js").WorkerPool} pool @param {AbortSignal} signal */
async function verifyOne(pool, signal) {
  show(
    "verify",
    t("Verify an election's record"),
    lead(t("This page checks every ballot and the count, on your computer. It sends nothing, and needs no connection, link or code.")),
  );
  const file = field(t("The record"), t("The file record.tar from the election's results page, or a tar or zip file that holds the record."), { type: "file", name: "record" });
  const folder = field(t("The record's folder"), t("Your browser may speak of uploading its files. They stay on this computer."), { type: "file", name: "folder", webkitdirectory: "" });
  file.input.addEventListener("change", () => (folder.input.value = ""));
  folder.input.addEventListener("change", () => (file.input.value = ""));
  const id = field(
    t("The election id that the committee announced"),
    t("64 characters. Take it from the committee's own message or notice, not from the voting site. Leave this empty if you have none."),
    { ...VERBATIM, name: "election" },
  );
  const content = [file.node, details(t("The record is already unpacked"), folder.node), id.node];
  const view = await ask(signal, content, [submit(t("Verify the record"), "verify")], async () => {
    const [archive, unpacked] = [file.input.files?.[0], [...(folder.input.files ?? [])]];
    if (!archive && unpacked.length === 0) throw new Mistake(t("Choose the record first."), file.input);
    const announced = readAnnounced(id.input);
    const running = new AbortController();
    try {
      busy(t("Reading the record…"));
      byId("foot").scrollIntoView({ block: "nearest" }); // so that the progress, just above it, is seen
      const { files, ignored } = archive ? await openArchive(archive, signal) : openFolder(unpacked);
      const finished = await verifyFinished(files, announced, { pool, signal: running.signal, onProgress: showProgress });
      return describeFinished(finished, announced !== undefined, ignored);
    } catch (error) {
      if (error instanceof Wrong) return describeWrong(error);
      throw new Mistake(whyUnchecked(error));
    } finally {
      running.abort();
      report();
    }
  });
  show(view.name, view.title, ...view.content);
}

/** @param {HTMLInputElement} input */
function readAnnounced(input) {
  const digits = input.value.replace(/\s/g, "").toLowerCase();
  if (!digits) return undefined;
  if (/^[0-9a-f]{64}$/.test(digits)) return readHex(digits);
  throw new Mistake(t("An election id has 64 characters: digits, and the letters a to f. Copy all of it."), input);
}

/** @param {any} error */
function whyUnchecked(error) {
  const fault = [error, error?.cause].find((one) => one instanceof ArchiveError);
  if (fault) return FAULTS[fault.code];
  return error?.code === "unreadable" ? FAULTS.unreadable : explain(error).text;
}

/** @typedef {{ name: string, title: Phrase, content: import("./dom.js").Content[] }} View */

/** Say what is wrong, if it concerns who was elected. @param {Wrong} error */
function causeOf({ check, subject }) {
  if (subject.startsWith("record/lots/")) return t("A drawing of lots is missing, or does not match the rest of the record.");
  if (check.startsWith("SEA-")) return t("The outcome that it states does not follow from the votes.");
  return check === "MIN-1" && t("A contest's minutes do not match the rest of the record, such as the file of its seats.");
}

/** @param {Wrong} error @returns {View} */
function describeWrong(error) {
  if (error.code === "not-announced") {
    const why = t("This record has another election id than the one that you entered. Check the id, and that you downloaded the right election and round. If both are right, tell the committee.");
    return { name: "record-wrong", title: t("This is not the announced election"), content: [notice("bad", why)] };
  }
  const detail = t("For an expert: rule {rule} {subject}", { rule: error.check, subject: error.subject.slice(0, 200) });
  return {
    name: "record-wrong",
    title: t("This record is not valid"),
    content: [
      notice("bad", t("It breaks the election's rules, so it proves no result."), causeOf(error), small(detail)),
      p(t("A copy that was damaged or edited fails too, so download the record again. If the answer is the same, keep the file, and tell the committee.")),
    ],
  };
}

/** @param {Finished} finished @param {boolean} isCompared @param {number} ignored @returns {View} */
function describeFinished(finished, isCompared, ignored) {
  const { election } = finished;
  const name = electionName(election.manifest);
  const opening = [
    !isCompared &&
      notice("wait", strong(t("No election id was compared")), t("Anybody can make up an election whose record passes every check. Compare the id below with the one that the committee announced.")),
    election.manifest.mode === "TEST" && notice("wait", t("This is a test election. Its result does not count.")),
    describeExposedKey(election),
  ];
  const id = [h2(t("Election id")), digest(election.id, "election-id"), isCompared && p(t("It is the one that you entered."))];
  if (finished.ending === "unfinished") {
    const why = finished.abandoned
      ? notice("wait", t("The organiser has declared this vote abandoned"), quoted(t("Reason given: {reason}", { reason: finished.abandoned })))
      : notice("wait", t("Download the record again once the trustees have signed the minutes."));
    const told = lead(t("The record of “{name}” has not ended, so no result could be checked. Nothing wrong was found so far.", { name }));
    return { name: "record-unfinished", title: t("This record is not finished"), content: [told, why, opening, paper(id)] };
  }
  const closing = [describeListDrawings(election.manifest), describeAmendments(finished), describeLimits(ignored)];
  if (finished.ending === "cancelled") {
    const told = lead(t("The committee has cancelled “{title}”. This page has checked that.", { title: name }));
    return { name: "record-right", title: t("The vote was cancelled: there is no result"), content: [told, opening, paper(id), closing] };
  }
  const { act, box } = finished;
  const signers = election.keys.groups.flatMap((group) => group.trustees).filter((one) => act.signatures.some(({ trustee }) => trustee === one.id));
  const paperTrust = describePaperTrust(election, box);
  return {
    name: "record-right",
    title: paperTrust ? t("The electronic votes are verified") : t("The votes are verified"),
    content: [
      notice(isCompared ? "good" : "plain", t("The electronic votes of “{name}” follow from the ballots in this record. The seats and winners follow from the votes.", { name })),
      opening,
      paper(
        id,
        h2(t("Fingerprint of the minutes")),
        digest(finished.digest, "minutes-digest"),
        expectedSigner(election) === "server"
          ? p(t("The server alone held the key, so no trustee confirms these minutes."))
          : p(t("The minutes are final once as many trustees as are needed to count have themselves announced this digest, without reservation. If they announced another, tell them.")),
        small(signers.length ? t("The minutes are signed by {names}.", { names: listed(signers.map((one) => one.name)) }) : t("Nobody signed these minutes.")),
      ),
      paperTrust,
      describeCorrections(election),
      describeResults(finished, { isConfirmed: true }),
      act.remarks && paper(h2(t("Remarks and complaints")), quoted(act.remarks)),
      closing,
    ],
  };
}

/** Warn of a key whose shares were reduced for several groups (KEY-15). @param {Finished["election"]} election */
function describeExposedKey({ keys, manifest }) {
  const { groups } = manifest.policy;
  if (groups.length === 1 || keys.share_bits !== modulusBits(keys.parameters)) return undefined;
  const [group] = groups.filter((one) => 1 < one.threshold && one.threshold < sizeOf(one)).sort((a, b) => a.threshold - b.threshold);
  if (!group) return undefined;
  return notice("wait", t("This key was dealt by an earlier release. Trustees who are no quorum, such as {count} of the group “{group}”, may be able to read every ballot. They cannot change the count.", { count: group.threshold + 1, group: group.name }));
}

/** @param {Finished} finished */
function describeAmendments({ election: { seal }, amendments }) {
  const lines = [
    ...seal.supersedes.map(() => t("The seal replaces an earlier one. Reason given: {reason}", { reason: seal.reason })),
    ...amendments.map(({ number, time, change, reason }) =>
      t("Amendment {number}, of {time}: {change}. Reason given: {reason}", { number, time: moment(time), change: CHANGES[change.what], reason }),
    ),
  ];
  return lines.length > 0 && paper(h2(t("Changes to the election")), bullets(lines));
}

/** @param {number} ignored */
const describeLimits = (ignored) =>
  element(
    "div",
    { id: "not-checked", class: "paper flow" },
    h2(t("What this page did not check")),
    bullets([
      t("Some rules on the election's definition, such as the form of a witness's address. Those that protect secrecy, the votes and the outcome were checked."),
      t("Where lots or ages decide: that the drawing took place as stated, and that the ages are true. Ask the people named."),
      ignored > 0 && t("Files that are not part of the record, such as printed minutes or those that your computer added: {ignored}.", { ignored }),
    ]),
    p(t("The command “evote verify” checks all the rules on the definition. No record can show who was on the roll, or that each ballot came from an elector.")),
  );

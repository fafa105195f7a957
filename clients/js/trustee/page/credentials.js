// SPDX-License-Identifier: Apache-2.0
// The screen on which a trustee checks the voters' keys before the opening, and their signatures before decrypting (RMT-23).

import { utf8 } from "../../src/bytes.js";
import { MAX_ISSUER_FILE_BYTES, Wrong } from "../verify/index.js";
import { postStatement, statementOnCodes } from "./decisions.js";
import { electionName } from "./describe_election.js";
import { button, details, download, element, facts, fill, h2, lead, notice, p, paper, quoted, small, strong } from "./dom.js";
import { explain, sending } from "./problems.js";
import { Mistake, add, ask, busy, conclude, field, report, requireTicked, show, submit, tick } from "./screen.js";
import { number, t } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */
/** @typedef {import("../verify/index.js").ElectionFacts} ElectionFacts */
/** @typedef {import("../verify/credentials.js").CredentialReport} CredentialReport */
/** @typedef {import("../verify/duties.js").Refusal} Refusal */

const VOTERS_SHOWN = 50;
/** An outdated or mistaken file gives these too, so they are not shown as a verdict on the server. */
const DEPENDS_ON_FILES = ["key-missing", "note-missing"];

/**
 * Resolve once the check has passed and the trustee has pressed to go on, or has stated that the bureau goes on without it.
 *
 * @param {Visit} visit
 * @param {AbortSignal} signal
 * @param {import("../keys/index.js").KeyShare} share
 * @param {import("../verify/index.js").Duty<any>} duty
 * @param {import("./receipts.js").ReceiptCheck} [receipts] Before decrypting.
 */
export async function checkCredentials(visit, signal, share, duty, receipts) {
  const [{ election }, isClosed] = [duty.subject, duty.kind === "decrypt"];
  signal.throwIfAborted();
  introduce(election, isClosed);
  if (receipts) add(receipts.place());
  const form = makeForm(isClosed);
  const statement = () => statementOnCodes(election, isClosed, duty.refusal?.check);
  const describe = () => form.describe(duty, statement());
  describe();

  const check = async () => {
    const files = await form.readFiles();
    busy(t("Checking the list…"));
    const passed = await duty.checkCodes({ readList: () => visit.api.until(signal).attendance(), ...files }).catch(asMistake).finally(() => report());
    if (passed) return passed;
    describe();
    form.outcome.focus();
    throw new Mistake("");
  };
  const goOn = async () => {
    await receipts?.requireRead();
    requireTicked([form.decided], t("Only the committee can decide this. If it has, tick the box."));
    await duty.decide("voting-codes", () => postStatement(visit, share, statement()));
    return undefined;
  };
  const passed = await ask(signal, form.content, form.actions, (pressed) => sending(pressed === "go-on" ? goOn : check));
  signal.throwIfAborted();
  if (!passed) return;
  conclude(describeReport(passed.report, isClosed));
  await ask(signal, undefined, [submit(isClosed ? t("Decrypt") : t("Go on to the opening"), "checked")], () => receipts?.requireRead());
  await passed.accept();
}

/** @param {ElectionFacts} election @param {boolean} isClosed */
function introduce({ manifest }, isClosed) {
  show(
    isClosed ? "decrypt" : "open",
    isClosed ? t("Check the voters' signatures") : t("Check the voters' keys"),
    lead(
      isClosed
        ? t("Before you decrypt, this page checks that each attendance mark was signed with the right voting code.")
        : t("Before you sign the opening, this page checks that the sealed keys are those of the voting codes that the issuer made."),
    ),
    h2(electionName(manifest)),
  );
}

/** @param {boolean} isClosed */
function makeForm(isClosed) {
  const issuer = field(
    t("keys.csv and notes.csv: choose both at once"),
    t("Get the newest ones from whoever runs the issuer, never from the voting site. They stay on this computer."),
    { type: "file", name: "issuer-files", accept: ".csv", multiple: "" },
  );
  const roll = field(t("The committee's own roll (optional)"), t("A CSV file."), { type: "file", name: "roll", accept: ".csv" });
  const outcome = element("div", { id: "refusal", class: "flow", tabindex: "-1" });
  const wording = quoted();
  const decided = tick(t("The committee has decided so"), "decided");
  const without = details(
    t("Go on without a successful check"),
    p(t("Nothing then rules out that the server votes for people who abstain. This sentence goes into the minutes, under your name:")),
    wording,
    decided.node,
    submit(isClosed ? t("State this, and decrypt") : t("State this, and go on"), "go-on", true),
  );
  return {
    outcome,
    decided,
    content: [outcome, issuer.node, roll.node],
    actions: [submit(t("Check"), "check-credentials"), without],
    /** @param {import("../verify/index.js").Duty<any>} duty @param {string} statement */
    describe({ refusal, mayWaiveCodes }, statement) {
      fill(outcome, refusal && describeRefusal(refusal), !mayWaiveCodes && p(explain(new Wrong("ELG-5", "keys-refused", "")).text));
      outcome.hidden = !refusal;
      without.hidden = !mayWaiveCodes;
      fill(wording, statement);
      decided.input.checked = false;
    },
    async readFiles() {
      const [chosen, own] = [[...(issuer.input.files ?? [])], roll.input.files?.[0]];
      if (chosen.length !== 2) throw new Mistake(t("Choose two files, keys.csv and notes.csv. Hold Ctrl or ⌘ to add the second."), issuer.input);
      return { issuerFiles: await Promise.all(chosen.map(readFile)), roll: own && (await readFile(own)) };
    },
  };
}

/** Another issuer's files are no verdict, so the form stays. @param {unknown} error @returns {never} */
function asMistake(error) {
  throw error instanceof Wrong && error.code === "other-issuer" ? new Mistake(explain(error).text) : error;
}

/** @param {File} file */
async function readFile(file) {
  if (file.size > MAX_ISSUER_FILE_BYTES) throw new Mistake(t("This file is too large to be checked here."));
  try {
    return new Uint8Array(await file.arrayBuffer());
  } catch {
    throw new Mistake(t("{name} could not be read; it may have been replaced. Choose it again.", { name: file.name }));
  }
}

/** @param {Refusal} refusal */
function describeRefusal({ check, code, subject, voters }) {
  const { text, detail } = explain(new Wrong(check, code, voters.length ? "" : subject));
  const isVerdict = !DEPENDS_ON_FILES.includes(code);
  return notice(
    isVerdict ? "bad" : "wait",
    strong(isVerdict ? t("Stop: the check has failed") : t("Your files do not match the election")),
    text,
    ...(voters.length ? describeVoters(voters) : []),
    t("Tell all the other trustees now, by your own means, so that none of them goes on."),
    small(detail),
  );
}

/** By id alone: the seal does not cover the names, so the server could have the wrong person asked. @param {string[]} voters */
function describeVoters(voters) {
  const isCut = voters.length > VOTERS_SHOWN;
  return [
    p(t("Voter ids ({count}): {ids}", { count: voters.length, ids: voters.slice(0, VOTERS_SHOWN).join(", ") + (isCut ? ", …" : "") })),
    isCut && button(t("Download all the ids"), () => download("voters.txt", utf8(`${voters.join("\n")}\n`))),
  ];
}

/** @param {CredentialReport} found @param {boolean} isClosed */
function describeReport({ voters, marks, replaced, byProxy, toAsk, notes, rollCompared }, isClosed) {
  return [
    notice(
      "good",
      isClosed ? t("Every attendance mark has a valid signature.") : t("Every sealed key comes from the issuer."),
      rollCompared && t("The list matches the committee's roll."),
    ),
    paper(
      facts(
        [t("Voters on the roll"), number(voters)],
        [t("Entries in your notes.csv"), number(notes)],
        isClosed && [t("Attendance marks"), number(marks)],
        isClosed && [t("Made with a replacement letter"), number(replaced)],
        isClosed && [t("Made by proxy"), number(byProxy)],
      ),
      replaced + byProxy > 0 && p(t("Compare the last two figures with the requests and the mandates that the committee has received.")),
    ),
    toAsk.length > 0 &&
      notice(
        "wait",
        strong(t("Ask these voters whether they voted")),
        t("Their mark was signed with a voting code, or under a proxy, that the issuer has replaced."),
        ...describeVoters(toAsk),
      ),
  ];
}

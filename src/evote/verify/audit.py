# SPDX-License-Identifier: GPL-3.0-or-later
"""Verification of a record, in the order of the specification.

Everything is recomputed from the record alone. A step that depends on a failed one is skipped.

Read `_run_steps` beside the table "Steps" in spec/verifying.md: the numbers in the comments are its rows.
A failed check raises; `step.finding` records the error in the report, and the audit goes on after that block.

Spec: REC-6
"""

from __future__ import annotations

from contextlib import nullcontext, suppress
from dataclasses import replace

from evote._core.manifest.sealed_manifest import LaterFormat
from evote._core.manifest.validation import verify_manifest
from evote._core.protocol.drill_verification import verify_drill
from evote._core.protocol.encrypted_unit_totals import empty_tallies, verify_ballots_fit_roll
from evote._core.protocol.minutes_derivation import MinutesContext
from evote._core.protocol.paper_count import add_paper
from evote._core.protocol.sum_verification import ClosingPoint, VerifiedClosing, expected_sums, mark_verified
from evote._core.record import paths
from evote._core.record.amendments import CANCELLED
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import Drill
from evote._core.record.log_entry import Kind
from evote._core.record.sealed_election_data import PublicElection, election_id, verify_digests
from evote._core.record.setup_verification import verify_seal
from evote._core.record.signed_acts import Closing, MinutesAct, Opening, Seal
from evote._core.record.tally import Sum
from evote.errors import (
    CouldNotCheck,
    EncodingError,
    EvoteError,
    ParameterError,
    TooEarly,
    VerificationError,
    reason_of,
)
from evote.notices import collect_notices
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import MINUTES
from evote.storage.election.log_reader import LogReader
from evote.storage.election.packed_record import open_if_packed
from evote.storage.election.record_folder import RecordFolder, UnverifiedRecord
from evote.storage.file_location_type import RecordSource
from evote.storage.tar_storage import is_on_disk
from evote.verify.dkg_statement_check import audit_circle
from evote.verify.endings import audit_cancellation
from evote.verify.event_chain_check import audit_events, verify_not_withdrawn
from evote.verify.file_inventory import (
    has_count_files,
    report_empty_files,
    verify_attachments,
    verify_entries,
    verify_known_files,
    verify_not_being_written,
)
from evote.verify.log_audit import LogAudit, Progress
from evote.verify.options_and_state import AuditState, VerifyOptions
from evote.verify.paper import add_paper_verdict, audit_paper
from evote.verify.parallel.cache import Certificate
from evote.verify.parallel.engine import Engine
from evote.verify.report import ABANDONED, STAGES, Report, Stage, Step, no_progress, raise_first_finding
from evote.verify.report_notes import add_notes
from evote.verify.signed_acts import (
    audit_amendments,
    audit_bureau_signatures,
    audit_closing_checkpoint,
    audit_cosignatures,
    verify_amendment_order,
    verify_closing_act,
    verify_opening_act,
)
from evote.verify.tally_checks import (
    audit_destructions,
    audit_end,
    audit_outcomes,
    audit_results,
    audit_shares,
    audit_sums,
    verify_minutes_act,
)


def audit_record(
    path: RecordSource,
    *,
    until: Stage = "end",
    election: bytes | str = b"",
    progress: Progress = no_progress,
    means: VerifyOptions | None = None,
) -> Report:
    """Verify an election's public record, and return a report of every failed check; never raises on bad evidence.

    Args:
        path: The record; untrusted. The path of its folder or of its tar file, a storage, a `StoragePath`, or a
            mapping of relative names to bytes.
        until: "end" for a finished record. For one in progress, the stage it must have reached: "sealed", "open" or
            "closed"; the count is then not checked.
        election: The expected election id (32 bytes), as announced by the committee; b"" accepts any.
        progress: Called as ballots are verified.
        means: Workers and a cache to use. Without them, or for a record outside the file system, this process
            verifies everything.

    Returns:
        The report; true, and `verified`, only if the stage was reached and nothing is wrong.

    Raises:
        NoRecord: The path holds no record, or a board's record is still empty (ACT-1).
        TooEarly: The folder is that of an election that is not sealed yet (ACT-1).
        ParameterError: `until` is no stage, `election` no election id, or `path` a mapping that no folder could hold.
        CouldNotCheck: The machine failed, the tar file is cut short, or the manifest has a later format; this says
            nothing about the record.

    Spec: REC-6
    """
    expected = election_id(election)
    try:
        report, state = run_audit(path, until, means or VerifyOptions(), progress)
    except LaterFormat:
        # ANS-1: a later format gets no verdict, unless the digests show that seal or manifest was replaced.
        if expected:
            report = _audit_digests(path, until, expected)
            if report.failures:
                return report
        raise
    if expected:
        _audit_election_id(report, expected)
    if until != "end" and state is not None and has_count_files(state.folder):
        report.note("The record holds files of the count, which were not checked.")
    if not report.verified:
        report.minutes = ""
    return report


def _audit_election_id(report: Report, expected: bytes) -> None:
    """Check that the seal which step 1 read is that of the expected election (ACT-1)."""
    with report.step("The election is the one expected", "ACT-1") as step, step.finding(paths.SEAL):
        if not report.election:  # step 1 has failed
            step.is_checked = False
            return
        if report.election != expected.hex():
            raise VerificationError("The record is not from the expected election.", check="ACT-1")


def _audit_digests(path: RecordSource, until: Stage, election: bytes) -> Report:
    """Check the one thing that needs no knowledge of a record's format: that it is the expected election's."""
    report = Report(until)
    folder = RecordFolder(open_if_packed(path))
    with report.step("The election is the one expected", "ACT-1") as step, step.finding(paths.SEAL):
        verify_digests(election, folder.bytes_of(paths.SEAL, Seal.max_bytes), folder.bytes_of(paths.MANIFEST))
    return report


def verify_record(
    path: RecordSource, *, until: Stage = "end", election: bytes | str = b"", progress: Progress = no_progress
) -> None:
    """Verify an election's public record, raising an error if it is invalid.

    The arguments are those of `audit_record`.

    Raises:
        VerificationError: The first finding.
        TooEarly: The record has not reached the stage (ACT-1, END-1). Here "end" means that there is a result, so a
            cancelled vote raises this too; `audit_record` tells the two apart.
        NoRecord, ParameterError, CouldNotCheck: As in `audit_record`.
    """
    report = audit_record(path, until=until, election=election, progress=progress)
    raise_first_finding(report)
    if report.cancelled and until == "end":
        raise TooEarly(CANCELLED, check="END-1")


def verify_closing(
    path: RecordSource, *, progress: Progress = no_progress, means: VerifyOptions | None = None
) -> VerifiedClosing:
    """Verify a public record up to the close of the vote, and recompute the encrypted sums that are to be decrypted.

    The sealed counting plan says which sums these are.

    Args:
        path: The record, as in `audit_record`; untrusted.
        progress: Called as ballots are verified.
        means: As in `audit_record`.

    Raises:
        VerificationError: The first finding.
        TooEarly: The vote is not closed (ACT-1, END-1).
        NoRecord: As in `audit_record`.
        BoardInconsistency: This user has verified another history of this log before (BRD-15).

    Spec: SUM-1, SUM-2
    """
    report, state = run_audit(path, "closed", means or VerifyOptions(), progress)
    raise_first_finding(report)
    if state is None or state.point is None or state.opening is None or state.closing is None:
        raise TooEarly("The vote is not closed.", check="END-1")
    state.verify_one_history()
    sums = expected_sums(state.election, state.point, state.tallies)
    return mark_verified(
        VerifiedClosing(state.election, state.point, state.opening, state.closing, sums, state.paper)
    )


def run_audit(
    path: RecordSource, until: Stage, options: VerifyOptions, progress: Progress
) -> tuple[Report, AuditState | None]:
    """Verify an untrusted public record; return the report and the intermediate results.

    The latter are None if the verification stopped before the log.

    Spec: ANS-1, ANS-7
    """
    if until not in STAGES:
        raise ParameterError(
            "There is no stage {stage!r}; choose one of {stages}.", stage=until, stages=", ".join(STAGES[1:])
        )
    report = Report(until)
    try:
        folder = UnverifiedRecord(open_if_packed(path))
    except (VerificationError, EncodingError) as error:
        with report.step("The tar file holds a record and nothing else", "RCV-2") as step:
            step.fail(error)
        return report, None
    if not is_on_disk(folder.path):  # workers cannot read it, and it must leave no trace on a disk
        options = replace(options, engine=Engine(), certificates=None)
    folder.verify_is_record()
    head = folder.head()
    try:
        with collect_notices() as noticed:
            state = _run_steps(report, folder, options, progress)
            if state is not None:
                _conclude(report, state)
    except EvoteError:
        raise
    except OSError as error:  # for example in the temporary folder
        raise CouldNotCheck("System error: {reason}.", reason=reason_of(error), check="ANS-1") from None

    # ANS-1: a copy that is unfinished or damaged is not the committee's fault.
    if report.failures:
        verify_not_being_written(folder, head, report)
        report_empty_files(folder, report)
    report.left_alone = sorted(noticed.left_alone)
    return report, state


def _run_steps(
    report: Report, folder: RecordFolder, options: VerifyOptions, progress: Progress
) -> AuditState | None:
    """Run the steps that verify an election's public record in order, adding their findings to the report."""
    # 1. The seal, manifest and keys belong together.
    with report.step("Seal, manifest and keys belong together", "ACT-1 ENC") as step:
        with step.finding(paths.SEAL, "ACT-1"):
            election = folder.election()
            verify_seal(election, signed=False)  # step 7 checks its signatures
            # These are decoded on first use. Use them now, so that a wrong name or width fails this step.
            keys = election.keys
            _ = election.manifest.sizes, keys.positions, keys.modulus_certificate
        if step.failures:
            return None
    report.election = election.id.hex()
    # No amendment is in force until step 7 has verified it.
    state = AuditState(folder, election=replace(election, amendments=()), amended=election, options=options)
    state.certificate = _cached_certificate(state)

    # 2. The manifest is valid. Every later step relies on it.
    if not _audit_manifest(report, election):
        return None

    # 3. The key is well formed, and was dealt according to the policy. No proof can be checked under an invalid key.
    if not _audit_key(report, state):
        return None

    # 4. The test decryption is the sealed one, and every required quorum opens its values.
    _audit_drill(report, state)
    report.stage = "sealed"

    # 5. The log is intact and signed.
    # 6. Every ballot is valid and unique.
    state.is_log_intact = _audit_log(report, state, progress)

    # 7. The seal's signatures, the amendments, the opening and the closing are valid.
    _audit_acts(report, state)

    if not state.is_log_intact:  # the remaining steps compare files with the log
        return state

    # 8. Every file is known and committed to.
    _audit_files(report, state)

    # 9. The operations form a chain, and no act in force was withdrawn.
    audit_events(report, state)

    # 7, continued. The paper acts are valid. They wait for step 9, which finds the withdrawals (ACT-11).
    audit_paper(report, state)

    # 9, continued. A cancelled record has no count.
    if cancellation := state.election.cancellation:
        audit_cancellation(report, state, cancellation)
        return state

    # The count is examined only at the stage "end", in a log that has ended, and only if every ballot is valid.
    if report.until != "end" or Kind.END not in state.kinds() or state.ballots is None:
        return state

    # 10 to 13. The sums, decryption shares, results, seats and minutes follow from the ballots.
    audit_count(report, state)

    if state.closing is None:  # step 7 could not read it
        return state

    # 14. The minutes were adopted, and statements about destroyed shares are valid.
    _audit_adoption(report, state, state.closing)

    # 15. The record is complete and has ended.
    with report.step("The record is complete and ended", "END") as step:
        audit_end(folder, state.election, step)
    report.stage = "end"
    return state


def _conclude(report: Report, state: AuditState) -> None:
    """Complete a report once the steps have run: the stage reached, the notes, and the digest of the minutes.

    Spec: REC-6
    """
    _audit_stage(report)
    add_notes(report, state)
    add_paper_verdict(report, state)
    report.is_server_held = state.election.manifest.policy.is_server_held
    if state.minutes and report.verified:
        report.minutes = state.minutes.signed_bytes().hex()


def _cached_certificate(state: AuditState) -> Certificate | None:
    """Return the cached result for the longest verified prefix of the log; None without one or if not trusted."""
    options = state.options
    if not options.trusting or options.certificates is None:
        return None
    with suppress(EvoteError, OSError):  # fall back to verifying everything
        return options.certificates.latest(state.election.id, state.folder.log(state.election))
    return None


def _audit_manifest(report: Report, election: PublicElection) -> bool:
    """Step 2: verify the manifest against the specification's rules, and return whether it is valid."""
    with report.step("The manifest follows the rules", "MAN") as step, step.finding(paths.MANIFEST):
        verify_manifest(election.manifest)
    return not step.failures


def _audit_key(report: Report, state: AuditState) -> bool:
    """Step 3: verify the public key and how it was generated, and return whether it is valid."""
    election = state.election
    with (
        report.step("The key is well formed and follows the policy", "KEY MOD") as step,
        step.finding(paths.KEYS),
    ):
        # KEY, MOD. A certificate covers the keys through the election id (REC-7).
        if state.certificate is None:
            verify_key_record(election.keys, election.manifest)
        # ACT-1, DKG-9: a key without a dealer comes with its participants' statement.
        audit_circle(report, state, step)
    return not step.failures


def _audit_drill(report: Report, state: AuditState) -> None:
    """Step 4: verify the test decryption."""
    election = state.election
    with (
        report.step("The key opens with every required quorum", "DRL DEC") as step,
        step.finding(paths.DRILL),
    ):
        # ACT-1: it is the sealed one.
        drill = state.folder.read(paths.DRILL, Drill)
        if drill.digest() != election.seal.drill:
            raise VerificationError("The seal names another drill.", check="ACT-1", subject=paths.DRILL)
        # DRL, DEC. A certificate covers the sealed drill, as it does the keys.
        if state.certificate is None:
            _verify_drill_file(state, drill)


def _verify_drill_file(state: AuditState, drill: Drill) -> None:
    """Verify the test decryption, naming its file; the core names only positions, such as "1.2"."""
    try:
        verify_drill(state.election.keys, drill, trusting=state.options.trusting)
    except VerificationError as error:
        if not error.subject:
            raise
        raise VerificationError(
            "Test decryption, key share {positions}: {detail}",
            positions=", ".join(error.subject.split()),
            detail=error.phrase,
            check=error.check,
            subject=paths.DRILL,
        ) from None


def _audit_log(report: Report, state: AuditState, progress: Progress) -> bool:
    """Steps 5 and 6: verify the log and its ballots in one pass into `state`; return whether the log is intact."""
    options = state.options
    election = state.election
    with (
        report.step("The log is complete and signed", "BRD") as log_step,
        report.step("Every ballot is canonical, known, proved and unique", "BAL SEL") as ballot_step,
    ):
        # 5. The log's key has signed the checkpoint.
        with log_step.finding("checkpoint"):
            reader = state.folder.log(election)
        if log_step.failures:
            ballot_step.is_checked = False
            state.tallies = empty_tallies(election)
            return False

        # 5. The entries are those of the checkpoint, in a lawful order (BRD).
        # 6. Each ballot that they name is valid (BAL, SEL).
        cache = None if report.failures else options.certificates  # never certify after a failed drill
        open_journal = cache.journal(election.id) if cache else nullcontext(None)
        with open_journal as journal:
            log = LogAudit(
                election, reader, options.engine, progress, options.certificates, state.certificate, journal
            )
            log.run(log_step, ballot_step)
        state.tallies = log.tallies
        state.entries = [(file.kind, file.digest) for file in log.files]

        # 5. The witnesses' cosignatures are valid (WIT-2, WIT-3).
        audit_cosignatures(state.folder, election, report, log_step)

        # Later steps compare the acts and the sums with these two points of the log.
        with log_step.finding("checkpoint"):  # under a certificate, older bundles are first read here
            if Kind.CLOSE in state.kinds():
                size = log.size_after(Kind.CLOSE)
                amendments = state.kinds_before(Kind.CLOSE).count(Kind.AMEND)
                state.point = ClosingPoint(size, reader.root_at(size), amendments)
            if not log_step.failures and not ballot_step.failures:
                state.ballots = reader.ballots_head()
        ballot_step.is_checked = not log_step.failures  # only an intact log says which ballots there are
    log.add_notes(report)
    if options.earlier is not None:
        _audit_consistency(report, reader, options.earlier)
    return not log_step.failures


def _audit_consistency(report: Report, reader: LogReader, earlier: Checkpoint) -> None:
    """Check that the log just verified extends the checkpoint of an older copy of the record."""
    with report.step("The log has only grown since the older copy", "BRD-15") as step:
        step.count = reader.checkpoint.size - 1
        with step.finding("checkpoint"):
            reader.verify_extends(earlier)


def _audit_acts(report: Report, state: AuditState) -> None:
    """Step 7: verify the signed acts that amend, open and close the vote, including the bureau's signatures."""
    with report.step("The acts are signed and agree with the ballots", "ACT AMD") as step:
        step.is_checked = state.ballots is not None

        # ACT-7, AMD: the amendments come first, since they set the hours of the other acts.
        state.election = audit_amendments(state.amended, state.entries, step)
        if not state.has_hours:
            step.is_checked = False

        # ACT-2: the opening.
        if Kind.OPEN in state.kinds():
            _audit_opening(report, state, step)

        # ACT-3 to ACT-6, ACT-9, ACT-10: the closing.
        if state.point is not None:
            _audit_closing(report, state, state.point, step)
        elif state.ballots is not None:
            # ACT-4: until there are marks to compare, the ballots must be possible for the roll.
            with step.finding("ballots"):
                verify_ballots_fit_roll(state.election.manifest, state.tallies)

        # ACT-8: the bureau's signatures, apart, so that missing ones are reported beside any other fault of the act.
        acts = {
            paths.SEAL: state.election.seal,
            paths.OPEN: state.opening,
            paths.CLOSE: state.closing,
        }
        audit_bureau_signatures(state.election, acts, step)

        # REC-6: the title claims no signature that a test election lacks.
        found = filter(None, (*acts.values(), *state.election.amendments))
        if step and not all(act.signatures for act in found):
            step.title = str(Phrase("The acts agree with the ballots, but some are unsigned"))


def _audit_opening(report: Report, state: AuditState, step: Step) -> None:
    """Verify `open.json`, but for the bureau's signatures."""
    with step.finding(paths.OPEN):
        state.opening = state.folder.read(paths.OPEN, Opening)
        if state.has_hours:
            # AMD-4: a later extension does not validate a late opening.
            verify_opening_act(state.election_before(Kind.OPEN), state.opening, signed=False)
        report.stage = "open"


def _audit_closing(report: Report, state: AuditState, point: ClosingPoint, step: Step) -> None:
    """Verify `close.json`, but for the bureau's signatures, and the closing checkpoint."""
    with step.finding(paths.CLOSE):
        state.closing = state.folder.read(paths.CLOSE, Closing)
        if state.has_hours:
            verify_closing_act(
                state.election, state.opening, state.closing, state.ballots, state.tallies, signed=False
            )
    audit_closing_checkpoint(state.folder, state.election, point, report, step)
    report.stage = "closed"


def _audit_files(report: Report, state: AuditState) -> None:
    """Step 8: verify that every file of the record is expected, and matches the digest that commits to it."""
    with report.step("Every file is known and committed", "REC") as step:
        # REC-1: there is no other file.
        with step.finding("record", "REC-1"):
            verify_known_files(state.folder, state.election, step)

        # REC-3: entries and files match one to one; those of the count, only at the stage "end".
        has_ended = Kind.END in state.kinds() or bool(state.election.cancellation)
        whole = report.until == "end" and has_ended
        verify_entries(state.folder, state.entries, step, whole=whole)
        if not whole and has_count_files(state.folder):
            step.title = str(Phrase("Every file is known, and committed unless it is of the count"))

        # ACT-7: the log names the amendments in the order of their numbers.
        with step.finding(paths.AMENDMENTS):
            verify_amendment_order(state.amended, state.digests(Kind.AMEND))

        # REC-4, REC-5: the files that no entry names are the sealed ones, and the note to the reader.
        verify_attachments(state.folder, state.election, step)


def audit_count(report: Report, state: AuditState) -> None:
    """Steps 10 to 13: verify the encrypted sums, decryption shares, results, seats and minutes, if the vote is closed.

    Spec: SUM, SHR, RES, SEA, MIN-1
    """
    if state.point is None or state.opening is None or state.closing is None:
        return
    folder = state.folder
    election = state.election

    # 10. The sums follow from the ballots. Later steps use the recomputed sums, never the published ones (SUM-3).
    # Sums that lack ballots would make honest files look false, so nothing is compared with them.
    sums: dict[str, Sum] = {}
    with report.step("The sums match the ballots and the sealed plan", "SUM") as step:
        with step.finding("sums", "SUM-1"):
            sums = expected_sums(election, state.point, state.tallies)
        has_sums = state.ballots is not None and not step.failures
        step.is_checked = has_sums
        if has_sums:
            audit_sums(folder, sums, step)

    # 11. The decryption shares are valid and come from a quorum.
    with report.step("Every decryption share is valid", "SHR DEC") as step:
        step.is_checked = has_sums
        trustees = audit_shares(folder, election, sums, step) if has_sums else ()
    # The minutes name the trustees who decrypted, and list the amendments.
    has_course = bool(step) and not state.refused_amendments

    # 12. The results open the sums and give the counts.
    with report.step("Every opening is valid and gives its counts", "RES OPN") as step:
        step.is_checked = has_sums
        counts = audit_results(folder, election, sums, step) if has_sums else []
    has_counts = bool(step)

    # 13. The seats and minutes follow from the counts, to which the last paper act is added (PAP-6).
    if state.paper:
        counts = list(add_paper(counts, state.paper[-1]))
    elif election.manifest.paper and report.failures:  # no totals without a valid act
        return
    with report.step("Seats and minutes follow from the counts", "SEA MIN") as step:
        step.is_checked = has_counts and has_course
        course = None
        if has_course:
            course = MinutesContext(state.opening, state.closing, state.point, trustees, state.paper, counts)
        state.outcomes, state.ties = audit_outcomes(folder, election, counts, course, step)


def _audit_adoption(report: Report, state: AuditState, closing: Closing) -> None:
    """Step 14: verify the act that adopts the minutes, and the trustees' statements of key share destruction."""
    folder = state.folder
    election = state.election
    with report.step("The committee has adopted the minutes", "MIN ACT") as step:
        with step.finding(paths.MINUTES):
            # MIN-2: the act names this record's minutes.
            state.minutes = folder.read(paths.MINUTES, MinutesAct)
            verify_minutes_act(folder, election, closing, state.minutes, signed=False)
            # ACT-11: it has no entry in the log, so it comes after all events.
            verify_not_withdrawn(MINUTES, state.minutes, state.withdrawn)

        # ACT-8: the bureau's signatures, apart, as in step 7.
        audit_bureau_signatures(election, {paths.MINUTES: state.minutes}, step)

        # KEY-12: the statements about destroyed shares.
        state.destroyed = audit_destructions(folder, election, step)

        # REC-6: the title claims no signature that the act lacks.
        if not step.failures and state.minutes and not state.minutes.signatures:
            step.title = str(Phrase("The minutes are final, but unsigned"))
        elif election.manifest.policy.is_server_held:
            step.title = str(Phrase("The server has signed the minutes"))


def _audit_stage(report: Report) -> None:
    """Report a failure if the election's record has not reached the requested stage, such as "closed" (END-1)."""
    if report.failures:  # a finding may be why the steps stopped early
        return
    if STAGES.index(report.stage) >= STAGES.index(report.until):
        return
    with report.step("The record has reached the requested stage", "END-1") as step, step.finding("record"):
        if report.cancelled:
            raise VerificationError(CANCELLED, check="END-1")
        if report.abandoned:
            raise VerificationError(ABANDONED, check="END-1")
        raise VerificationError(
            "The record is under way and has reached '{stage}'; to verify it so far, use --until {stage}.",
            stage=report.stage,
            check="END-1",
        )

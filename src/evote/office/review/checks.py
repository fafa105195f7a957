# SPDX-License-Identifier: GPL-3.0-or-later
"""The review of a draft: every mistake and likely mistake that Python, commands, sessions and the desk show.

To add one, write a function that yields its sentences in the module of its subject, and list it in `CHECKS`.

Spec: BOX-17
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Final, Literal

from evote._core.manifest.candidate_ages import missing_ages
from evote._core.manifest.candidate_checks import (
    answer_errors,
    namesake_warnings,
    none_of_the_above_warnings,
)
from evote._core.manifest.reserved_seats import reserved_seat_warnings
from evote.office.documents.missing_font_check import missing_fonts
from evote.office.lots.renamed_lists import renamed_list_warnings
from evote.office.readers.agenda.majority_words import majority_warnings
from evote.office.review.ballot_box_size import large_box_warnings
from evote.office.review.candidate_checks import (
    elected_members,
    elected_substitutes,
    few_candidates,
    joint_list_shares,
    long_lists,
    no_candidates,
    several_offices,
    some_professions,
    two_spellings,
    unopposed_candidates,
    unrecognised_answers,
    unusable_candidates,
)
from evote.office.review.committee_checks import exposed_key, no_witnesses, sample_trustees, server_key
from evote.office.review.consequences import unreachable_quorum_warnings
from evote.office.review.hours_checks import is_over, paper_hours, voting_options
from evote.office.review.key_coalition_check import key_coalition_warnings
from evote.office.review.key_meeting_advice import key_meeting_warnings
from evote.office.review.list_rule_checks import refused_list_rules
from evote.office.review.midnight_closing import midnight_closing_warnings
from evote.office.review.paper_checks import paper_ballot_errors, short_station_warnings
from evote.office.review.regime_checks import (
    council_proxies,
    council_quorum,
    council_under_own_rules,
    guessed_regime,
    guessed_round,
    list_balance,
    lists_without_union,
)
from evote.office.review.roll_checks import (
    doubtful_lines,
    forbidden_weights,
    paper_weights,
    revealing_weights,
    small_real_roll,
    small_test_roll,
)
from evote.office.review.set_up import SetUp
from evote.office.review.small_electorates import (
    small_publication_warnings,
    small_ranking_warnings,
)
from evote.office.setup.body_rules import departing_rule_warnings, unconfirmed_rule_warnings
from evote.office.setup.candidates_on_roll import ineligibility_warnings, unlisted_candidate_warnings
from evote.office.setup.doubts import describe_doubts
from evote.office.setup.first_round_winners import (
    round_errors,
)
from evote.office.setup.list_composition import list_length_warnings, list_parity_warnings
from evote.office.setup.open_questions import Source, stored_questions
from evote.office.setup.weight_consent import unaccepted_weights
from evote.phrases import Phrase, Sentence
from evote.storage.election.manifest_draft_file import odd_hours

Step = Literal["ballots", "hours", "electors", "bureau"]


@dataclass(frozen=True, slots=True)
class ReviewFinding:
    """A mistake, or a likely one, in an election that is not sealed yet.

    Attributes:
        step: The part of the set-up in which to correct it.
        text: What is wrong, in whole sentences that name contests by their titles.
        blocks: Whether the election cannot be sealed until it is corrected.
        kind: The check that found it, such as `few-candidates`; the specification lists them.

    Spec: BOX-17
    """

    step: Literal["ballots", "hours", "electors", "bureau"]
    text: Phrase
    blocks: bool
    kind: str


@dataclass(frozen=True, slots=True)
class Check:
    """One check of the review. It blocks only if the sealing or the submission refuses what it finds.

    `when` says what it finds, for the table of findings in the built manual.
    """

    kind: str
    step: Step
    find: Callable[[SetUp], Iterable[Phrase]]
    when: str
    blocks: bool = False


def review_set_up(set_up: SetUp, step: Step | None = None) -> tuple[ReviewFinding, ...]:
    """Return the findings of every check, or of one step's; those that block come first."""
    findings = [
        ReviewFinding(check.step, Sentence(text), check.blocks, check.kind)
        for check in CHECKS
        if step in (None, check.step)
        for text in check.find(set_up)
    ]
    return tuple(sorted(findings, key=lambda finding: not finding.blocks))


def _open_questions(source: Source) -> Callable[[SetUp], Iterable[Phrase]]:
    return lambda set_up: stored_questions(set_up.directory, set_up.draft, source)


CHECKS: Final = (
    Check("open-question", "ballots", _open_questions("candidates"), blocks=True,
          when="an earlier release's import of the candidates has left a question open (BOX-24)"),
    Check("elected-member", "ballots", elected_members, blocks=True,
          when="a first round's winner stands for a seat that they cannot take (BOX-21)"),
    Check("candidates", "ballots", unusable_candidates, blocks=True,
          when="candidates are awaited or invented, a works council list is too long, or an age rank looks like a "
               "date (MAN-16)"),
    Check("two-spellings", "ballots", two_spellings, blocks=True,
          when="a name is spelt in two ways on the ballots of full members and substitutes (MAN-18)"),
    Check("paper-ballots", "ballots", lambda set_up: paper_ballot_errors(set_up.draft), blocks=True,
          when="paper voting meets a ranking or a judgment (PAP-1)"),
    Check("list-rules", "ballots", refused_list_rules, blocks=True,
          when="a threshold, a bonus, Sainte-Laguë or a tie for the youngest is not allowed here (MAN-28, MAN-29)"),
    Check("ages", "ballots", lambda set_up: missing_ages(set_up.questions), blocks=True,
          when="a tie goes by age, and a candidate's age was not given (MAN-30)"),
    Check("elected-substitute", "ballots", elected_substitutes,
          when="an elected substitute stands for a full seat"),
    Check("reading", "ballots", lambda set_up: describe_doubts(set_up.directory, "candidates", "ballots"),
          when="reading the candidates or the typed ballot raised an import warning"),
    Check("namesakes", "ballots", lambda set_up: namesake_warnings(set_up.questions),
          when="a name appears twice in a question"),
    Check("renamed-list", "ballots", lambda set_up: renamed_list_warnings(set_up.directory, set_up.questions),
          when="a list had another name when its place was drawn (LOT-8)"),
    Check("no-candidates", "ballots", no_candidates,
          when="nobody stands in a contest"),
    Check("few-candidates", "ballots", few_candidates,
          when="seats outnumber candidates"),
    Check("unopposed", "ballots", unopposed_candidates,
          when="people are elected by most votes, no more stand than there are seats, and voters cannot reject them"),
    Check("answer-as-candidate", "ballots", lambda set_up: answer_errors(set_up.questions), blocks=True,
          when="a candidate is named like a yes, a no or an abstention (MAN-16)"),
    Check("several-offices", "ballots", several_offices,
          when="somebody stands for two offices, or on lists in two contests of one body that are not a pair"),
    Check("long-list", "ballots", long_lists,
          when="in a second round, a maintained list has more names than seats"),
    Check("joint-list-shares", "ballots", joint_list_shares,
          when="a joint list has a share of 10 or more, and its shares do not add up to 100"),
    Check("some-professions", "ballots", some_professions,
          when="some lists of a contest have a profession de foi, and others none"),
    Check("motion-answers", "ballots", unrecognised_answers,
          when="two or three answers are neither declared nor recognised as for, against and abstention; or other "
               "answers compete with a yes and a no"),
    Check("special-majority", "ballots", lambda set_up: majority_warnings(set_up.questions.values()),
          when="the title of a motion calls for a special majority, and its rule has none"),
    Check("reserved-seats", "ballots", lambda set_up: reserved_seat_warnings(set_up.questions),
          when="no candidate has the category of a reserved seat"),
    Check("none-of-the-above", "ballots", lambda set_up: none_of_the_above_warnings(set_up.questions),
          when="an option that reads like a blank vote or “None of the above” can win"),
    Check("not-an-elector", "ballots", lambda set_up: ineligibility_warnings(set_up.draft, set_up.voters),
          when="a works council's candidate is not on the roll, or votes in another college"),
    Check("not-an-elector", "ballots", lambda set_up: unlisted_candidate_warnings(set_up.draft, set_up.voters),
          when="candidates of a civil service election are not on the roll"),
    Check("council-proxies", "electors", council_proxies,
          when="a works council's election allows proxies"),
    Check("council-quorum", "ballots", council_quorum,
          when="a works council's quorum is not one half in the first round, or there is one in the second"),
    Check("no-union", "ballots", lists_without_union,
          when="in a works council's first round, a list's affiliation says that it has no union, as «Sans "
               "étiquette» does"),
    Check("list-balance", "ballots", list_balance,
          when="a list breaks the rule on women and men, or could not be checked (MAN-19)"),
    Check("list-length", "ballots", lambda set_up: list_length_warnings(set_up.draft),
          when="a civil service list has another length than its seats and substitutes call for (MAN-25)"),
    Check("list-parity", "ballots", lambda set_up: list_parity_warnings(set_up.directory, set_up.draft),
          when="a doctors' list has another share of women than its roll, or could not be checked (MAN-25)"),
    Check("departing-rules", "ballots", lambda set_up: departing_rule_warnings(set_up.draft),
          when="a body's rule differs from its article (MAN-25)"),
    Check("unconfirmed-rules", "ballots", lambda set_up: unconfirmed_rule_warnings(set_up.draft),
          when="no article is known for one of a body's rules (MAN-25)"),
    Check("fonts", "ballots", lambda set_up: missing_fonts(set_up.draft),
          when="this machine has no font for a text (DOC-3)"),
    Check("wrong-round", "ballots", lambda set_up: round_errors(set_up.directory, set_up.draft), blocks=True,
          when="the folder was made as a second round, and the draft declares a first (MAN-22)"),
    Check("guessed-regime", "ballots", guessed_regime,
          when="no regime is declared, and some rules of a law were applied by guess (MAN-21)"),
    Check("guessed-round", "ballots", guessed_round,
          when="only its origin makes the election a second round (MAN-22)"),
    Check("own-rules", "ballots", council_under_own_rules,
          when="paired contests with strike-outs are declared to follow the organisation's own rules"),
    Check("past-closing", "hours", lambda set_up: is_over(set_up, "REAL"), blocks=True,
          when="in mode `REAL`, the closing time has passed (ACT-1)"),
    Check("paper-hours", "hours", paper_hours, blocks=True,
          when="paper voting begins before the online vote has ended (PAP-1)"),
    Check("voting-options", "hours", voting_options, blocks=True,
          when="another voting option is refused (MAN-20, PAP-1); only the first is named"),
    Check("past-closing", "hours", lambda set_up: is_over(set_up, "TEST"),
          when="in mode `TEST`, the closing time has passed"),
    Check("utc-offset", "hours", lambda set_up: odd_hours(set_up.directory),
          when="a time is written with an offset that the time zone (`EVOTE_ZONE`) does not have on that day"),
    Check("midnight", "hours", lambda set_up: midnight_closing_warnings(set_up.draft),
          when="the vote closes at 00:00, so the day before is the last"),
    Check("short-station", "hours", lambda set_up: short_station_warnings(set_up.draft),
          when="the polling station is open for less than eight hours"),
    Check("small-batches", "hours", lambda set_up: small_publication_warnings(set_up.draft, set_up.voters),
          when="the smallest contest has fewer than 30 voters per publication, the closing included"),
    Check("open-question", "electors", _open_questions("roll"), blocks=True,
          when="an earlier release's import of the roll has left a question open (BOX-24)"),
    Check("weights", "electors", forbidden_weights, blocks=True,
          when="weights meet a ranking or strike-outs (QST-5)"),
    Check("paper-weights", "electors", paper_weights, blocks=True,
          when="weights meet paper voting (PAP-1)"),
    Check("rare-weights", "electors", revealing_weights, blocks=True,
          when="without `accept_small`, fewer electors of a contest share a weight than the minimum (WGT-1)"),
    Check("weights-consent", "electors",
          lambda set_up: unaccepted_weights(set_up.directory, set_up.draft, set_up.voters()), blocks=True,
          when="with `accept_small`, a real contest has rare weights that the organiser has not accepted (WGT-9)"),
    Check("reading", "electors", lambda set_up: describe_doubts(set_up.directory, "roll", "proxies"),
          when="reading the roll or the proxies raised an import warning"),
    Check("doubtful-lines", "electors", doubtful_lines,
          when="the roll was imported with lines in doubt on which nobody decided"),
    Check("high-quorum", "electors", lambda set_up: unreachable_quorum_warnings(set_up.draft, set_up.voters()),
          when="a fixed quorum is larger than the roll"),
    Check("small-roll", "electors", small_real_roll, blocks=True,
          when="without `accept_small`, a real contest has fewer electors than the minimum, and can have no result "
               "(SUM-2)"),
    Check("small-roll", "electors", small_test_roll,
          when="the same in a test election"),
    Check("small-ranking", "electors", lambda set_up: small_ranking_warnings(set_up.draft, set_up.voters),
          when="a ranking has fewer than 20 voters"),
    Check("large-box", "electors", lambda set_up: large_box_warnings(set_up.draft, set_up.voters),
          when="a full turnout gives more ballots than a trustee's commands fetch"),
    Check("server-key", "bureau", server_key, blocks=True,
          when="the server holds the key, which the regime forbids (RMT-21)"),
    Check("reading", "bureau", lambda set_up: describe_doubts(set_up.directory, "committee"),
          when="reading the committee's table raised an import warning"),
    Check("exposed-key", "bureau", exposed_key,
          when="an earlier release dealt the key so that it can leak (KEY-15)"),
    Check("invented-trustees", "bureau", sample_trustees,
          when="the committee of a real election has a name from a template"),
    Check("key-coalition", "bureau", lambda set_up: key_coalition_warnings(set_up.directory, set_up.draft),
          when="somebody who is no quorum can get the key: whoever runs a server that holds it, whoever controls the "
               "dealer's machine, or some of those who make it together (DKG). Only once that way is chosen"),
    Check("no-witnesses", "bureau", no_witnesses,
          when="a real election has no witnesses, which its regime advises"),
    Check("key-meeting", "bureau", lambda set_up: key_meeting_warnings(set_up.directory, set_up.draft),
          when="on a server, the key meeting of a real election declines the trustees' own copy of the page, or "
               "shares are stored against its regime's advice (RMT-27). The desk asks on its own page instead"),
)  # fmt: skip

# SPDX-License-Identifier: GPL-3.0-or-later
"""What each record of `evote selftest` shows, in one sentence that can be translated."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from evote.phrases import Phrase

SENTENCES: Final[Mapping[str, Phrase]] = {
    "plain": Phrase("Two contests, three counting units, everything signed by the committee."),
    "merged": Phrase("A small counting unit was merged, and a contest with too few ballots was not opened."),
    "weighted": Phrase("Votes count once, twice or five times."),
    "weights-sealed": Phrase(
        "Some votes count twice; the seal says how many voters have which weight, and a small unit was merged."
    ),
    "witnessed": Phrase("Two of three witnesses have cosigned the closing."),
    "resealed": Phrase("The election was sealed again before it was opened."),
    "real": Phrase("An election in mode REAL, with keys of 2048 bits and a substitute who stood in."),
    "remainders": Phrase("Seats by largest remainder; a list with too few candidates left seats to others."),
    "tied": Phrase("Two lists were tied, and lots decided."),
    "long": Phrase("The log has more than 256 entries."),
    "amended": Phrase(
        "The committee postponed the closing, accepted other software and suspended a contest for a while."
    ),
    "questions": Phrase(
        "Ballots of every kind: strike-outs, names with a tie, a motion, grades and approvals."
    ),
    "paired": Phrase("Full members were passed over as substitutes, and one contest had no candidates."),
    "abstention": Phrase(
        "Abstentions were counted apart: one motion was adopted, and one lacked two thirds."
    ),
    "preferences": Phrase("Voters ranked the options of one contest, and graded those of another."),
    "reserved": Phrase("One reserved seat went to a candidate of its category, and another stayed vacant."),
    "reserved-by-age": Phrase("Two lists could fill a reserved seat, and the older candidate took it."),
    "quorum-of-people": Phrase("A single voter reached a quorum of votes, but not one of people."),
    "run-off": Phrase("Two options are tied for the last seat, which is left to a run-off."),
    "declared": Phrase("A works council declares its regime and its round, in format version 5."),
    "list-substitutes": Phrase("Substitutes come from the same list, in format version 6."),
    "none-of-the-above": Phrase(
        "A seat stayed vacant, as only one candidate came ahead of 'None of the above'."
    ),
    "borda": Phrase("A ranking was counted by Borda, and has another winner than by Schulze."),
    "attachment": Phrase("The text of a motion is an attached file."),
    "proxies": Phrase("Some ballots were cast by proxy: in one contest, as many as the limit allows."),
    "server-held": Phrase("The server alone held the key, signed the acts and decrypted."),
    "circle": Phrase("Two trustees and an observer made the key without a dealer; two trustees were absent."),
    "circle-unbound": Phrase(
        "The key had no dealer, and the seal is of version 1, which does not bind circle.json."
    ),
    "letters": Phrase("Voters signed their attendance with voting codes."),
    "shortened": Phrase("The committee brought the closing forward, as the sealed rules allow."),
    "cancelled": Phrase("The committee cancelled the vote while it was open."),
    "cancelled-closed": Phrase(
        "The committee cancelled a closed vote, which too few witnesses had cosigned."
    ),
    "abandoned-and-counted": Phrase(
        "The organiser declared the vote abandoned, and the trustees counted it."
    ),
    "paper": Phrase("Votes from a polling station and by post were added to the electronic ones."),
    "paper-corrected": Phrase("The committee corrected its paper count after the decryption."),
    "nobody": Phrase("Nobody voted."),
    "under-way": Phrase("The vote is still open."),
    "stuffed": Phrase("The server put a ballot into the box that no voter cast."),
    "stuffed-beyond-the-roll": Phrase("There are more ballots and attendance marks than voters on the roll."),
    "impossible-totals": Phrase(
        "The voters weigh so much that too little of the roll is left for the others."
    ),
    "marked-abstainer": Phrase("The server marked an abstainer as having voted."),
    "proxies-above-the-limit": Phrase("More ballots were cast by proxy than the sealed limit allows."),
    "proxies-without-ballots": Phrase("The closing states more ballots by proxy than there are ballots."),
    "proxies-unstated": Phrase("The closing does not state how many ballots were cast by proxy."),
    "dropped-ballot": Phrase("The server left out a ballot that was cast."),
    "replaced-ballot": Phrase("The server replaced a ballot after the committee had signed the closing."),
    "reordered-ballots": Phrase(
        "The server reordered the ballots after the committee had signed the closing."
    ),
    "swapped-names": Phrase(
        "The names of two lists were swapped after the vote, and the election was resealed."
    ),
    "moved-to-another-unit": Phrase("A ballot was moved to another counting unit."),
    "moved-to-another-contest": Phrase("A ballot was moved to another contest."),
    "weighed-twice": Phrase("The server gave a ballot twice its weight."),
    "copied-ballot": Phrase("A ballot is in the box twice."),
    "negative-copy": Phrase(
        "A ballot is in the box again in another form: with the other sign, and a proof of its own."
    ),
    "weak-hash": Phrase(
        "The proof of a ballot does not depend on what it proves: its hash leaves out the ballot."
    ),
    "two-votes": Phrase("A ballot holds two votes for a list and minus one blank vote."),
    "long-challenge": Phrase(
        "A ballot holds such votes too, with a proof that is valid except for an oversized number."
    ),
    "foreign-strike-out": Phrase("A ballot for one list strikes out a name on another."),
    "too-many-names": Phrase("A ballot marks three names where two are allowed."),
    "two-answers": Phrase("A ballot answers yes twice."),
    "approved-twice": Phrase("A ballot approves of one candidate twice."),
    "ranked-cycle": Phrase("A ballot ranks A above B, B above C, and C above A."),
    "false-blank": Phrase("A ballot ranks the options, and also counts as blank."),
    "graded-twice": Phrase("A ballot gives one option the best grade twice."),
    "paired-errors": Phrase("The proofs of two ballots are wrong in a way that cancels out."),
    "no-unit": Phrase("A ballot holds a number that would destroy the sum."),
    "second-form": Phrase("A ballot writes its number in another form."),
    "regime-in-version-4": Phrase("A manifest declares its regime, which its format version does not allow."),
    "other-json": Phrase("A ballot has a space that does not belong there."),
    "foreign-ballot": Phrase("A ballot of another election is in the box."),
    "another-closing": Phrase(
        "The trustees were shown a log at the closing that differs from the published one."
    ),
    "cut-log": Phrase("An old head of the log hides all that came later."),
    "foreign-log-key": Phrase("The log is signed with a key other than the sealed one."),
    "altered-tile": Phrase("One bit of the log's hashes was changed."),
    "altered-entries": Phrase("One bit of the log's entries was changed."),
    "altered-ballots": Phrase("One bit of the ballots was changed."),
    "extra-file": Phrase("A file that does not belong there tells the verifier to leave out a ballot."),
    "link": Phrase("A file is a link to somewhere outside the record."),
    "withheld-profession": Phrase("A list's profession de foi is missing."),
    "other-profession": Phrase("A list's profession de foi was replaced after the sealing."),
    "withheld-attachment": Phrase("The file attached to a motion is missing."),
    "other-attachment": Phrase("The file attached to a motion was replaced after the sealing."),
    "other-note": Phrase("The note to the reader says something else."),
    "dropped-event": Phrase("An operation was struck from the log of operations."),
    "changed-event": Phrase("An operation was ascribed to somebody else."),
    "opened-alone": Phrase("The server opened the vote without the committee."),
    "closed-without-a-quorum": Phrase("Two delegates signed the closing without president or secretary."),
    "signed-twice": Phrase("A delegate signed the closing twice, to count as two."),
    "unsigned-minutes": Phrase("Nobody signed the minutes."),
    "closed-early": Phrase("The vote was closed two hours early."),
    "other-hours": Phrase("Turnout is reported from an hour before the opening."),
    "extended-alone": Phrase("The server postponed the closing with the signature of the secretary alone."),
    "withheld-amendment": Phrase("The committee changed the hours, and the act is withheld."),
    "late-amendment": Phrase("The closing was postponed after the vote had closed."),
    "withdrawn-act": Phrase(
        "The committee withdrew its closing, and the server used the signatures all the same."
    ),
    "forged-destruction": Phrase("The server states in a trustee's name that their key share is destroyed."),
    "missing-cosignature": Phrase("One witness has cosigned the closing, and two must."),
    "forged-cosignature": Phrase("The server signed the closing in the name of a witness."),
    "other-sum": Phrase("A sum was opened in which a vote was moved from one list to another."),
    "small-units": Phrase("Units were opened with so few ballots that they reveal how people voted."),
    "rare-weight-opened": Phrase(
        "A unit was opened although one of its voters has a unique weight, which can reveal how they voted."
    ),
    "weight-of-nobody": Phrase(
        "The server told a voter a weight that nobody on the roll has, to find their vote in the sum."
    ),
    "exchanged-weights": Phrase("The weights of the ballots differ from those of the marked voters."),
    "rare-weight": Phrase("One voter on the roll has a unique weight: it would show whose ballot it is."),
    "lone-voter": Phrase("A single voter votes in a unit of their own: it would show whether they voted."),
    "forged-share": Phrase("A trustee's decryption share is a wrong number."),
    "share-of-another-sum": Phrase("A trustee's decryption share is that of another sum."),
    "share-signed-by-the-server": Phrase("The server signed a trustee's decryption share."),
    "no-quorum": Phrase("A sum was opened without enough trustees."),
    "one-share-twice": Phrase("A delegate and their substitute both used the one share that they have."),
    "other-opening": Phrase("The opening of a sum gives a vote to another list."),
    "other-counts": Phrase("The counts of a sum are not those of its opening."),
    "other-seats": Phrase("Seats were given to another list."),
    "other-winner": Phrase("The candidate with the most votes is not among the elected."),
    "other-median": Phrase("A better median grade is stated than the votes give."),
    "two-mandates": Phrase("The same people are elected as full members and as substitutes."),
    "seats-without-candidates": Phrase("The seats of a contest without candidates are not declared vacant."),
    "abstention-wins": Phrase("Abstention is declared the winning answer to a motion."),
    "other-base": Phrase(
        "A motion is adopted by two thirds of the valid votes, where those of all voters are needed."
    ),
    "other-table": Phrase("A published merit profile differs from the decrypted one."),
    "other-order": Phrase("The published order does not follow from the pairwise table."),
    "other-judgment": Phrase("Age decides between two options that majority judgment tells apart."),
    "reserved-seats-ignored": Phrase("The seats were filled as if none were reserved."),
    "reserved-seat-filled": Phrase(
        "A reserved seat that had to stay vacant went to a candidate outside its category."
    ),
    "reserved-seat-by-votes": Phrase("Votes decided a reserved seat, although age was sealed."),
    "false-substitute": Phrase("A candidate who is not next on the list is declared a substitute."),
    "quorum-by-votes": Phrase("A quorum of people was counted in votes."),
    "elected-without-run-off": Phrase("A tied option wins, although the rule calls for a run-off."),
    "none-of-the-above-wins": Phrase("'None of the above' is declared elected."),
    "behind-none-of-the-above": Phrase(
        "A candidate who came behind 'None of the above' is declared elected."
    ),
    "schulze-for-borda": Phrase("A ranking was counted by Schulze, although Borda was sealed."),
    "needless-lots": Phrase("Lots were drawn though no lists were tied."),
    "crooked-lots": Phrase("The drawing of lots states an order that does not follow from its secrets."),
    "other-minutes": Phrase("The minutes state a wrong number of voters on the roll."),
    "endless-minutes": Phrase("The minutes are two hundred thousand opening brackets."),
    "other-minutes-adopted": Phrase("The committee signed minutes that differ from the published ones."),
    "moved-lists": Phrase("The lists are not in the order that was drawn."),
    "small-factor": Phrase("The election key has a factor that everybody can find."),
    "no-blum-prime": Phrase("The election key is not made of two primes of the right kind."),
    "prime-power": Phrase("The election key is the square of a prime."),
    "other-commitments": Phrase("The trustees hold shares of a key other than the election's."),
    "key-of-another-mode": Phrase("A test uses a key that was dealt for a real election."),
    "invented-drill": Phrase("The drill that shows that the key opens was never held."),
    "circle-withheld": Phrase("The file that says who made the key is missing."),
    "circle-rewritten": Phrase(
        "After the sealing, the trustees replaced the key's observer by an invented one."
    ),
    "circle-false-name": Phrase(
        "An invented observer of the key generation has the name of an absent trustee."
    ),
    "circle-unsigned": Phrase("A participant in the key generation has not signed for the key."),
    "circle-false-absence": Phrase(
        "A trustee who helped to make the key is called absent, to do without their signature."
    ),
    "circle-of-a-dealer": Phrase("The seal names a circle.json, though a dealer made the key."),
    "no-issuer": Phrase("The manifest announces voting codes, but names no issuer."),
    "service-as-issuer": Phrase("The issuer of the voting codes has one of the server's keys."),
    "shortened-without-a-rule": Phrase(
        "The closing was brought forward, though the sealed rules do not allow it."
    ),
    "shortened-too-late": Phrase("The closing was brought forward to a time that had passed."),
    "shortened-grace": Phrase("The closing was brought forward, and the grace period was cut."),
    "cancelled-alone": Phrase("The server cancelled a real election without the committee."),
    "cancelled-after-a-share": Phrase("The vote was cancelled after decryption shares were published."),
    "counted-after-cancelling": Phrase("A cancelled vote was decrypted and counted in its record."),
    "ballot-after-cancelling": Phrase("A ballot was published after the cancellation."),
    "amended-after-cancelling": Phrase("A cancelled vote was amended again."),
    "seats-of-a-cancelled-vote": Phrase("The record of a cancelled vote has a file that allocates seats."),
    "abandoned": Phrase("The organiser declared the vote abandoned, so it is unfinished."),
    "abandoned-too-soon": Phrase("The organiser declared the vote abandoned while it was open."),
    "paper-not-sealed": Phrase("The record has a paper count, though the sealed rules allow no paper votes."),
    "paper-missing": Phrase("The vote was decrypted without a paper count."),
    "paper-before-closing": Phrase("The paper count was published before the closing."),
    "paper-after-a-sum": Phrase("The first paper count was published after an encrypted sum."),
    "paper-without-a-quorum": Phrase("Too few trustees signed the paper count."),
    "paper-withdrawn": Phrase("The server published a paper count that the committee had withdrawn."),
    "paper-other-election": Phrase("The paper count is that of another election."),
    "paper-other-closing": Phrase("The paper count names another closing."),
    "paper-too-soon": Phrase("The paper count is dated before the end of paper voting."),
    "paper-number-skipped": Phrase("The third paper count follows the first."),
    "paper-reordered": Phrase("A correction was published before the paper count that it corrects."),
    "paper-without-a-reason": Phrase("The paper count was corrected without a reason."),
    "paper-contest-missing": Phrase("The paper count leaves out a contest."),
    "paper-contest-repeated": Phrase("The paper count has a contest twice."),
    "paper-without-post": Phrase("Postal votes were counted, though only a polling station was sealed."),
    "paper-extra-vote": Phrase("There are more paper votes than envelopes."),
    "paper-name-struck": Phrase("A name is struck out on more paper ballots than its list has."),
    "paper-list-struck": Phrase("A paper ballot with all its names struck out counts for its list."),
    "paper-without-a-note": Phrase("Envelopes and signatures differ, and no note says why."),
    "paper-beyond-the-roll": Phrase("With paper there are more voters than electors, and no note says why."),
    "paper-not-added": Phrase("The seats were allocated without the paper votes."),
    "paper-former-figures": Phrase("The seats follow the paper figures from before a correction."),
    "paper-void-as-valid": Phrase("A void paper ballot is counted among the valid votes."),
    "paper-correction-hidden": Phrase("The minutes hide that the paper count was corrected."),
    "paper-then-cancelled": Phrase("The vote was cancelled after the paper count."),
    "paper-and-weights": Phrase("Paper votes are allowed, though votes are weighted."),
    "paper-and-ranking": Phrase("Paper votes are allowed in a ranking."),
    "unfinished": Phrase("The record has no end, so that something could still be added."),
    "another-election": Phrase("A valid record, but not of the election that the committee announced."),
}
"""Name of a record -> what it shows."""

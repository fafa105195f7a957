#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# A whole test election with four electors, one command for each step. It ends with VERIFIED.
# Run it in an empty folder, with evote on the PATH. docs/terminal.md holds a real election with the guided sessions.
set -eu

# The roll, and an activation code for each of the five trustees. At a terminal, people type codes and votes at hidden prompts.
printf '%s\n' 'voter_id,name,contests' \
    '1001,Ada Martin,comite' '1002,Bo Durand,comite' '1003,Cy Leroy,comite' '1004,Di Morel,comite' > voters.csv
mkdir codes
for name in lefevre garnier moreau noel petit; do
    echo "only-$name-knows" > "codes/$name"
    printf '%s\tonly-%s-knows\n' "$name" "$name" >> codes.tsv
done

# The key is split among the trustees and tested. The election is sealed and opened.
# For a quicker key that protects nothing, set "parameters": "toy-512" in election/manifest.json after the first command.
evote new election --template small
evote roll import election voters.csv
evote ceremony deal election --out shares --codes codes.tsv
for _ in contribution shares; do
    for name in lefevre garnier moreau petit; do  # noel is moreau's substitute
        evote ceremony check election --share "shares/$name.share" --code-file "codes/$name"
    done
done
evote ceremony drill election
evote seal election
evote open election

# Three people vote. One checks their receipt, before and after the closing.
echo liste-a | evote vote election --voter 1001 --contest comite
echo blank | evote vote election --voter 1002 --contest comite
echo liste-b | evote vote election --voter 1003 --contest comite > receipt.txt
evote check --record election/record < receipt.txt
evote status election
evote close election  # at a terminal, it asks you to confirm, because it is not yet closing time
evote check --record election/record < receipt.txt

# A quorum decrypts the totals. The minutes and the results are written, and the public record is verified.
evote tally start election
for name in garnier noel petit; do
    evote tally decrypt election --share "shares/$name.share" --code-file "codes/$name"
done
evote tally finish election
evote minutes election --html --out minutes  # without --html, a PDF too
evote results election --csv > results.csv
evote verify election/record

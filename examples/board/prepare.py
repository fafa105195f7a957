# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the service's secret, and the board. If it fails, mend the cause and run it again."""

import os
from pathlib import Path

from evote import Office, SqlBoard, StateError, keys

SECRET = Path("secret")
NEW_SECRET = Path("secret.new")  # its name until the board exists

database = os.environ["VOTES_DATABASE"]
if SECRET.exists():
    raise SystemExit("The board was made already. Keep the file `secret`.")

NEW_SECRET.touch(mode=0o600)
if not NEW_SECRET.read_bytes():
    with NEW_SECRET.open("wb") as file:
        file.write(Office.open("election").propose_secret().to_secret_bytes())
        file.flush()
        os.fsync(file.fileno())
secret = keys.SealedElection.from_secret_bytes(NEW_SECRET.read_bytes())

try:
    SqlBoard.create(secret, database)
except StateError as error:
    if error.check != "BBD-11":
        raise
    try:
        SqlBoard(secret, database)  # an interrupted run may have made this very board
    except StateError:
        raise error from None
NEW_SECRET.rename(SECRET)
print("The board is ready.")

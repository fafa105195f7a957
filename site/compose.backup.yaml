# SPDX-License-Identifier: GPL-3.0-or-later
# Adds scheduled backups to compose.yaml: see docs/backup.md.
# Both are folders of the host that belong to user 10001. Named volumes would be lost with the site's own.
services:
  site:
    environment:
      BACKUP_TO: /backups
      SPARE: /spare
    volumes:
      - ${VOTE_BACKUPS:?Set VOTE_BACKUPS to the folder for backups}:/backups
      - ${VOTE_SPARE:?Set VOTE_SPARE to the recovery folder}:/spare

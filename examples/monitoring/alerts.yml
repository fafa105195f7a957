# SPDX-License-Identifier: GPL-3.0-or-later
# Prometheus alert rules for the voting site: see "Metrics" in docs/server.md.
# The site measures its own disks every minute, the software every five minutes, and the rest every 15 seconds.
# It leaves out rehearsals, elections that have ended, and any metric that it cannot measure.
groups:
  - name: evote
    rules:
      - alert: EvoteDown
        expr: up{job="evote"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A server does not answer on its health port."
          description: "Start the server, or check HEALTH_ADDRESS and HEALTH_PORT."
      - alert: EvoteNotReady
        expr: max by (job) (evote_ready) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No server is ready for voters."
          description: "Read the site's log."
      - alert: EvoteDiskUnwritable
        expr: evote_disk_unwritable == 1
        labels: {severity: critical}
        annotations:
          summary: "Votes cannot be stored. Free space or repair the disk."
          description: "The site's log names the folder. Delete nothing in an election's folder, and no -wal or -shm file."
      - alert: EvoteDiskLow
        expr: evote_disk_low == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A disk is nearly full."
          description: "Less than 500 MB or 1,000 inodes are left. Enlarge the disk, or delete files that are not the site's."
      - alert: EvoteSiteDatabaseUnreachable
        expr: evote_site_database_unreachable == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Voters cannot sign in."
          description: "Start the database of accounts."
      - alert: EvoteElectionUnavailable
        expr: evote_election_unavailable == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "An election cannot be served. See the site's log."
          description: "Its files, register or ballot box cannot be read. Check the databases."
      - alert: EvoteElectionHalted
        expr: evote_election_halted == 1
        labels: {severity: critical}
        annotations:
          summary: "A restored vote takes no ballots. Call its organiser."
          description: "After a restore or a loss of data, the committee must decide whether to continue."
      - alert: EvotePublicationOverdue
        expr: evote_publication_overdue == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A publication of ballots is overdue."
          description: "Read the site's log, and tell the election committee."
      - alert: EvoteSoftwareDiffers
        expr: evote_software_differs == 1
        labels: {severity: critical}
        annotations:
          summary: "The installed software is not the approved one."
          description: "Reinstall the version that the committee approved: see docs/upgrade.md."
      - alert: EvoteOutboxStopped
        expr: evote_outbox_stopped == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Emails or text messages do not leave."
          description: "A provider refuses the site's account, or has failed three times in a row. Check its settings."
      - alert: EvoteBackupOld
        expr: evote_backup_overdue == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A scheduled backup is overdue."
          description: "There is none, or the last is over half an hour old during a vote, or 25 hours otherwise. Read the site's log."
      - alert: EvoteBackupDiskLow
        expr: evote_backup_disk_low == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The backups' folder is nearly full, or missing."
          description: "Free some space in BACKUP_TO, or mount it."
      - alert: EvoteSpareUnavailable
        expr: evote_spare_unavailable == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The recovery folder is missing, read-only or full."
          description: "Repair SPARE at once. Without it, an open vote cannot be restored. While it is full, no vote can open, publish its ballots or close."
      # The rest concern only a site with a standby. List both servers as targets. Three metrics have no rule:
      # - evote_active is 1 on the active server.
      # - evote_can_take_over is 1 on a standby that has all that it needs. Wait for that before you stop the other.
      # - evote_standby_lag_seconds is the time since the standby caught up. If it grows, read the standby's log.
      - alert: EvoteTakeover
        expr: changes(evote_term[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A server has taken over."
          description: "Read the log of the server that was active."
      - alert: EvoteStandbyMissing
        expr: evote_standby_missing == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No other server could take over."
          description: "Start the standby, or read its log."
      - alert: EvoteStandbySoftwareDiffers
        expr: evote_standby_software_differs == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The servers run different software."
          description: "Install the same commit on both, and restart them."
      - alert: EvoteDatabaseUnreachable
        expr: evote_database_reachable == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A server cannot use a database."
          description: "It does not answer, or is read-only. Check PostgreSQL and the network."
      - alert: EvoteDatabaseAlone
        expr: evote_database_synchronous == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Ballots are stored on one database node only."
          description: "Start the other node. A managed service that replicates disks always looks like this: use its own alerts instead."
      - alert: EvoteErasedKeyOnAbsentServer
        expr: evote_erased_key_on_absent_server == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An absent server holds an erased key. Start it, or destroy its disk."
          description: "Once its disk is destroyed, run evote-site forget-server."
      - alert: EvoteBallotLost
        expr: evote_ballot_lost == 1
        labels: {severity: critical}
        annotations:
          summary: "The database has lost data, and ballots may be lost."
          description: "Follow 'If the database has lost data' in docs/standby.md. A read-only vote keeps this alert until its file is closed."

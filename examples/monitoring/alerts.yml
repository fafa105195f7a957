# SPDX-License-Identifier: GPL-3.0-or-later
# Prometheus alert rules for the voting site: see docs/monitoring.md.
groups:
  - name: evote
    rules:
      - alert: EvoteDown
        expr: up{job="evote"} == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "A server does not answer on its health port."}
      - alert: EvoteNotReady
        expr: max by (job) (evote_ready) == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "No server is ready for voters."}
      - alert: EvoteDiskUnwritable
        expr: evote_disk_unwritable == 1
        labels: {severity: critical}
        annotations: {summary: "Votes cannot be stored. Free space or repair the disk."}
      - alert: EvoteDiskLow
        expr: evote_disk_low == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A disk is nearly full."}
      - alert: EvoteSiteDatabaseUnreachable
        expr: evote_site_database_unreachable == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Voters cannot sign in."}
      - alert: EvoteElectionUnavailable
        expr: evote_election_unavailable == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "An election cannot be served. See the site's log."}
      - alert: EvoteElectionHalted
        expr: evote_election_halted == 1
        labels: {severity: critical}
        annotations: {summary: "A restored vote takes no ballots. Call its organiser."}
      - alert: EvotePublicationOverdue
        expr: evote_publication_overdue == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "A publication of ballots is overdue."}
      - alert: EvoteSoftwareDiffers
        expr: evote_software_differs == 1
        labels: {severity: critical}
        annotations: {summary: "The installed software is not the approved one."}
      - alert: EvoteOutboxStopped
        expr: evote_outbox_stopped == 1
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Emails or text messages do not leave."}
      - alert: EvoteBackupOld
        expr: evote_backup_overdue == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A scheduled backup is overdue."}
      - alert: EvoteBackupDiskLow
        expr: evote_backup_disk_low == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The backups' folder is nearly full, or missing."}
      - alert: EvoteSpareUnavailable
        expr: evote_spare_unavailable == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The recovery folder is missing, read-only or full."}
      # The rest concern only a site with a standby.
      - alert: EvoteTakeover
        expr: changes(evote_term[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "A server has taken over."}
      - alert: EvoteStandbyMissing
        expr: evote_standby_missing == 1
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "No other server could take over."}
      - alert: EvoteStandbySoftwareDiffers
        expr: evote_standby_software_differs == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The servers run different software."}
      - alert: EvoteDatabaseUnreachable
        expr: evote_database_reachable == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "A server cannot use a database."}
      - alert: EvoteDatabaseAlone
        expr: evote_database_synchronous == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Ballots are stored on one database node only."}
      - alert: EvoteErasedKeyOnAbsentServer
        expr: evote_erased_key_on_absent_server == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "An absent server holds an erased key. Start it, or destroy its disk."}
      - alert: EvoteBallotLost
        expr: evote_ballot_lost == 1
        labels: {severity: critical}
        annotations: {summary: "The database has lost data, and ballots may be lost."}

# SPDX-License-Identifier: GPL-3.0-or-later
# Prometheus alert rules for the voting site: see docs/how-to/monitoring.md.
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
        annotations: {summary: "The spare folder is missing, read-only or full."}

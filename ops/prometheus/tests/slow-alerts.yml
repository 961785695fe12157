# Like alerts.yml, for cases that last up to hours. promtool evaluates every rule at every step, so
# the steps are longer here.
rule_files:
  - ../rules/recorded.yml
  - ../rules/alerts.yml
evaluation_interval: 1m
group_eval_order: [tally-recorded, tally]
tests:
  - name: an export that fails its check
    interval: 1m
    input_series:
      - series: tally_exports_failed_total{job="tally", instance="n2", format="nist"}
        values: 0 0 1x20
      - series: tally_exports_failed_total{job="tally", instance="n2", format="csv"}
        values: 0x22
    alert_rule_test:
      - eval_time: 1m
        alertname: TallyExportFailing
        exp_alerts: []
      - eval_time: 3m
        alertname: TallyExportFailing
        exp_alerts:
          - exp_labels: { severity: ticket, instance: n2, format: nist }
            exp_annotations:
              summary: "n2 cannot offer the results as nist."
              description: "Chairs are not affected. Readers lack that file on that node."
              first_step: "Offer readers another format."
              runbook: ops/runbooks/TallyExportFailing.md
              runbook_url: "/user/runbooks/TallyExportFailing.md"
      - eval_time: 20m
        alertname: TallyExportFailing
        exp_alerts: []

  - name: a disk fills, another is small and stays as it is, a third is large
    interval: 15s
    input_series:
      - series: tally_store_free_bytes{job="tally", instance="n1"}
        values: 9000000000-10000000x240
      - series: tally_store_free_bytes{job="tally", instance="n2"}
        values: 5000000000x240
      - series: tally_store_free_bytes{job="tally", instance="n3"}
        values: 90000000000-10000000x240
    alert_rule_test:
      - eval_time: 30s
        alertname: TallyDiskFilling
        exp_alerts: []
      - eval_time: 30m
        alertname: TallyDiskFilling
        exp_alerts:
          - exp_labels: { severity: page, instance: n1 }
            exp_annotations:
              summary: "n1 has 7.264GiB left on its disk."
              description: "Chairs still get receipts. When the disk is full, that node takes no more reports."
              first_step: "Find large files on that machine. Delete none of the node's data."
              runbook: ops/runbooks/TallyDiskFilling.md
              runbook_url: "/user/runbooks/TallyDiskFilling.md"

  - name: backups are saved, and then no more
    interval: 5m
    input_series:
      - series: up{job="tally-backup", instance="backup"}
        values: 1x30
      - series: tally_backup_failed_since_success{job="tally-backup", instance="backup"}
        values: 0x12 1 1 1 2 2 2 3 3 3 3x10
      - series: tally_backup_last_success_timestamp_seconds{job="tally-backup", instance="backup"}
        values: 0 300 600 900 1200 1500 1800 2100 2400 2700 3000 3300 3600x20
    alert_rule_test:
      - eval_time: 110m
        alertname: TallyBackupStale
        exp_alerts: []
      - eval_time: 130m
        alertname: TallyBackupStale
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations: &backup
              summary: "Backups have stopped, or keep failing."
              description: "Chairs are not affected. Every node still has the whole log."
              first_step: "On each watcher, run: sudo journalctl -u tally-backup"
              runbook: ops/runbooks/TallyBackupStale.md
              runbook_url: "/user/runbooks/TallyBackupStale.md"

  - name: there never was a backup
    interval: 1m
    input_series:
      - series: up{job="tally-backup", instance="backup"}
        values: 1x10
      - series: tally_backup_failed_since_success{job="tally-backup", instance="backup"}
        values: 1 2 3 4 5 6 7 8 9 10
    alert_rule_test:
      - eval_time: 2m
        alertname: TallyBackupStale
        exp_alerts: []
      - eval_time: 6m
        alertname: TallyBackupStale
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations: *backup

  - name: one alert names the counties with few opened cards, in the last five days only
    interval: 5m
    input_series:
      - series: tally_election_opens_timestamp_seconds{job="tally", instance="n1"}
        values: 1000000x18
      # Six days before the caucuses, then four, then they have begun.
      - series: tally_clock_timestamp_seconds{job="tally", instance="n1"}
        values: 481600x1 654400x14 1000000x1
      - series: tally_chairs{job="tally", instance="n1", county="polk", name="Polk"}
        values: 177x18
      - series: tally_chairs_opened{job="tally", instance="n1", county="polk", name="Polk"}
        values: 20x14 89x3
      - series: tally_chairs{job="tally", instance="n1", county="linn", name="Linn"}
        values: 86x18
      - series: tally_chairs_opened{job="tally", instance="n1", county="linn", name="Linn"}
        values: 0x18
      - series: tally_chairs{job="tally", instance="n1", county="scott", name="Scott"}
        values: 63x18
      - series: tally_chairs_opened{job="tally", instance="n1", county="scott", name="Scott"}
        values: 31x18
      - series: tally_chairs{job="tally", instance="n1", county="story", name="Story"}
        values: 43x18
      - series: tally_chairs_opened{job="tally", instance="n1", county="story", name="Story"}
        values: 20x18
      - series: tally_chairs{job="tally", instance="n1", county="lee", name="Lee"}
        values: 19x18
      - series: tally_chairs_opened{job="tally", instance="n1", county="lee", name="Lee"}
        values: 1x18
      - series: tally_chairs{job="tally", instance="n1", county="adair", name="Adair"}
        values: 5x18
      - series: tally_chairs_opened{job="tally", instance="n1", county="adair", name="Adair"}
        values: 2x18
      - series: tally_chairs{job="tally", instance="n1", county="ida", name="Ida"}
        values: 8x18
      - series: tally_chairs_opened{job="tally", instance="n1", county="ida", name="Ida"}
        values: 4x18
      # A node that is behind.
      - series: tally_chairs{job="tally", instance="n2", county="ida", name="Ida"}
        values: 8x18
      - series: tally_chairs_opened{job="tally", instance="n2", county="ida", name="Ida"}
        values: 0x18
    alert_rule_test:
      - eval_time: 65m
        alertname: TallyCardsUnopened
        exp_alerts: []
      - eval_time: 72m
        alertname: TallyCardsUnopened
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations:
              summary: "Few chairs have opened their cards in Polk (157 unopened), Linn (86 unopened), Scott (32 unopened), Story (23 unopened), Lee (18 unopened)."
              description: "Counties with fewer than half of their cards opened: 6. The caucuses begin within five days."
              first_step: "Have a supervisor call those chairs."
              runbook: ops/runbooks/TallyCardsUnopened.md
              runbook_url: "/user/runbooks/TallyCardsUnopened.md"
      - eval_time: 77m
        alertname: TallyCardsUnopened
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations:
              summary: "Few chairs have opened their cards in Linn (86 unopened), Scott (32 unopened), Story (23 unopened), Lee (18 unopened), Adair (3 unopened)."
              description: "Counties with fewer than half of their cards opened: 5. The caucuses begin within five days."
              first_step: "Have a supervisor call those chairs."
              runbook: ops/runbooks/TallyCardsUnopened.md
              runbook_url: "/user/runbooks/TallyCardsUnopened.md"
      - eval_time: 86m
        alertname: TallyCardsUnopened
        exp_alerts: []

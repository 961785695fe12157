# Tests the alerts on what chairs and readers get.
rule_files:
  - ../rules/recorded.yml
  - ../rules/alerts.yml
evaluation_interval: 5s
tests:
  - name: a machine misses one visit, and later all
    interval: 5s
    input_series:
      - series: tally_canary_machine_up{job="tally-canary", address="https://report.example", machine="192.0.2.1"}
        values: 1 0 0 1x5 0x10
      - series: tally_canary_machine_up{job="tally-canary", address="https://report.example", machine="192.0.2.2"}
        values: 1x20
    alert_rule_test:
      - eval_time: 35s
        alertname: TallyAddressUnreachable
        exp_alerts: []
      - eval_time: 70s
        alertname: TallyAddressUnreachable
        exp_alerts:
          - exp_labels: { severity: page, address: "https://report.example", machine: 192.0.2.1 }
            exp_annotations:
              summary: "https://report.example does not open on the machine 192.0.2.1."
              description: "A chair's first visit may hang there, until she tries her card's other address."
              first_step: "If that machine's node is down, start it. Otherwise check its port 443."
              runbook: ops/runbooks/TallyAddressUnreachable.md
              runbook_url: "/user/runbooks/TallyAddressUnreachable.md"

  - name: one chair tries a wrong card on a quiet evening, then a busy hour has refusals, then all are refused
    interval: 5s
    input_series:
      - series: tally_refusals_total{job="tally", instance="n1", code="wrong_election"}
        values: 0 2 4 6x21 6+2x23 54+10x24
      - series: tally_refusals_total{job="tally", instance="n1", code="malformed"}
        values: 0x60 1x13
      - series: tally_receipts_issued_total{job="tally", instance="n1"}
        values: 0x24 0+5x23 115x24
    alert_rule_test:
      - eval_time: 60s
        alertname: TallyReportsRefused
        exp_alerts: []
      - eval_time: 4m
        alertname: TallyReportsRefused
        exp_alerts: []
      - eval_time: 6m
        alertname: TallyReportsRefused
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "Most reports are refused, usually as wrong_election."
              description: "Refused reports are not recorded. Chairs may hold cards of another election."
              first_step: "Ask a chair what her page says."
              runbook: ops/runbooks/TallyReportsRefused.md
              runbook_url: "/user/runbooks/TallyReportsRefused.md"

  - name: a node that is cut off sees no reports, and later the others see none either
    interval: 5s
    input_series:
      - series: tally_reports_stalled_seconds{job="tally", instance="n1"}
        values: 0x11 960x12
      - series: tally_ready{job="tally", instance="n1"}
        values: 1x24
      - series: tally_reports_stalled_seconds{job="tally", instance="n2"}
        values: 2000x24
      - series: tally_ready{job="tally", instance="n2"}
        values: 0x24
    alert_rule_test:
      - eval_time: 50s
        alertname: TallyReportsStopped
        exp_alerts: []
      - eval_time: 90s
        alertname: TallyReportsStopped
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "Many precincts are missing, and none has reported for 16m 0s."
              description: "Chairs may not reach the nodes, even if these are healthy."
              first_step: "Scan a spare card with a phone on a mobile network."
              runbook: ops/runbooks/TallyReportsStopped.md
              runbook_url: "/user/runbooks/TallyReportsStopped.md"

  - name: a cache keeps its copy, and then stops
    interval: 5s
    input_series:
      - series: tally_canary_results_age_seconds{job="tally-canary"}
        values: 0+5x24 stale
      - series: tally_canary_results_up{job="tally-canary"}
        values: 1x24 0x5
    alert_rule_test:
      - eval_time: 45s
        alertname: TallyResultsStale
        exp_alerts: []
      - eval_time: 2m
        alertname: TallyResultsStale
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "Readers see results that are 2m 0s old."
              description: "Chairs are not affected by this. Readers may get no figures, or figures that were withheld or corrected."
              first_step: "Fix first what the health page says about a node. Otherwise check the readers' cache."
              runbook: ops/runbooks/TallyResultsStale.md
              runbook_url: "/user/runbooks/TallyResultsStale.md"
      - eval_time: 130s
        alertname: TallyResultsStale
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "A machine behind the readers' address gives no results."
              description: "Chairs are not affected by this. Readers may get no figures, or figures that were withheld or corrected."
              first_step: "Fix first what the health page says about a node. Otherwise check the readers' cache."
              runbook: ops/runbooks/TallyResultsStale.md
              runbook_url: "/user/runbooks/TallyResultsStale.md"

  - name: the canary finds a loss
    interval: 5s
    input_series:
      - series: tally_canary_log_lost{job="tally-canary"}
        values: 0x5 1x10
    alert_rule_test:
      - eval_time: 20s
        alertname: TallyLogLost
        exp_alerts: []
      - eval_time: 60s
        alertname: TallyLogLost
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "The log has lost entries that had receipts."
              description: "Reports that chairs have sent are missing from the results. Machines may have been restored from snapshots."
              first_step: "Delete nothing and restore nothing. Wake the administrators."
              runbook: ops/runbooks/TallyLogLost.md
              runbook_url: "/user/runbooks/TallyLogLost.md"

  - name: the backup service finds a loss
    interval: 5s
    input_series:
      - series: tally_backup_log_lost{job="tally-backup"}
        values: 0x5 1x10
    alert_rule_test:
      - eval_time: 20s
        alertname: TallyLogLost
        exp_alerts: []
      - eval_time: 60s
        alertname: TallyLogLost
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "The log has lost entries that had receipts."
              description: "Reports that chairs have sent are missing from the results. Machines may have been restored from snapshots."
              first_step: "Delete nothing and restore nothing. Wake the administrators."
              runbook: ops/runbooks/TallyLogLost.md
              runbook_url: "/user/runbooks/TallyLogLost.md"

  - name: a script changes
    interval: 5s
    input_series:
      - series: tally_canary_scripts_changed{job="tally-canary"}
        values: 0x5 1x10
    alert_rule_test:
      - eval_time: 20s
        alertname: TallyScriptsChanged
        exp_alerts: []
      - eval_time: 60s
        alertname: TallyScriptsChanged
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "An address on the cards serves a changed page."
              description: "A changed script can steal the key of every chair who opens her card there."
              first_step: "Open the health page, which names the machine. Wake the administrators."
              runbook: ops/runbooks/TallyScriptsChanged.md
              runbook_url: "/user/runbooks/TallyScriptsChanged.md"

  - name: one node publishes other totals
    interval: 5s
    input_series:
      - series: tally_canary_totals_differ{job="tally-canary"}
        values: 0x5 1x15
    alert_rule_test:
      - eval_time: 45s
        alertname: TallyTotalsDiffer
        exp_alerts: []
      - eval_time: 80s
        alertname: TallyTotalsDiffer
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "One node publishes other totals than the rest."
              description: "Chairs still get receipts. That node's readers may see false results."
              first_step: "Open the health page, and switch off the machine that it names."
              runbook: ops/runbooks/TallyTotalsDiffer.md
              runbook_url: "/user/runbooks/TallyTotalsDiffer.md"

  - name: a proxy gets a certificate for one day
    interval: 5s
    input_series:
      - series: tally_canary_certificate_expiry_timestamp_seconds{job="tally-canary", address="https://report.example", machine="192.0.2.1"}
        values: 9000000x5 86460x10
    alert_rule_test:
      - eval_time: 20s
        alertname: TallyAddressCertificateExpiring
        exp_alerts: []
      - eval_time: 60s
        alertname: TallyAddressCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: ticket, address: "https://report.example", machine: 192.0.2.1 }
            exp_annotations:
              summary: "The certificate of https://report.example on 192.0.2.1 expires in 1d 0h 0m 0s."
              description: "From then on chairs' phones refuse to open the page there."
              first_step: "On that machine, run: sudo certbot renew"
              runbook: ops/runbooks/TallyCertificateExpiring.md
              runbook_url: "/user/runbooks/TallyCertificateExpiring.md"

# Tests the alerts that rest on the verdict, and those about the watchers themselves.
rule_files:
  - ../rules/recorded.yml
  - ../rules/alerts.yml
evaluation_interval: 5s
tests:
  - name: a slow leader is named in place of its followers, with a link to a node that is ready
    interval: 5s
    input_series:
      - series: tally_canary_problem{job="tally-canary", runbook="TallyLeaderSlow", node="n3"}
        values: 1x12
      - series: tally_check_failed{job="tally", instance="n1", check="links"}
        values: 1x12
      - series: up{job="tally", instance="n1", site="https://n1.example"}
        values: 1x12
      - series: tally_ready{job="tally", instance="n3", site="https://n3.example"}
        values: 1x12
    alert_rule_test:
      - eval_time: 40s
        alertname: TallyLeaderSlow
        exp_alerts: []
      - eval_time: 40s
        alertname: TallyLinkBroken
        exp_alerts: []
      - eval_time: 60s
        alertname: TallyLeaderSlow
        exp_alerts:
          - exp_labels: { severity: page, node: n3 }
            exp_annotations:
              summary: "n3 leads and is slow."
              description: "Chairs wait longer for their receipts. The other nodes are sound."
              first_step: "Move the lead with: tally cluster transfer OTHER --key ADMIN.key"
              runbook: ops/runbooks/TallyLeaderSlow.md
              runbook_url: "https://n3.example/runbooks/TallyLeaderSlow.md?node=n3"

  - name: the health page warns, and then turns red
    interval: 5s
    input_series:
      - series: tally_canary_verdict{job="tally-canary", headline="Chairs get no receipts"}
        values: 1x12 2x12
    alert_rule_test:
      - eval_time: 60s
        alertname: TallyHealthFailed
        exp_alerts: []
      - eval_time: 115s
        alertname: TallyHealthFailed
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "Chairs get no receipts."
              description: "The health page is red, so chairs may be affected."
              first_step: "Open the health page, and follow its first problem."
              runbook: ops/runbooks/TallyNoLeader.md
              runbook_url: "/user/runbooks/TallyNoLeader.md"

  - name: one watcher's canary stops, and later the other machine dies
    interval: 5s
    input_series:
      - series: up{job="tally-watcher", instance="n2"}
        values: 1x24
      - series: up{job="tally-watcher", instance="n2", exported_job="tally-canary"}
        values: 1 0x23
      - series: up{job="tally-watcher", instance="monitor"}
        values: 1x12 0x11
    alert_rule_test:
      - eval_time: 15s
        alertname: TallyWatcherMissing
        exp_alerts: []
      - eval_time: 45s
        alertname: TallyWatcherMissing
        exp_alerts:
          - exp_labels: { severity: ticket, instance: n2 }
            exp_annotations:
              summary: "The monitoring on n2 does not work."
              description: "Chairs are not affected by this. Alerts and the health page now depend on the other watcher."
              first_step: "If that machine is off, start it. Otherwise restart its monitoring."
              runbook: ops/runbooks/TallyWatcherMissing.md
              runbook_url: "/user/runbooks/TallyWatcherMissing.md"
      - eval_time: 60s
        alertname: TallyNoWatcher
        exp_alerts: []
      - eval_time: 95s
        alertname: TallyNoWatcher
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "The monitoring works on no machine."
              description: "You may get no further alert. If two of three machines are down, chairs get no receipts."
              first_step: "Start these machines, or their monitoring: monitor n2"
              runbook: ops/runbooks/TallyWatcherMissing.md
              runbook_url: "/user/runbooks/TallyWatcherMissing.md"

  - name: a watcher that has never worked gets time for its installation
    interval: 5s
    input_series:
      - series: up{job="tally-watcher", instance="n3"}
        values: 0x125
    alert_rule_test:
      - eval_time: 8m
        alertname: TallyWatcherMissing
        exp_alerts: []
      - eval_time: 8m
        alertname: TallyNoWatcher
        exp_alerts: []
      - eval_time: 10m
        alertname: TallyWatcherMissing
        exp_alerts:
          - exp_labels: { severity: ticket, instance: n3 }
            exp_annotations:
              summary: "The monitoring on n3 does not work."
              description: "Chairs are not affected by this. Alerts and the health page now depend on the other watcher."
              first_step: "If that machine is off, start it. Otherwise restart its monitoring."
              runbook: ops/runbooks/TallyWatcherMissing.md
              runbook_url: "/user/runbooks/TallyWatcherMissing.md"

  - name: the only canary of a Prometheus without a list of watchers stops
    interval: 5s
    input_series:
      - series: up{job="tally-canary", instance="a"}
        values: 1 0x12
    alert_rule_test:
      - eval_time: 40s
        alertname: TallyCanaryFailing
        exp_alerts: []
      - eval_time: 40s
        alertname: TallyNoWatcher
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "The monitoring works on no machine."
              description: "You may get no further alert. If two of three machines are down, chairs get no receipts."
              first_step: "Start these machines, or their monitoring: a"
              runbook: ops/runbooks/TallyWatcherMissing.md
              runbook_url: "/user/runbooks/TallyWatcherMissing.md"

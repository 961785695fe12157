# Tests each alert with cases in which it fires and cases in which it does not. Prometheus has no
# external address here, so `runbook_url` starts with its path. The last test sets an address.
rule_files:
  - ../rules/recorded.yml
  - ../rules/alerts.yml
evaluation_interval: 5s
tests:
  - name: no node knows a leader
    interval: 5s
    input_series:
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 1 1 0x10
      - series: tally_raft_has_leader{job="tally", instance="n2"}
        values: 1 1 0x10
    alert_rule_test:
      - eval_time: 10s
        alertname: TallyNoLeader
        exp_alerts: []
      - eval_time: 40s
        alertname: TallyNoLeader
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No node knows a leader: no report can be recorded."
              description: "Chairs get no receipts. Their pages keep every report and try again."
              first_step: "Open the health page, and start the nodes that do not respond."
              runbook: ops/runbooks/TallyNoLeader.md
              runbook_url: "/user/runbooks/TallyNoLeader.md"

  - name: a leader has its majority and no node is ready, then a ready node joins
    interval: 5s
    input_series:
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 1x20
      - series: tally_ready{job="tally", instance="n1"}
        values: 1 1 0x18
      - series: tally_ready{job="tally", instance="n2"}
        values: 1 1 1 1 0x16
      - series: tally_ready{job="tally", instance="n3"}
        values: _x12 1x8
    alert_rule_test:
      - eval_time: 35s
        alertname: TallyNoNodeReady
        exp_alerts: []
      - eval_time: 45s
        alertname: TallyNoNodeReady
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No node can record reports."
              description: "Chairs get no receipts. Their pages keep every report and try again."
              first_step: "Open the health page, and follow its first problem."
              runbook: ops/runbooks/TallyNoLeader.md
              runbook_url: "/user/runbooks/TallyNoLeader.md"
      - eval_time: 70s
        alertname: TallyNoNodeReady
        exp_alerts: []

  - name: a node is cut off, and later the two others are down
    interval: 5s
    input_series:
      - series: tally_check_failed{job="tally", instance="n1", check="links"}
        values: 0 1x19
      - series: tally_check_failed{job="tally", instance="n2", check="links"}
        values: 0x9 stale
      - series: up{job="tally", instance="n2"}
        values: 1x9 0x10
      - series: up{job="tally", instance="n3"}
        values: 1x9 0x10
    alert_rule_test:
      - eval_time: 15s
        alertname: TallyLinkBroken
        exp_alerts: []
      - eval_time: 30s
        alertname: TallyLinkBroken
        exp_alerts:
          - exp_labels: { severity: page, instance: n1 }
            exp_annotations:
              summary: "n1 runs, but its link to another node is broken."
              description: "Chairs get receipts as long as a majority of the nodes reach each other."
              first_step: "Check the firewall for port 7101 on that machine."
              runbook: ops/runbooks/TallyLinkBroken.md
              runbook_url: "/user/runbooks/TallyLinkBroken.md"
      - eval_time: 60s
        alertname: TallyLinkBroken
        exp_alerts: []

  - name: the canary meets one change of leader, and then a fault
    interval: 60s
    input_series:
      - series: up{job="tally-canary", instance="canary"}
        values: 1x10
      - series: tally_canary_failed_since_success{job="tally-canary", instance="canary"}
        values: 0 1 0 0 1 2 3 0
    alert_rule_test:
      - eval_time: 90s
        alertname: TallyCanaryFailing
        exp_alerts: []
      - eval_time: 330s
        alertname: TallyCanaryFailing
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations: &canary
              summary: "The last test reports got no receipt."
              description: "A chair who reports now probably gets none either. Her page keeps the report and tries again."
              first_step: "Open the health page, and follow its first problem."
              runbook: ops/runbooks/TallyNoLeader.md
              runbook_url: "/user/runbooks/TallyNoLeader.md"

  - name: nobody opens the photographs, and callers are served in time
    interval: 15s
    input_series:
      - series: tally_queue_oldest_seconds{job="tally", instance="n1", queue="photos"}
        values: 0+15x60
      - series: tally_queue_oldest_seconds{job="tally", instance="n2", queue="photos"}
        values: 0+15x60
      - series: tally_queue_oldest_seconds{job="tally", instance="n1", queue="calls"}
        values: 0+15x55 0x10
    alert_rule_test:
      - eval_time: 10m
        alertname: TallyQueueUnattended
        exp_alerts: []
      - eval_time: 11m
        alertname: TallyQueueUnattended
        exp_alerts:
          - exp_labels: { severity: page, queue: photos }
            exp_annotations:
              summary: "The oldest of the photos has waited for 11m 0s, and nobody has taken it."
              description: "Chairs are on hold, or their sheets lie unread."
              first_step: "Tell a supervisor to move people to this queue."
              runbook: ops/runbooks/TallyQueueUnattended.md
              runbook_url: "/user/runbooks/TallyQueueUnattended.md"

  - name: an embargo is forgotten, and then ends while n2 is cut off
    interval: 1m
    input_series:
      - series: tally_embargo_overdue_seconds{job="tally", instance="n1"}
        values: 540 600 660 0
      - series: tally_embargo_overdue_seconds{job="tally", instance="n2"}
        values: 540 600 660 720
      - series: tally_embargo_overdue_seconds{job="tally", instance="spare"}
        values: 0x3
      - series: tally_tree_size{job="tally", instance="n1"}
        values: 9x3
      - series: tally_tree_size{job="tally", instance="n2"}
        values: 9x3
      - series: tally_tree_size{job="tally", instance="spare"}
        values: 0x3
    alert_rule_test:
      - eval_time: 1m
        alertname: TallyEmbargoOverdue
        exp_alerts: []
      - eval_time: 2m
        alertname: TallyEmbargoOverdue
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "The release of the figures is 11m 0s late."
              description: "Chairs are not affected. The public has no figures until two publishers show them."
              first_step: "Ask the publishers whether they wait on purpose."
              runbook: ops/runbooks/TallyEmbargoOverdue.md
              runbook_url: "/user/runbooks/TallyEmbargoOverdue.md"
      - eval_time: 3m
        alertname: TallyEmbargoOverdue
        exp_alerts: []

  - name: the program that empties the mailbox is gone
    interval: 15s
    input_series:
      - series: tally_mailbox_silent_seconds{job="tally", instance="n1"}
        values: 0 10 5 10 5+15x20
      - series: tally_mailbox_silent_seconds{job="tally", instance="n2"}
        values: 0 10 5 10 5+15x20
    alert_rule_test:
      - eval_time: 2m
        alertname: TallyMailboxUnread
        exp_alerts: []
      - eval_time: 3m30s
        alertname: TallyMailboxUnread
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "No program has looked into the mailbox of photographs for 2m 35s."
              description: "What chairs mail lies unread, and no queue shows it."
              first_step: "On the mailbox's machine, run: sudo journalctl -u tally-mailbox"
              runbook: ops/runbooks/TallyMailboxUnread.md
              runbook_url: "/user/runbooks/TallyMailboxUnread.md"

  - name: a few wrong PINs, and then twenty through two nodes
    interval: 15s
    input_series:
      - series: tally_desk_access_total{job="tally", instance="n1", event="refused"}
        values: 0x8 4x60 14x20
      - series: tally_desk_access_total{job="tally", instance="n2", event="refused"}
        values: 0x69 10x20
      - series: tally_desk_access_total{job="tally", instance="n1", event="signed_in"}
        values: 0+5x90
    alert_rule_test:
      - eval_time: 10m
        alertname: TallySignInsFailing
        exp_alerts: []
      - eval_time: 19m
        alertname: TallySignInsFailing
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations:
              summary: "Many sign-ins at headquarters were refused in the last ten minutes."
              description: "Chairs are not affected. Somebody may be guessing the PINs of cards."
              first_step: "Ask a supervisor whose cards fail."
              runbook: ops/runbooks/TallySignInsFailing.md
              runbook_url: "/user/runbooks/TallySignInsFailing.md"

  - name: one node that knows a leader is enough
    interval: 5s
    input_series:
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 1x20
      - series: tally_raft_has_leader{job="tally", instance="n2"}
        values: 0x20
    alert_rule_test:
      - eval_time: 60s
        alertname: TallyNoLeader
        exp_alerts: []

  - name: nothing is scraped at all
    interval: 5s
    input_series: []
    alert_rule_test:
      # Prometheus has just started.
      - eval_time: 15s
        alertname: TallyNoLeader
        exp_alerts: []
      - eval_time: 30s
        alertname: TallyNoLeader
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Prometheus reaches no node."
              description: "Either all nodes are down and chairs get no receipts, or only the monitoring is cut off."
              first_step: "Open the health page, and start the nodes that do not respond."
              runbook: ops/runbooks/TallyNoLeader.md
              runbook_url: "/user/runbooks/TallyNoLeader.md"

  - name: a node is down and comes back
    interval: 5s
    input_series:
      - series: up{job="tally", instance="n2"}
        values: 1 0x8 1x10
    alert_rule_test:
      - eval_time: 10s
        alertname: TallyNodeDown
        exp_alerts: []
      - eval_time: 30s
        alertname: TallyNodeDown
        exp_alerts:
          - exp_labels: { severity: ticket, job: tally, instance: n2 }
            exp_annotations:
              summary: "The node on n2 does not respond."
              description: "One such node stops no receipt. Two of three stop them all."
              first_step: "Log in to that machine and restart its node. If you cannot, start the machine."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 60s
        alertname: TallyNodeDown
        exp_alerts: []

  - name: only the leader's margin counts
    interval: 5s
    input_series:
      - series: tally_raft_is_leader{job="tally", instance="n1"}
        values: 1x20
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 1x20
      - series: tally_quorum_margin{job="tally", instance="n1"}
        values: 1x5 0x15
      - series: tally_raft_is_leader{job="tally", instance="n2"}
        values: 0x20
      - series: tally_raft_has_leader{job="tally", instance="n2"}
        values: 1x20
      - series: tally_quorum_margin{job="tally", instance="n2"}
        values: 1x20
    alert_rule_test:
      - eval_time: 25s
        alertname: TallyQuorumAtRisk
        exp_alerts: []
      - eval_time: 60s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reporting works, but would stop with one more failure."
              description: "Chairs still get receipts, but one node is missing or faulty."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"

  - name: a leader that was cut off goes on leading by its own word, and the real one has nodes to spare
    interval: 5s
    input_series:
      - series: tally_raft_is_leader{job="tally", instance="n1"}
        values: 1x20
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 0x20
      - series: tally_quorum_margin{job="tally", instance="n1"}
        values: -1x20
      - series: tally_raft_is_leader{job="tally", instance="n2"}
        values: 1x20
      - series: tally_raft_has_leader{job="tally", instance="n2"}
        values: 1x20
      - series: tally_quorum_margin{job="tally", instance="n2"}
        values: 1x20
    alert_rule_test:
      - eval_time: 60s
        alertname: TallyQuorumAtRisk
        exp_alerts: []

  - name: a leader that was cut off goes on leading by its own word, and the real one has none
    interval: 5s
    input_series:
      - series: tally_raft_is_leader{job="tally", instance="n1"}
        values: 1x20
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 0x20
      - series: tally_quorum_margin{job="tally", instance="n1"}
        values: -1x20
      - series: tally_raft_is_leader{job="tally", instance="n2"}
        values: 1x20
      - series: tally_raft_has_leader{job="tally", instance="n2"}
        values: 1x20
      - series: tally_quorum_margin{job="tally", instance="n2"}
        values: 0x20
    alert_rule_test:
      - eval_time: 60s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reporting works, but would stop with one more failure."
              description: "Chairs still get receipts, but one node is missing or faulty."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"

  - name: two of three nodes go, the leader stays; somebody is awake all the time
    interval: 5s
    input_series:
      - series: tally_raft_is_leader{job="tally", instance="n1"}
        values: 1x30
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 1x13 0x17
      - series: tally_quorum_margin{job="tally", instance="n1"}
        values: 1 1 0x10 -1x18
    alert_rule_test:
      - eval_time: 10s
        alertname: TallyQuorumAtRisk
        exp_alerts: []
      - eval_time: 30s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reporting works, but would stop with one more failure."
              description: "Chairs still get receipts, but one node is missing or faulty."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 55s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reporting works, but would stop with one more failure."
              description: "Chairs still get receipts, but one node is missing or faulty."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 60s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reporting works, but would stop with one more failure."
              description: "Chairs still get receipts, but one node is missing or faulty."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 65s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 70s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 75s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 80s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 85s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 90s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 120s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 70s
        alertname: TallyNoLeader
        exp_alerts: []
      - eval_time: 85s
        alertname: TallyNoLeader
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No node knows a leader: no report can be recorded."
              description: "Chairs get no receipts. Their pages keep every report and try again."
              first_step: "Open the health page, and start the nodes that do not respond."
              runbook: ops/runbooks/TallyNoLeader.md
              runbook_url: "/user/runbooks/TallyNoLeader.md"

  - name: two of three nodes go, the leader among them, and then the last one
    interval: 5s
    input_series:
      - series: tally_raft_is_leader{job="tally", instance="n1"}
        values: 1x12 stale
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 1x12 stale
      - series: tally_quorum_margin{job="tally", instance="n1"}
        values: 0x12 stale
      - series: tally_raft_is_leader{job="tally", instance="n2"}
        values: 0x23 stale
      - series: tally_raft_has_leader{job="tally", instance="n2"}
        values: 1x14 0x8 stale
      - series: tally_quorum_margin{job="tally", instance="n2"}
        values: 0x14 -1x8 stale
    alert_rule_test:
      - eval_time: 30s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reporting works, but would stop with one more failure."
              description: "Chairs still get receipts, but one node is missing or faulty."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 60s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reporting works, but would stop with one more failure."
              description: "Chairs still get receipts, but one node is missing or faulty."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 65s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reporting works, but would stop with one more failure."
              description: "Chairs still get receipts, but one node is missing or faulty."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 70s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reporting works, but would stop with one more failure."
              description: "Chairs still get receipts, but one node is missing or faulty."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 75s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 80s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 90s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No majority of nodes answers: reporting has stopped."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 120s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Prometheus reaches no node."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 125s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Prometheus reaches no node."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 130s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Prometheus reaches no node."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 150s
        alertname: TallyQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Prometheus reaches no node."
              description: "Chairs probably get no receipts."
              first_step: "Open the health page to see which node to repair. Restart no other node."
              runbook: ops/runbooks/TallyNodeDown.md
              runbook_url: "/user/runbooks/TallyNodeDown.md"
      - eval_time: 90s
        alertname: TallyNoLeader
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "No node knows a leader: no report can be recorded."
              description: "Chairs get no receipts. Their pages keep every report and try again."
              first_step: "Open the health page, and start the nodes that do not respond."
              runbook: ops/runbooks/TallyNoLeader.md
              runbook_url: "/user/runbooks/TallyNoLeader.md"
      - eval_time: 130s
        alertname: TallyNoLeader
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Prometheus reaches no node."
              description: "Either all nodes are down and chairs get no receipts, or only the monitoring is cut off."
              first_step: "Open the health page, and start the nodes that do not respond."
              runbook: ops/runbooks/TallyNoLeader.md
              runbook_url: "/user/runbooks/TallyNoLeader.md"

  - name: a leader whose metrics cannot be read, and followers that hear everybody
    interval: 5s
    input_series:
      - series: tally_raft_is_leader{job="tally", instance="n2"}
        values: 0x20
      - series: tally_raft_has_leader{job="tally", instance="n2"}
        values: 1x20
      - series: tally_quorum_margin{job="tally", instance="n2"}
        values: 1x20
      - series: tally_raft_is_leader{job="tally", instance="n3"}
        values: 0x20
      - series: tally_raft_has_leader{job="tally", instance="n3"}
        values: 1x20
      - series: tally_quorum_margin{job="tally", instance="n3"}
        values: 1x20
    alert_rule_test:
      - eval_time: 60s
        alertname: TallyQuorumAtRisk
        exp_alerts: []

  - name: receipts wait in processes that have never published one
    interval: 5s
    input_series:
      - series: tally_receipts_pending{job="tally", instance="n1"}
        values: 0 7x20
      - series: tally_receipts_pending_since_timestamp_seconds{job="tally", instance="n1"}
        values: 0 1005x20
      - series: tally_clock_timestamp_seconds{job="tally", instance="n1"}
        values: 1000+5x20
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 1x20
      - series: tally_checkpoint_age_seconds{job="tally", instance="n1"}
        values: 0x20
    alert_rule_test:
      - eval_time: 15s
        alertname: TallyReceiptsPending
        exp_alerts: []
      - eval_time: 45s
        alertname: TallyReceiptsPending
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "7 recorded reports wait for their receipts."
              description: "Chairs wait, because too few nodes sign. Nothing is lost."
              first_step: "Open the health page, and follow its first problem."
              runbook: ops/runbooks/TallyReceiptsPending.md
              runbook_url: "/user/runbooks/TallyReceiptsPending.md"

  - name: a busy hour, in which some receipts always wait and none for long, on a machine whose clock is an hour behind
    interval: 5s
    input_series:
      - series: tally_receipts_pending{job="tally", instance="n1"}
        values: 7x20
      - series: tally_receipts_pending_since_timestamp_seconds{job="tally", instance="n1"}
        values: 1000+5x20
      - series: tally_clock_timestamp_seconds{job="tally", instance="n1"}
        values: 1001+5x20
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 1x20
      - series: tally_checkpoint_age_seconds{job="tally", instance="n1"}
        values: 0x20
    alert_rule_test:
      - eval_time: 60s
        alertname: TallyReceiptsPending
        exp_alerts: []

  - name: a leader that was cut off keeps a rest whose receipts the others have given
    interval: 5s
    input_series:
      - series: tally_receipts_pending{job="tally", instance="n1"}
        values: 7x20
      - series: tally_receipts_pending_since_timestamp_seconds{job="tally", instance="n1"}
        values: 1000x20
      - series: tally_clock_timestamp_seconds{job="tally", instance="n1"}
        values: 1000+5x20
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 0x20
      - series: tally_receipts_pending{job="tally", instance="n2"}
        values: 0x20
      - series: tally_receipts_pending_since_timestamp_seconds{job="tally", instance="n2"}
        values: 0x20
      - series: tally_clock_timestamp_seconds{job="tally", instance="n2"}
        values: 1000+5x20
      - series: tally_raft_has_leader{job="tally", instance="n2"}
        values: 1x20
    alert_rule_test:
      - eval_time: 60s
        alertname: TallyReceiptsPending
        exp_alerts: []

  - name: nothing waits on a quiet night
    interval: 5s
    input_series:
      - series: tally_receipts_pending{job="tally", instance="n1"}
        values: 0x20
      - series: tally_receipts_pending_since_timestamp_seconds{job="tally", instance="n1"}
        values: 0x20
      - series: tally_clock_timestamp_seconds{job="tally", instance="n1"}
        values: 1000+5x20
      - series: tally_raft_has_leader{job="tally", instance="n1"}
        values: 1x20
      - series: tally_checkpoint_age_seconds{job="tally", instance="n1"}
        values: 100x20
    alert_rule_test:
      - eval_time: 60s
        alertname: TallyReceiptsPending
        exp_alerts: []

  - name: two histories
    interval: 5s
    input_series:
      - series: tally_root_mismatch_total{job="tally", instance="n3"}
        values: 0 0 1x10
      - series: tally_split_view_evidence_total{job="tally", instance="n3"}
        values: 0x12
      # A difference in the states does not mean different histories.
      - series: tally_state_mismatch_total{job="tally", instance="n2"}
        values: 0 1x11
    alert_rule_test:
      - eval_time: 5s
        alertname: TallyRootMismatch
        exp_alerts: []
      - eval_time: 15s
        alertname: TallyRootMismatch
        exp_alerts:
          - exp_labels: { severity: page, instance: n3 }
            exp_annotations:
              summary: "n3 saw two histories of the log."
              description: "Chairs get receipts as long as a majority of the nodes agrees on one history."
              first_step: "Delete nothing. Wake the administrators."
              runbook: ops/runbooks/TallyRootMismatch.md
              runbook_url: "/user/runbooks/TallyRootMismatch.md"

  - name: states that differ, until they no longer do
    interval: 5s
    input_series:
      - series: tally_state_mismatch_total{job="tally", instance="n3"}
        values: 0 0 1+1x10 11x80
    alert_rule_test:
      - eval_time: 5s
        alertname: TallyStateMismatch
        exp_alerts: []
      - eval_time: 15s
        alertname: TallyStateMismatch
        exp_alerts:
          - exp_labels: { severity: page, instance: n3 }
            exp_annotations:
              summary: "n3 and another node have different states."
              description: "Chairs get receipts as long as a majority signs. One node may show wrong totals."
              first_step: "Run: tally cluster cosigning"
              runbook: ops/runbooks/TallyStateMismatch.md
              runbook_url: "/user/runbooks/TallyStateMismatch.md"
      - eval_time: 7m
        alertname: TallyStateMismatch
        exp_alerts: []

  - name: a state that was damaged
    interval: 5s
    input_series:
      - series: tally_states_set_aside{job="tally", instance="n2"}
        values: 0 0 1x10
    alert_rule_test:
      - eval_time: 5s
        alertname: TallyStateSetAside
        exp_alerts: []
      - eval_time: 15s
        alertname: TallyStateSetAside
        exp_alerts:
          - exp_labels: { severity: ticket, instance: n2 }
            exp_annotations:
              summary: "n2 found its state database damaged and made it again."
              description: "Chairs are not affected. The disk has altered what was written to it."
              first_step: "Plan to replace that node."
              runbook: ops/runbooks/TallyStateSetAside.md
              runbook_url: "/user/runbooks/TallyStateSetAside.md"

  - name: a freeze that excludes a running node
    interval: 5s
    input_series:
      - series: tally_check_failed{job="tally", instance="n2", check="build"}
        values: 0 0 1x10
      - series: tally_check_failed{job="tally", instance="n3", check="build"}
        values: 0x12
    alert_rule_test:
      - eval_time: 5s
        alertname: TallyBuildExcluded
        exp_alerts: []
      - eval_time: 15s
        alertname: TallyBuildExcluded
        exp_alerts:
          - exp_labels: { severity: ticket, instance: n2 }
            exp_annotations:
              summary: "n2 runs a build that the freeze excludes."
              description: "Chairs are not affected while it runs. If it stops, it may not start again."
              first_step: "Do not restart it. Run: tally cluster status"
              runbook: ops/runbooks/TallyBuildExcluded.md
              runbook_url: "/user/runbooks/TallyBuildExcluded.md"

  - name: an outside witness that does not sign
    interval: 30s
    input_series:
      - series: tally_witness_lag_entries{job="tally", instance="n1", witness="w1"}
        values: 0 0 40x20
      - series: tally_witness_pending_since_timestamp_seconds{job="tally", instance="n1", witness="w1"}
        values: 0 0 1060x20
      - series: tally_clock_timestamp_seconds{job="tally", instance="n1"}
        values: 1000+30x22
      - series: tally_witness_lag_entries{job="tally", instance="n2", witness="w1"}
        values: 0x22
      - series: tally_witness_pending_since_timestamp_seconds{job="tally", instance="n2", witness="w1"}
        values: 0x22
      - series: tally_clock_timestamp_seconds{job="tally", instance="n2"}
        values: 1000+30x22
    alert_rule_test:
      - eval_time: 2m
        alertname: TallyWitnessLagging
        exp_alerts: []
      - eval_time: 4m
        alertname: TallyWitnessLagging
        exp_alerts:
          - exp_labels: { severity: ticket, witness: w1 }
            exp_annotations:
              summary: "The outside witness w1 has not signed for 40 published leaves."
              description: "Chairs still get receipts. These become final only when a witness signs."
              first_step: "Tell the campaign that runs it."
              runbook: ops/runbooks/TallyWitnessLagging.md
              runbook_url: "/user/runbooks/TallyWitnessLagging.md"

  - name: an outside witness that signs again and again in a busy hour
    interval: 30s
    input_series:
      - series: tally_witness_lag_entries{job="tally", instance="n1", witness="w1"}
        values: 40x20
      - series: tally_witness_pending_since_timestamp_seconds{job="tally", instance="n1", witness="w1"}
        values: 1000+30x20
      - series: tally_clock_timestamp_seconds{job="tally", instance="n1"}
        values: 1002+30x22
    alert_rule_test:
      - eval_time: 5m
        alertname: TallyWitnessLagging
        exp_alerts: []
      - eval_time: 9m
        alertname: TallyWitnessLagging
        exp_alerts: []

  - name: an outside witness that may hold another history
    interval: 5s
    input_series:
      - series: tally_witness_conflict{job="tally", instance="n1", witness="w1"}
        values: 0 0 1x20
      - series: tally_witness_conflict{job="tally", instance="n2", witness="w1"}
        values: 0x22
    alert_rule_test:
      - eval_time: 5s
        alertname: TallyWitnessConflict
        exp_alerts: []
      - eval_time: 15s
        alertname: TallyWitnessConflict
        exp_alerts:
          - exp_labels: { severity: page, witness: w1 }
            exp_annotations:
              summary: "The outside witness w1 may have signed another history of the log."
              description: "Chairs still get receipts. Either the witness is broken, or somebody was shown two histories."
              first_step: "Restart nothing and delete nothing. Wake the administrators."
              runbook: ops/runbooks/TallyWitnessConflict.md
              runbook_url: "/user/runbooks/TallyWitnessConflict.md"

  - name: the log's time is ahead on every node, and one alert says so
    interval: 5s
    input_series:
      - series: tally_check_failed{job="tally", instance="n1", check="log_time"}
        values: 0 0 1x20
      - series: tally_check_failed{job="tally", instance="n2", check="log_time"}
        values: 0 0 1x20
    alert_rule_test:
      - eval_time: 30s
        alertname: TallyLogTimeAhead
        exp_alerts: []
      - eval_time: 60s
        alertname: TallyLogTimeAhead
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: "Headquarters' time is ahead of the nodes' clocks, and stands still."
              description: "Chairs still get receipts. At headquarters, sessions, locks and waiting items do not age."
              first_step: "Find the wrong clock with: tally doctor"
              runbook: ops/runbooks/TallyLogTimeAhead.md
              runbook_url: "/user/runbooks/TallyLogTimeAhead.md"

  - name: a node with a wrong clock, and one that an administrator has drained
    interval: 5s
    external_url: http://prometheus.example
    input_series:
      - series: tally_check_failed{job="tally", instance="n2", check="clock"}
        values: 0 0 1x20
      - series: tally_check_failed{job="tally", instance="n3", check="taking_submissions"}
        values: 1x22
      - series: tally_check_failed{job="tally", instance="n3", check="clock"}
        values: 0x22
    alert_rule_test:
      - eval_time: 30s
        alertname: TallyNodeUnwell
        exp_alerts: []
      - eval_time: 60s
        alertname: TallyNodeUnwell
        exp_alerts:
          - exp_labels: { severity: ticket, instance: n2, check: clock }
            exp_annotations:
              summary: "n2 is running but not healthy: clock."
              description: "Chairs get receipts as long as a majority of the nodes is healthy."
              first_step: "Open the health page, which says why the check fails."
              runbook: ops/runbooks/TallyNodeUnwell.md
              runbook_url: "http://prometheus.example/user/runbooks/TallyNodeUnwell.md"

  - name: the leader changes again and again, and then stays
    interval: 15s
    input_series:
      - series: tally_raft_leader_changes_total{job="tally", instance="n1"}
        values: 1x20 2+1x10 12x60
    alert_rule_test:
      - eval_time: 5m
        alertname: TallyLeaderFlapping
        exp_alerts: []
      - eval_time: 8m
        alertname: TallyLeaderFlapping
        exp_alerts:
          - exp_labels: { severity: ticket, job: tally }
            exp_annotations:
              summary: "The leader has changed 11 times in ten minutes."
              description: "Each change costs chairs some seconds without receipts."
              first_step: "Open the health page, and look for a slow or restarting node."
              runbook: ops/runbooks/TallyLeaderSlow.md
              runbook_url: "/user/runbooks/TallyLeaderSlow.md"
      - eval_time: 22m
        alertname: TallyLeaderFlapping
        exp_alerts: []

  - name: one call in five gets no answer, then one in a hundred
    interval: 5s
    input_series:
      - series: tally_submissions_total{job="tally", instance="n1", outcome="recorded"}
        values: 0+80x40 3200+99x40
      - series: tally_submissions_total{job="tally", instance="n1", outcome="unavailable"}
        values: 0+20x40 800+1x40
    alert_rule_test:
      - eval_time: 30s
        alertname: TallySubmissionsFailing
        exp_alerts: []
      - eval_time: 2m
        alertname: TallySubmissionsFailing
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "20% of the last minute's reports, also test reports, were not accepted."
              description: "Chairs may wait. Their pages keep every report and try again."
              first_step: "Open the health page, and follow its first problem."
              runbook: ops/runbooks/TallyNoLeader.md
              runbook_url: "/user/runbooks/TallyNoLeader.md"
      - eval_time: 6m
        alertname: TallySubmissionsFailing
        exp_alerts: []

  - name: a node that is cut off fails its calls, while the verdict says that chairs get receipts
    interval: 5s
    input_series:
      - series: tally_submissions_total{job="tally", instance="n1", outcome="unavailable"}
        values: 0+20x40
      - series: tally_canary_verdict{job="tally-canary"}
        values: 1x40
    alert_rule_test:
      - eval_time: 2m
        alertname: TallySubmissionsFailing
        exp_alerts: []

  - name: strangers are turned away, and nobody is woken; a chair is
    interval: 5s
    input_series:
      - series: tally_admission_rejected_total{job="tally", instance="n1", lane="stranger", reason="rate"}
        values: 0+50x100
      - series: tally_admission_rejected_total{job="tally", instance="n1", lane="submit", reason="draining"}
        values: 0+50x100
      - series: tally_admission_rejected_total{job="tally", instance="n1", lane="submit", reason="in_flight"}
        values: 0x60 5x40
    alert_rule_test:
      - eval_time: 4m
        alertname: TallyChairsTurnedAway
        exp_alerts: []
      - eval_time: 6m
        alertname: TallyChairsTurnedAway
        exp_alerts:
          - exp_labels: { severity: page, job: tally }
            exp_annotations:
              summary: "Reports of known chairs were turned away 5 times in five minutes."
              description: "Their pages try again, so receipts come later. The limit is in_flight."
              first_step: "Look up that limit in the runbook."
              runbook: ops/runbooks/TallyChairsTurnedAway.md
              runbook_url: "/user/runbooks/TallyChairsTurnedAway.md"

  - name: receipts take seconds, then milliseconds
    interval: 5s
    input_series:
      - series: tally_receipt_latency_seconds_bucket{job="tally", instance="n1", le="0.1"}
        values: 0x40 0+100x40
      - series: tally_receipt_latency_seconds_bucket{job="tally", instance="n1", le="5"}
        values: 0x40 0+100x40
      - series: tally_receipt_latency_seconds_bucket{job="tally", instance="n1", le="10"}
        values: 0+100x40 4000+100x40
      - series: tally_receipt_latency_seconds_bucket{job="tally", instance="n1", le="+Inf"}
        values: 0+100x40 4000+100x40
    alert_rule_test:
      - eval_time: 30s
        alertname: TallyReceiptsSlow
        exp_alerts: []
      - eval_time: 3m
        alertname: TallyReceiptsSlow
        exp_alerts:
          - exp_labels: { severity: ticket, job: tally }
            exp_annotations:
              summary: "One chair in a hundred waits 10 s for a receipt."
              description: "Chairs still get receipts. They take too long for somebody who holds a phone."
              first_step: "Open the health page, and follow its first problem."
              runbook: ops/runbooks/TallyLeaderSlow.md
              runbook_url: "/user/runbooks/TallyLeaderSlow.md"
      - eval_time: 6m
        alertname: TallyReceiptsSlow
        exp_alerts: []

  - name: one disk is slow
    interval: 5s
    input_series:
      - series: tally_log_fsync_duration_seconds_bucket{job="tally", instance="n1", le="0.05"}
        values: 0+100x80
      - series: tally_log_fsync_duration_seconds_bucket{job="tally", instance="n1", le="0.1"}
        values: 0+100x80
      - series: tally_log_fsync_duration_seconds_bucket{job="tally", instance="n1", le="+Inf"}
        values: 0+100x80
      - series: tally_log_fsync_duration_seconds_bucket{job="tally", instance="n2", le="0.05"}
        values: 0x80
      - series: tally_log_fsync_duration_seconds_bucket{job="tally", instance="n2", le="0.1"}
        values: 0+100x80
      - series: tally_log_fsync_duration_seconds_bucket{job="tally", instance="n2", le="+Inf"}
        values: 0+100x80
    alert_rule_test:
      - eval_time: 30s
        alertname: TallyDiskSlow
        exp_alerts: []
      - eval_time: 5m
        alertname: TallyDiskSlow
        exp_alerts:
          - exp_labels: { severity: ticket, job: tally, instance: n2 }
            exp_annotations:
              summary: "The disk of n2 takes 99.5ms for some writes."
              description: "Chairs are not affected while a majority of the nodes have fast disks."
              first_step: "Look for another program that uses that disk."
              runbook: ops/runbooks/TallyDiskSlow.md
              runbook_url: "/user/runbooks/TallyDiskSlow.md"

  - name: a disk stalls for ten seconds, another is busy
    interval: 5s
    input_series:
      - series: tally_disk_stall_seconds{job="tally", instance="n1"}
        values: 0 0 1 6 0x30
      - series: tally_disk_stall_seconds{job="tally", instance="n2"}
        values: 1x34
    alert_rule_test:
      - eval_time: 20s
        alertname: TallyDiskStalled
        exp_alerts:
          - exp_labels: { severity: page, instance: n1 }
            exp_annotations:
              summary: "The disk of n1 finished no write for 6s."
              description: "The other nodes give chairs their receipts. In a cluster of three, one more failure stops that."
              first_step: "Look for a snapshot or another program that blocks that disk."
              runbook: ops/runbooks/TallyDiskSlow.md
              runbook_url: "/user/runbooks/TallyDiskSlow.md"
      - eval_time: 90s
        alertname: TallyDiskStalled
        exp_alerts: []

  - name: a disk has no room for photographs, another has
    interval: 15s
    input_series:
      - series: tally_images_refused_total{job="tally", instance="n1", reason="no_room"}
        values: 0x8 3x40
      - series: tally_images_refused_total{job="tally", instance="n1", reason="disk"}
        values: 0x48
      - series: tally_images_refused_total{job="tally", instance="n2", reason="disk"}
        values: 0x48
    alert_rule_test:
      - eval_time: 1m30s
        alertname: TallyPhotographsRefused
        exp_alerts: []
      - eval_time: 3m
        alertname: TallyPhotographsRefused
        exp_alerts:
          - exp_labels: { severity: page, instance: n1 }
            exp_annotations:
              summary: "n1 no longer stores photographs of sheets."
              description: "Chairs still get receipts. The other nodes take their photographs."
              first_step: "Check the free room on that machine's disk."
              runbook: ops/runbooks/TallyDiskFilling.md
              runbook_url: "/user/runbooks/TallyDiskFilling.md"

  - name: a certificate has six days left, another has ninety
    interval: 5s
    input_series:
      - series: tally_clock_timestamp_seconds{job="tally", instance="n1"}
        values: 1000000x40
      - series: tally_certificate_expiry_timestamp_seconds{job="tally", instance="n1", use="api"}
        values: 1518400x40
      - series: tally_certificate_expiry_timestamp_seconds{job="tally", instance="n1", use="peers"}
        values: 8776000x40
      - series: tally_clock_timestamp_seconds{job="tally", instance="n2"}
        values: 1000000x40
      - series: tally_certificate_expiry_timestamp_seconds{job="tally", instance="n2", use="api"}
        values: 8776000x40
    alert_rule_test:
      - eval_time: 1m
        alertname: TallyCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: ticket, instance: n1, use: api }
            exp_annotations:
              summary: "The api certificate of n1 expires in 6d 0h 0m 0s."
              description: "Chairs are not affected until then. Afterwards that node is as good as down."
              first_step: "Renew the certificate."
              runbook: ops/runbooks/TallyCertificateExpiring.md
              runbook_url: "/user/runbooks/TallyCertificateExpiring.md"

  - name: all certificates have ninety days left
    interval: 5s
    input_series:
      - series: tally_clock_timestamp_seconds{job="tally", instance="n1"}
        values: 1000000x40
      - series: tally_certificate_expiry_timestamp_seconds{job="tally", instance="n1", use="api"}
        values: 8776000x40
    alert_rule_test:
      - eval_time: 1m
        alertname: TallyCertificateExpiring
        exp_alerts: []

  - name: new files of a certificate cannot be used until they are repaired
    interval: 5s
    input_series:
      - series: tally_certificate_reload_failed{job="tally", instance="n1", use="api"}
        values: 0x4 1x20 0x20
      - series: tally_certificate_reload_failed{job="tally", instance="n1", use="peers"}
        values: 0x44
    alert_rule_test:
      - eval_time: 30s
        alertname: TallyCertificateUnusable
        exp_alerts: []
      - eval_time: 1m30s
        alertname: TallyCertificateUnusable
        exp_alerts:
          - exp_labels: { severity: ticket, instance: n1, use: api }
            exp_annotations:
              summary: "n1 cannot use the new files of its api certificate."
              description: "Chairs are not affected. The node goes on with the older certificate."
              first_step: "Do not restart it. Install valid files first."
              runbook: ops/runbooks/TallyCertificateExpiring.md
              runbook_url: "/user/runbooks/TallyCertificateExpiring.md"
      - eval_time: 3m
        alertname: TallyCertificateUnusable
        exp_alerts: []

  - name: the watchdog always barks
    interval: 5s
    input_series: []
    alert_rule_test:
      - eval_time: 0s
        alertname: Watchdog
        exp_alerts:
          - exp_labels: { severity: none }
            exp_annotations:
              summary: "Alerts are being delivered."
              description: "This alert always fires. Its receiver must raise an alarm when it stops arriving."
              first_step: "Nothing, as long as it arrives."
              runbook: ops/runbooks/TallyWatcherMissing.md
              runbook_url: "/user/runbooks/TallyWatcherMissing.md"
      - eval_time: 10m
        alertname: Watchdog
        exp_alerts:
          - exp_labels: { severity: none }
            exp_annotations:
              summary: "Alerts are being delivered."
              description: "This alert always fires. Its receiver must raise an alarm when it stops arriving."
              first_step: "Nothing, as long as it arrives."
              runbook: ops/runbooks/TallyWatcherMissing.md
              runbook_url: "/user/runbooks/TallyWatcherMissing.md"

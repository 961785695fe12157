# The alerts. Each has a test in ../tests. Its `summary` says what is wrong, its `description` what that means for
# chairs, and `first_step` what to do. `runbook_url` leads to a node that has the label `site`, so that a phone can open
# it, or else to Prometheus' own copy (`--web.user-assets`). The limits are those of crates/assets/src/runbooks/limits.rs.
#
# A node checks its own health (`/readyz?verbose`). These rules use the results of those checks, and conditions that
# only show when all nodes are compared. Timestamps come from a node's own clock and are compared with that clock.
groups:
  - name: tally
    rules:
      # The value is below zero if Prometheus reaches no node. That must be the same alert, so that it does not clear
      # when the last node is lost. In the first 15 seconds after its start, Prometheus may not have reached all nodes
      # yet. The Watchdog shows that it has been running for longer.
      - alert: TallyNoLeader
        expr: (max by (job) (tally_raft_has_leader{job="tally"}) == 0 or absent(tally_raft_has_leader{job="tally"}) - 2 and on () ALERTS{alertname="Watchdog"} offset 15s) unless on () node:tally_leader_slow:recent
        for: 5s
        labels:
          severity: page
        annotations:
          summary: "{{ if lt $value 0.0 }}Prometheus reaches no node.{{ else }}No node knows a leader: no report can be recorded.{{ end }}"
          description: "{{ if lt $value 0.0 }}Either all nodes are down and chairs get no receipts, or only the monitoring is cut off.{{ else }}Chairs get no receipts. Their pages keep every report and try again.{{ end }}"
          first_step: "Open the health page, and start the nodes that do not respond."
          runbook: ops/runbooks/TallyNoLeader.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyNoLeader.md'

      # A leader may have a majority for its heartbeats, and still no node can record. The nodes find that out without
      # any report.
      - alert: TallyNoNodeReady
        expr: max by (job) (tally_ready{job="tally"}) == 0 unless on () node:tally_leader_slow:recent
        for: 20s
        labels:
          severity: page
        annotations:
          summary: "No node can record reports."
          description: "Chairs get no receipts. Their pages keep every report and try again."
          first_step: "Open the health page, and follow its first problem."
          runbook: ops/runbooks/TallyNoLeader.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyNoLeader.md'

      # Only a node that is cut off fails this check, or both ends of a single broken link. A node that is left alone
      # because the others are down is not to blame.
      - alert: TallyLinkBroken
        expr: max by (instance) (tally_check_failed{job="tally", check="links"}) == 1 unless on () count(up{job="tally"} == 0) >= 2 unless on () node:tally_leader_slow:recent
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} runs, but its link to another node is broken."
          description: "Chairs get receipts as long as a majority of the nodes reach each other."
          first_step: "Check the firewall for port 7101 on that machine."
          runbook: ops/runbooks/TallyLinkBroken.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyLinkBroken.md'

      - alert: TallyNodeDown
        expr: up{job="tally"} == 0
        for: 15s
        labels:
          severity: ticket
        annotations:
          summary: "The node on {{ $labels.instance }} does not respond."
          description: "One such node stops no receipt. Two of three stop them all."
          first_step: "Log in to that machine and restart its node. If you cannot, start the machine."
          runbook: ops/runbooks/TallyNodeDown.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyNodeDown.md'

      # Uses the margin of the leader that has a majority. If there is none, or if no node can be reached, the alert
      # stays active at least until TallyNoLeader fires. It never clears because the situation gets worse.
      - alert: TallyQuorumAtRisk
        expr: (max by (job) (tally_quorum_margin{job="tally"} and on (instance) tally_raft_is_leader{job="tally"} == 1 and on (instance) tally_raft_has_leader{job="tally"} == 1) or max by (job) (tally_quorum_margin{job="tally"}) or absent(tally_quorum_margin{job="tally"}) - 100) <= 0 unless on () node:tally_leader_slow:recent
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "{{ if lt $value -50.0 }}Prometheus reaches no node.{{ else if lt $value 0.0 }}No majority of nodes answers: reporting has stopped.{{ else }}Reporting works, but would stop with one more failure.{{ end }}"
          description: "{{ if lt $value 0.0 }}Chairs probably get no receipts.{{ else }}Chairs still get receipts, but one node is missing or faulty.{{ end }}"
          first_step: "Open the health page to see which node to repair. Restart no other node."
          runbook: ops/runbooks/TallyNodeDown.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyNodeDown.md'

      # One report may fail during a change of leader. If two fail in a row, chairs are affected as well.
      - alert: TallyCanaryFailing
        expr: max(tally_canary_failed_since_success{job="tally-canary"}) >= 2
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "The last test reports got no receipt."
          description: "A chair who reports now probably gets none either. Her page keeps the report and tries again."
          first_step: "Open the health page, and follow its first problem."
          runbook: ops/runbooks/TallyNoLeader.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyNoLeader.md'

      # A slow leader usually hands over by itself before this fires.
      - alert: TallyLeaderSlow
        expr: node:tally_leader_slow:recent
        for: 50s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.node }} leads and is slow."
          description: "Chairs wait longer for their receipts. The other nodes are sound."
          first_step: "Move the lead with: tally cluster transfer OTHER --key ADMIN.key"
          runbook: ops/runbooks/TallyLeaderSlow.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyLeaderSlow.md?node={{ $labels.node }}'

      # A red health page wakes the person on call, also if no other rule has seen the cause.
      - alert: TallyHealthFailed
        expr: max(tally_canary_verdict{job="tally-canary"}) == 2
        for: 40s
        labels:
          severity: page
        annotations:
          summary: '{{ range query "topk(1, tally_canary_verdict)" }}{{ .Labels.headline }}{{ end }}.'
          description: "The health page is red, so chairs may be affected."
          first_step: "Open the health page, and follow its first problem."
          runbook: ops/runbooks/TallyNoLeader.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyNoLeader.md'

      # Setup starts one watcher after the other, so one that has never worked gets ten minutes.
      - alert: TallyWatcherMissing
        expr: instance:tally_watcher:up == 0 and (max_over_time(instance:tally_watcher:up[10m]) == 1 or instance:tally_watcher:up offset 9m)
        for: 30s
        labels:
          severity: ticket
        annotations:
          summary: "The monitoring on {{ $labels.instance }} does not work."
          description: "Chairs are not affected by this. Alerts and the health page now depend on the other watcher."
          first_step: "If that machine is off, start it. Otherwise restart its monitoring."
          runbook: ops/runbooks/TallyWatcherMissing.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyWatcherMissing.md'

      - alert: TallyNoWatcher
        expr: max(instance:tally_watcher:up) == 0 and (max(max_over_time(instance:tally_watcher:up[10m])) == 1 or max(instance:tally_watcher:up offset 9m))
        for: 20s
        labels:
          severity: page
        annotations:
          summary: "The monitoring works on no machine."
          description: "You may get no further alert. If two of three machines are down, chairs get no receipts."
          first_step: 'Start these machines, or their monitoring:{{ range query "instance:tally_watcher:up" | sortByLabel "instance" }} {{ .Labels.instance }}{{ end }}'
          runbook: ops/runbooks/TallyWatcherMissing.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyWatcherMissing.md'

      # Both services remember the newest checkpoint, and judge only by a majority of ready nodes.
      - alert: TallyLogLost
        expr: max(tally_canary_log_lost{job="tally-canary"} or tally_backup_log_lost{job="tally-backup"}) == 1
        for: 10s
        labels:
          severity: page
        annotations:
          summary: "The log has lost entries that had receipts."
          description: "Reports that chairs have sent are missing from the results. Machines may have been restored from snapshots."
          first_step: "Delete nothing and restore nothing. Wake the administrators."
          runbook: ops/runbooks/TallyLogLost.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyLogLost.md'

      # The canary does not report scripts that an upgrade explains.
      - alert: TallyScriptsChanged
        expr: max(tally_canary_scripts_changed{job="tally-canary"}) == 1
        for: 10s
        labels:
          severity: page
        annotations:
          summary: "An address on the cards serves a changed page."
          description: "A changed script can steal the key of every chair who opens her card there."
          first_step: "Open the health page, which names the machine. Wake the administrators."
          runbook: ops/runbooks/TallyScriptsChanged.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyScriptsChanged.md'

      - alert: TallyTotalsDiffer
        expr: max(tally_canary_totals_differ{job="tally-canary"}) == 1
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "One node publishes other totals than the rest."
          description: "Chairs still get receipts. That node's readers may see false results."
          first_step: "Open the health page, and switch off the machine that it names."
          runbook: ops/runbooks/TallyTotalsDiffer.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyTotalsDiffer.md'

      # The canary loads the chairs' page from every machine behind both addresses on the cards.
      - alert: TallyAddressUnreachable
        expr: max by (address, machine) (tally_canary_machine_up{job="tally-canary"}) == 0
        for: 20s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.address }} {{ if eq $labels.machine \"none\" }}leads to no machine{{ else }}does not open on the machine {{ $labels.machine }}{{ end }}."
          description: "A chair's first visit may hang there, until she tries her card's other address."
          first_step: "If that machine's node is down, start it. Otherwise check its port 443."
          runbook: ops/runbooks/TallyAddressUnreachable.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyAddressUnreachable.md'

      # A majority of the nodes must refuse a report, so ten refusals are about five reports. One chair who tries a wrong
      # card a few times wakes no one. The code is in the summary, so that another code starts no new alert.
      - alert: TallyReportsRefused
        expr: sum(code:tally_refusals:increase1m) >= 10 > sum(increase(tally_receipts_issued_total{job="tally"}[1m]))
        for: 20s
        labels:
          severity: page
        annotations:
          summary: "Most reports are refused{{ range query \"topk(1, code:tally_refusals:increase1m)\" }}, usually as {{ .Labels.code }}{{ end }}."
          description: "Refused reports are not recorded. Chairs may hold cards of another election."
          first_step: "Ask a chair what her page says."
          runbook: ops/runbooks/TallyReportsRefused.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyReportsRefused.md'

      # The nodes know when reports are due, and give 0 otherwise. A node that is cut off sees no report, so it is ignored.
      - alert: TallyReportsStopped
        expr: max(tally_reports_stalled_seconds{job="tally"} and on (instance) tally_ready{job="tally"} == 1) > 900
        for: 20s
        labels:
          severity: page
        annotations:
          summary: "Many precincts are missing, and none has reported for {{ $value | humanizeDuration }}."
          description: "Chairs may not reach the nodes, even if these are healthy."
          first_step: "Scan a spare card with a phone on a mobile network."
          runbook: ops/runbooks/TallyReportsStopped.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyReportsStopped.md'

      # An address without results gives the value 0, so that the alert does not clear when a stale cache stops.
      - alert: TallyResultsStale
        expr: max(tally_canary_results_age_seconds{job="tally-canary"}) > 30 or max(tally_canary_results_up{job="tally-canary"}) == 0
        for: 20s
        labels:
          severity: page
        annotations:
          summary: "{{ if gt $value 0.0 }}Readers see results that are {{ $value | humanizeDuration }} old.{{ else }}A machine behind the readers' address gives no results.{{ end }}"
          description: "Chairs are not affected by this. Readers may get no figures, or figures that were withheld or corrected."
          first_step: "Fix first what the health page says about a node. Otherwise check the readers' cache."
          runbook: ops/runbooks/TallyResultsStale.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyResultsStale.md'

      # In a busy hour some reports always wait. This alert fires if none of them has got a receipt for 10 seconds. A
      # node that is cut off from its leader may keep waiting reports for good while the others have the receipts, so
      # such nodes are ignored.
      - alert: TallyReceiptsPending
        expr: max(tally_receipts_pending{job="tally"} and tally_clock_timestamp_seconds{job="tally"} - tally_receipts_pending_since_timestamp_seconds{job="tally"} > 10 and tally_raft_has_leader{job="tally"} == 1) > 0
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} recorded reports wait for their receipts."
          description: "Chairs wait, because too few nodes sign. Nothing is lost."
          first_step: "Open the health page, and follow its first problem."
          runbook: ops/runbooks/TallyReceiptsPending.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyReceiptsPending.md'

      - alert: TallyRootMismatch
        expr: max by (instance) ({__name__=~"tally_root_mismatch_total|tally_split_view_evidence_total", job="tally"}) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} saw two histories of the log."
          description: "Chairs get receipts as long as a majority of the nodes agrees on one history."
          first_step: "Delete nothing. Wake the administrators."
          runbook: ops/runbooks/TallyRootMismatch.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyRootMismatch.md'

      # A lasting difference is counted in every round of gossip, once a second. The window includes the counts of a
      # node just before its restart.
      - alert: TallyStateMismatch
        expr: max by (instance) (increase(tally_state_mismatch_total{job="tally"}[5m])) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} and another node have different states."
          description: "Chairs get receipts as long as a majority signs. One node may show wrong totals."
          first_step: "Run: tally cluster cosigning"
          runbook: ops/runbooks/TallyStateMismatch.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyStateMismatch.md'

      - alert: TallyStateSetAside
        expr: max by (instance) (tally_states_set_aside{job="tally"}) > 0
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} found its state database damaged and made it again."
          description: "Chairs are not affected. The disk has altered what was written to it."
          first_step: "Plan to replace that node."
          runbook: ops/runbooks/TallyStateSetAside.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyStateSetAside.md'

      - alert: TallyBuildExcluded
        expr: max by (instance) (tally_check_failed{job="tally", check="build"}) == 1
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} runs a build that the freeze excludes."
          description: "Chairs are not affected while it runs. If it stops, it may not start again."
          first_step: "Do not restart it. Run: tally cluster status"
          runbook: ops/runbooks/TallyBuildExcluded.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyBuildExcluded.md'

      - alert: TallyExportFailing
        expr: sum by (instance, format) (increase(tally_exports_failed_total{job="tally"}[10m])) > 0
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} cannot offer the results as {{ $labels.format }}."
          description: "Chairs are not affected. Readers lack that file on that node."
          first_step: "Offer readers another format."
          runbook: ops/runbooks/TallyExportFailing.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyExportFailing.md'

      # People at headquarters see this in the header of every page. The alert reaches people who are not looking.
      - alert: TallyQueueUnattended
        expr: max by (queue) (tally_queue_oldest_seconds{job="tally", queue=~"photos|review"}) > 600 or max by (queue) (tally_queue_oldest_seconds{job="tally", queue="calls"}) > 900
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "The oldest of the {{ $labels.queue }} has waited for {{ $value | humanizeDuration }}, and nobody has taken it."
          description: "Chairs are on hold, or their sheets lie unread."
          first_step: "Tell a supervisor to move people to this queue."
          runbook: ops/runbooks/TallyQueueUnattended.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyQueueUnattended.md'

      # While the log's time stands still, no item ages, and the alert for queues cannot fire.
      - alert: TallyLogTimeAhead
        expr: max(tally_check_failed{job="tally", check="log_time"}) == 1
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "Headquarters' time is ahead of the nodes' clocks, and stands still."
          description: "Chairs still get receipts. At headquarters, sessions, locks and waiting items do not age."
          first_step: "Find the wrong clock with: tally doctor"
          runbook: ops/runbooks/TallyLogTimeAhead.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyLogTimeAhead.md'

      # With `min`, a node that has missed the release or whose clock is ahead raises no alert. Nodes without a log
      # do not know the rules.
      - alert: TallyEmbargoOverdue
        expr: min(tally_embargo_overdue_seconds{job="tally"} and on (instance) tally_tree_size{job="tally"} > 0) > 600
        labels:
          severity: page
        annotations:
          summary: "The release of the figures is {{ $value | humanizeDuration }} late."
          description: "Chairs are not affected. The public has no figures until two publishers show them."
          first_step: "Ask the publishers whether they wait on purpose."
          runbook: ops/runbooks/TallyEmbargoOverdue.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyEmbargoOverdue.md'

      # Mails that are still in the mailbox are in no queue yet.
      - alert: TallyMailboxUnread
        expr: max(tally_mailbox_silent_seconds{job="tally"}) > 120
        for: 15s
        labels:
          severity: page
        annotations:
          summary: "No program has looked into the mailbox of photographs for {{ $value | humanizeDuration }}."
          description: "What chairs mail lies unread, and no queue shows it."
          first_step: "On the mailbox's machine, run: sudo journalctl -u tally-mailbox"
          runbook: ops/runbooks/TallyMailboxUnread.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyMailboxUnread.md'

      # A room of volunteers mistypes a few PINs. Five wrong ones already lock a card for a while.
      - alert: TallySignInsFailing
        expr: sum(increase(tally_desk_access_total{job="tally", event="refused"}[10m])) >= 15
        labels:
          severity: ticket
        annotations:
          summary: "Many sign-ins at headquarters were refused in the last ten minutes."
          description: "Chairs are not affected. Somebody may be guessing the PINs of cards."
          first_step: "Ask a supervisor whose cards fail."
          runbook: ops/runbooks/TallySignInsFailing.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallySignInsFailing.md'

      - alert: TallyWitnessLagging
        expr: max by (witness) (tally_witness_lag_entries{job="tally"} and on (instance, witness) tally_clock_timestamp_seconds{job="tally"} - on (instance) group_right () tally_witness_pending_since_timestamp_seconds{job="tally"} > 120) > 0
        for: 15s
        labels:
          severity: ticket
        annotations:
          summary: "The outside witness {{ $labels.witness }} has not signed for {{ $value }} published leaves."
          description: "Chairs still get receipts. These become final only when a witness signs."
          first_step: "Tell the campaign that runs it."
          runbook: ops/runbooks/TallyWitnessLagging.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyWitnessLagging.md'

      - alert: TallyWitnessConflict
        expr: max by (witness) (tally_witness_conflict{job="tally"}) == 1
        labels:
          severity: page
        annotations:
          summary: "The outside witness {{ $labels.witness }} may have signed another history of the log."
          description: "Chairs still get receipts. Either the witness is broken, or somebody was shown two histories."
          first_step: "Restart nothing and delete nothing. Wake the administrators."
          runbook: ops/runbooks/TallyWitnessConflict.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyWitnessConflict.md'

      # Faults that a node finds in its own checks while it runs. Conditions that were ordered (drained, without a vote,
      # not started) and checks with their own alert are excluded.
      - alert: TallyNodeUnwell
        expr: max by (instance, check) (tally_check_failed{job="tally", check=~"address|caught_up|clock|commits|cosigning|leader|log"}) == 1 unless on () node:tally_leader_slow:recent
        for: 30s
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} is running but not healthy: {{ $labels.check }}."
          description: "Chairs get receipts as long as a majority of the nodes is healthy."
          first_step: "Open the health page, which says why the check fails."
          runbook: ops/runbooks/TallyNodeUnwell.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyNodeUnwell.md'

      # A node that fails causes one change of leader, or at most two. This many changes have a lasting cause.
      - alert: TallyLeaderFlapping
        expr: max by (job) (increase(tally_raft_leader_changes_total{job="tally"}[10m])) > 4
        labels:
          severity: ticket
        annotations:
          summary: "The leader has changed {{ $value | printf \"%.0f\" }} times in ten minutes."
          description: "Each change costs chairs some seconds without receipts."
          first_step: "Open the health page, and look for a slow or restarting node."
          runbook: ops/runbooks/TallyLeaderSlow.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyLeaderSlow.md'

      # Refused submissions are answered. This ratio counts calls without an answer, and those that were rejected
      # unread.
      # Pages turn away from a single node that fails. Only the verdict tells that from a fault that makes chairs wait.
      - alert: TallySubmissionsFailing
        expr: job:tally_submissions_failed:ratio1m{job="tally"} > 0.1 unless on () max(tally_canary_verdict{job="tally-canary"}) < 2
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "{{ $value | humanizePercentage }} of the last minute's reports, also test reports, were not accepted."
          description: "Chairs may wait. Their pages keep every report and try again."
          first_step: "Open the health page, and follow its first problem."
          runbook: ops/runbooks/TallyNoLeader.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyNoLeader.md'

      # Notes of unknown keys may be rejected under load. Notes of valid keys never should be.
      - alert: TallyChairsTurnedAway
        expr: sum by (job) (increase(tally_admission_rejected_total{job="tally", lane="submit", reason!="draining"}[5m])) > 0
        labels:
          severity: page
        annotations:
          summary: "Reports of known chairs were turned away {{ $value | printf \"%.0f\" }} times in five minutes."
          description: "Their pages try again, so receipts come later. The limit is {{ range query \"topk(1, sum by (reason) (increase(tally_admission_rejected_total{lane='submit',reason!='draining'}[5m])))\" }}{{ .Labels.reason }}{{ end }}."
          first_step: "Look up that limit in the runbook."
          runbook: ops/runbooks/TallyChairsTurnedAway.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyChairsTurnedAway.md'

      - alert: TallyReceiptsSlow
        expr: job:tally_receipt_latency_seconds:p99_1m{job="tally"} > 5
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "One chair in a hundred waits {{ $value | printf \"%.0f\" }} s for a receipt."
          description: "Chairs still get receipts. They take too long for somebody who holds a phone."
          first_step: "Open the health page, and follow its first problem."
          runbook: ops/runbooks/TallyLeaderSlow.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyLeaderSlow.md'

      # From this limit on, flushes delay elections as well as receipts.
      - alert: TallyDiskSlow
        expr: instance:tally_log_fsync_duration_seconds:p99_5m{job="tally"} > 0.05
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for some writes."
          description: "Chairs are not affected while a majority of the nodes have fast disks."
          first_step: "Look for another program that uses that disk."
          runbook: ops/runbooks/TallyDiskSlow.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyDiskSlow.md'

      # A stall of ten seconds is seen by one scrape, so the alert stays for a minute.
      - alert: TallyDiskStalled
        expr: max by (instance) (max_over_time(tally_disk_stall_seconds{job="tally"}[1m])) >= 3
        labels:
          severity: page
        annotations:
          summary: "The disk of {{ $labels.instance }} finished no write for {{ $value | humanizeDuration }}."
          description: "The other nodes give chairs their receipts. In a cluster of three, one more failure stops that."
          first_step: "Look for a snapshot or another program that blocks that disk."
          runbook: ops/runbooks/TallyDiskSlow.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyDiskSlow.md'

      - alert: TallyDiskFilling
        expr: min by (instance) (tally_store_free_bytes{job="tally"} < 1073741824 or tally_store_free_bytes{job="tally"} < 10737418240 and predict_linear(tally_store_free_bytes{job="tally"}[30m], 14400) < 67108864)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk."
          description: "Chairs still get receipts. When the disk is full, that node takes no more reports."
          first_step: "Find large files on that machine. Delete none of the node's data."
          runbook: ops/runbooks/TallyDiskFilling.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyDiskFilling.md'

      - alert: TallyPhotographsRefused
        expr: sum by (instance) (increase(tally_images_refused_total{job="tally"}[5m])) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} no longer stores photographs of sheets."
          description: "Chairs still get receipts. The other nodes take their photographs."
          first_step: "Check the free room on that machine's disk."
          runbook: ops/runbooks/TallyDiskFilling.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyDiskFilling.md'

      # Normally there is a backup every quarter of an hour. Without the job, no backups are expected.
      - alert: TallyBackupStale
        expr: time() - max(tally_backup_last_success_timestamp_seconds{job="tally-backup"}) > 3600 or max(tally_backup_failed_since_success{job="tally-backup"}) >= 4 or max(up{job="tally-backup"}) == 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "Backups have stopped, or keep failing."
          description: "Chairs are not affected. Every node still has the whole log."
          first_step: "On each watcher, run: sudo journalctl -u tally-backup"
          runbook: ops/runbooks/TallyBackupStale.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyBackupStale.md'

      - alert: TallyCertificateExpiring
        expr: min by (instance, use) ((tally_certificate_expiry_timestamp_seconds{job="tally"} > 0) - on (instance) group_left () tally_clock_timestamp_seconds{job="tally"}) < 1209600
        labels:
          severity: ticket
        annotations:
          summary: "The {{ $labels.use }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "Chairs are not affected until then. Afterwards that node is as good as down."
          first_step: "Renew the certificate."
          runbook: ops/runbooks/TallyCertificateExpiring.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyCertificateExpiring.md'

      # This also covers proxies and web servers, whose certificates no node knows.
      - alert: TallyAddressCertificateExpiring
        expr: min by (address, machine) (tally_canary_certificate_expiry_timestamp_seconds{job="tally-canary"}) - time() < 1209600
        labels:
          severity: ticket
        annotations:
          summary: "The certificate of {{ $labels.address }} on {{ $labels.machine }} expires in {{ $value | humanizeDuration }}."
          description: "From then on chairs' phones refuse to open the page there."
          first_step: "On that machine, run: sudo certbot renew"
          runbook: ops/runbooks/TallyCertificateExpiring.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyCertificateExpiring.md'

      - alert: TallyCertificateUnusable
        expr: max by (instance, use) (tally_certificate_reload_failed{job="tally"}) == 1
        for: 30s
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} cannot use the new files of its {{ $labels.use }} certificate."
          description: "Chairs are not affected. The node goes on with the older certificate."
          first_step: "Do not restart it. Install valid files first."
          runbook: ops/runbooks/TallyCertificateExpiring.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyCertificateExpiring.md'

      # One alert for all counties, because Alertmanager sends each alert separately. Cards go out two weeks before the
      # night, so it waits for the last five days.
      - alert: TallyCardsUnopened
        expr: count(county:tally_chairs_unopened:behind) and on () max(tally_election_opens_timestamp_seconds{job="tally"} - tally_clock_timestamp_seconds{job="tally"}) > 0 < 5 * 86400
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: 'Few chairs have opened their cards in {{ range $at, $county := query "sort_desc(topk(5, county:tally_chairs_unopened:behind))" }}{{ if $at }}, {{ end }}{{ $county.Labels.name }} ({{ $county.Value }} unopened){{ end }}.'
          description: "Counties with fewer than half of their cards opened: {{ $value }}. The caucuses begin within five days."
          first_step: "Have a supervisor call those chairs."
          runbook: ops/runbooks/TallyCardsUnopened.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyCardsUnopened.md'

      # The dead man's switch. Its receiver is outside the monitoring, and notices when the monitoring fails.
      - alert: Watchdog
        expr: vector(1)
        labels:
          severity: none
        annotations:
          summary: "Alerts are being delivered."
          description: "This alert always fires. Its receiver must raise an alarm when it stops arriving."
          first_step: "Nothing, as long as it arrives."
          runbook: ops/runbooks/TallyWatcherMissing.md
          runbook_url: '{{ range query "site:tally_runbooks:best" }}{{ .Labels.site }}{{ else }}{{ $externalURL }}/user{{ end }}/runbooks/TallyWatcherMissing.md'

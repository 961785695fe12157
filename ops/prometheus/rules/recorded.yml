# Queries that dashboards and alerts use more than once. They are computed once here.
groups:
  - name: tally-recorded
    rules:
      - record: job:tally_submissions:rate1m
        expr: sum by (job) (rate(tally_submissions_total{job="tally"}[1m]))

      # There is no value while no submissions arrive.
      - record: job:tally_submissions_failed:ratio1m
        expr: sum by (job) (rate(tally_submissions_total{job="tally", outcome=~"unavailable|rejected"}[1m])) / (job:tally_submissions:rate1m > 0)

      - record: code:tally_refusals:increase1m
        expr: sum by (code) (increase(tally_refusals_total{job="tally"}[1m]))

      - record: job:tally_receipt_latency_seconds:p99_1m
        expr: histogram_quantile(0.99, sum by (job, le) (rate(tally_receipt_latency_seconds_bucket{job="tally"}[1m])))

      - record: instance:tally_log_fsync_duration_seconds:p99_5m
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(tally_log_fsync_duration_seconds_bucket{job="tally"}[5m])))

      # Every node counts the same units. A node that is behind counts fewer.
      - record: job:tally_units_reported:ratio
        expr: max by (job) (sum by (job, instance) (tally_units{job="tally", standing!="silent"}) / sum by (job, instance) (tally_units{job="tally"}))

      # The unopened cards of each county in which fewer than half are opened.
      - record: county:tally_chairs_unopened:behind
        expr: max by (county, name) (tally_chairs{job="tally"}) - max by (county, name) (tally_chairs_opened{job="tally"}) > max by (county, name) (tally_chairs_opened{job="tally"})

      # The node that serves the runbooks for the alerts' links. One that is ready is preferred.
      - record: site:tally_runbooks:best
        expr: topk(1, max by (site) (tally_ready{job="tally", site!=""} + 2 or up{job="tally", site!=""}))

      # Whether a machine's monitoring works. A Prometheus that has no list of watchers knows only its canaries.
      - record: instance:tally_watcher:up
        expr: min by (instance) (up{job="tally-watcher"} or up{job="tally-canary"} unless on () up{job="tally-watcher"})

      # A slow leader makes sound nodes fail their checks. Only the verdict tells that from their own faults.
      - record: node:tally_leader_slow:recent
        expr: max by (node) (max_over_time(tally_canary_problem{job="tally-canary", runbook="TallyLeaderSlow", node!=""}[15s]))

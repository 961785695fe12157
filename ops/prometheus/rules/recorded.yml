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

# This case lasts more than an hour, so the rules are evaluated less often than in alerts.yml.
rule_files:
  - ../rules/recorded.yml
  - ../rules/alerts.yml
evaluation_interval: 1m
group_eval_order: [tally-recorded, tally]

tests:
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
              runbook: ops/runbooks/TallyCardsUnopened.md
              runbook_url: "/user/runbooks/TallyCardsUnopened.md"
      - eval_time: 77m
        alertname: TallyCardsUnopened
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations:
              summary: "Few chairs have opened their cards in Linn (86 unopened), Scott (32 unopened), Story (23 unopened), Lee (18 unopened), Adair (3 unopened)."
              description: "Counties with fewer than half of their cards opened: 5. The caucuses begin within five days."
              runbook: ops/runbooks/TallyCardsUnopened.md
              runbook_url: "/user/runbooks/TallyCardsUnopened.md"
      - eval_time: 86m
        alertname: TallyCardsUnopened
        exp_alerts: []

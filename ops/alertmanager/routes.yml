# The receivers of the alerts. This is the first part of Alertmanager's configuration. Write the second part yourself:
# it defines the receivers `pager`, `desk` and `dead-mans-switch`. docs/monitoring.md has an example and joins both
# parts.
route:
  receiver: desk
  # Each alert is sent separately and immediately. There are few of them, and a second failed node must not wait for the
  # first.
  group_by: ['...']
  group_wait: 0s
  # A message that was refused is sent again after this time. ntfy.sh bans addresses that try too often.
  group_interval: 1m
  repeat_interval: 1h
  routes:
    # This alert is sent once a minute as long as alerts work. Its receiver raises the alarm when the messages stop, so
    # it must be outside this machine. After each `group_interval`, Alertmanager checks whether `repeat_interval` has
    # passed since the last message. If both were a full minute, it would send a message only every second minute.
    - matchers: ['alertname = "Watchdog"']
      receiver: dead-mans-switch
      group_interval: 10s
      repeat_interval: 55s
    # Calling a county's chairs takes days.
    - matchers: ['alertname = "TallyCardsUnopened"']
      receiver: desk
      repeat_interval: 12h
    # ntfy.sh allows 250 messages a day, and one alert every five minutes would make 288.
    - matchers: ['severity = "page"']
      receiver: pager
      repeat_interval: 15m

inhibit_rules:
  # These alerts follow from a missing leader, so one call is enough.
  - source_matchers: ['alertname = "TallyNoLeader"']
    target_matchers: ['alertname =~ "TallyCanaryFailing|TallyNoNodeReady|TallyNodeUnwell|TallyQuorumAtRisk|TallyReceiptsPending|TallyReceiptsSlow|TallyResultsStale|TallySubmissionsFailing|TallyWitnessLagging"']
  # This alert is for failures that no other alert names.
  - source_matchers: ['alertname =~ "TallyCanaryFailing|TallyLogLost|TallyNoLeader|TallyNoNodeReady|TallyReceiptsPending|TallyReportsRefused|TallyScriptsChanged|TallySubmissionsFailing|TallyTotalsDiffer"']
    target_matchers: ['alertname = "TallyHealthFailed"']
  # A node that is cut off fails other checks as well.
  - source_matchers: ['alertname = "TallyLinkBroken"']
    target_matchers: ['alertname = "TallyNodeUnwell"', 'check =~ "caught_up|commits|leader"']
    equal: [instance]
  # A node that is down does not need alerts about its health as well.
  - source_matchers: ['alertname = "TallyNodeDown"']
    target_matchers: ['alertname =~ "TallyNodeUnwell|TallyDiskSlow|TallyDiskFilling"']
    equal: [instance]

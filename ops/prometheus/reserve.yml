# Prometheus for a machine that is no watcher. It sends one alert: that both watchers have failed. In a cluster of three
# it is then the last machine.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - rules/*.yml

alerting:
  alert_relabel_configs:
    - { source_labels: [alertname], regex: TallyNoWatcher, action: keep }
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]

scrape_configs:
  # For the alert's link to a node that runs.
  - job_name: tally
    file_sd_configs:
      - files: [/etc/prometheus/tally/nodes.yml]
    metric_relabel_configs: [{ source_labels: [__name__], action: drop }]

  # Whether each watcher's Prometheus answers, and what it knows about its canary and its Alertmanager.
  - job_name: tally-watcher
    metrics_path: /federate
    params: { "match[]": ['up{job=~"tally-(canary|alertmanager)"}'] }
    honor_timestamps: false
    file_sd_configs:
      - files: [/etc/prometheus/tally/watchers.yml]
        refresh_interval: 10s
    relabel_configs:
      - source_labels: [instance, __address__]
        regex: ";(.+):[0-9]+"
        target_label: instance

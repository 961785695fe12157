# Prometheus for a Tally cluster. Use this file unchanged, as described in docs/monitoring.md. The addresses are in
# files in /etc/prometheus/tally. Prometheus reads them again when they change:
#
#   nodes.yml             the nodes' metrics: `- targets: [n1.example:7102, n2.example:7102]`. With a node's
#                         `labels: { site: "https://n1.example" }`, alerts link to the runbooks that it serves.
#   protected-nodes.yml   the same for nodes that require TLS and a token; needs `token` and `ca.crt` in the same folder
#   canaries.yml          the addresses of `tally canary --metrics`
#   backups.yml           the addresses of `tally backup keep --metrics`
#   watchers.yml          where the two machines that send alerts serve Prometheus' `/federate`
global:
  scrape_interval: 5s
  # The alert for a lost majority must be sent within 20 seconds, and it can just miss two evaluations.
  evaluation_interval: 2s

rule_files:
  - rules/*.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]

scrape_configs:
  - job_name: tally
    file_sd_configs:
      - files: [/etc/prometheus/tally/nodes.yml]
        refresh_interval: 10s
    relabel_configs: &by_host
      # Alerts identify a node by its host, unless the file gives it a label `instance`.
      - source_labels: [instance, __address__]
        regex: ";(.+):[0-9]+"
        target_label: instance
      # Alerts and dashboards use this job name, whichever file the node is in.
      - target_label: job
        replacement: tally

  - job_name: tally-protected
    scheme: https
    authorization:
      credentials_file: /etc/prometheus/tally/token
    tls_config:
      ca_file: /etc/prometheus/tally/ca.crt
    file_sd_configs:
      - files: [/etc/prometheus/tally/protected-nodes.yml]
        refresh_interval: 10s
    relabel_configs: *by_host

  - job_name: tally-canary
    file_sd_configs:
      - files: [/etc/prometheus/tally/canaries.yml]
        refresh_interval: 10s

  - job_name: tally-backup
    file_sd_configs:
      - files: [/etc/prometheus/tally/backups.yml]
        refresh_interval: 10s

  - job_name: tally-alertmanager
    static_configs:
      - targets: ["127.0.0.1:9093"]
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

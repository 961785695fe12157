# A watcher's Prometheus, through the tunnel of docs/health.md. The dashboards let people choose another data source.
apiVersion: 1
datasources:
  - name: Prometheus
    type: prometheus
    access: proxy
    url: http://127.0.0.1:9090

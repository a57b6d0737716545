apiVersion: 1
providers:
  - name: lograft
    type: file
    options:
      # Where docker/docker-compose.yml mounts config/grafana/dashboards.
      path: /etc/grafana/dashboards

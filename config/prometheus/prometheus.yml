# Prometheus for the brokers of docker/docker-compose.yml. For another cluster, list its HTTP listeners as the targets.
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files:
  - lograft-rules.yml

scrape_configs:
  - job_name: lograft
    metrics_path: /metrics
    # The dashboard shows throughput by topic.
    params:
      detail: [topic]
    static_configs:
      - targets: ["broker-1:7402", "broker-2:7402", "broker-3:7402"]

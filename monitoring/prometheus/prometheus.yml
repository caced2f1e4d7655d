# Prometheus beside Millrace on one machine: prometheus --config.file=monitoring/prometheus/prometheus.yml
global:
  scrape_interval: 10s

rule_files:
  - rules.yml

scrape_configs:
  - job_name: millrace
    static_configs:
      - targets: ["localhost:8080"]
    # Where Millrace asks for a login (docs/operations/security.md), it takes a token with the role 'monitor':
    # scheme: https
    # tls_config: { ca_file: /etc/prometheus/ca.pem }
    # authorization: { credentials_file: /etc/prometheus/millrace.token }

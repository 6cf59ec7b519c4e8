# Add this to `scrape_configs` in prometheus.yml. Each member exports its own metrics.
- job_name: tamada
  metrics_path: /metrics
  scrape_interval: 10s
  static_configs:
    - targets: ['10.0.0.1:8008', '10.0.0.2:8008', '10.0.0.3:8008']
  # The file is a copy of the members' /etc/tamada/ca.crt. Without `restapi.certfile`, delete these two lines.
  scheme: https
  tls_config: {ca_file: /etc/prometheus/tamada-ca.crt}

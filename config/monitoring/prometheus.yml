global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: nodes
    authorization:
      credentials_file: /login/admin.key # any API key of the nodes
    static_configs:
      - targets: ["edge:9181", "edge-2:9181", "edge-3:9181", "hub:9181", "hub-b:9181"]
  - job_name: connect
    static_configs:
      - targets: ["connect:9404"]

# Scrapes the nodes of k8s/. Prometheus needs permission to list their pods, access under k8s/60-network-policies.yaml,
# and a read key in the Secret starling-metrics of its own namespace (docs/operate/monitoring.md). The key's path is
# where the Prometheus operator mounts `secrets: [starling-metrics]`.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: starling
    # Prometheus rereads the key file for each scrape.
    authorization: {type: Bearer, credentials_file: /etc/prometheus/secrets/starling-metrics/read-key}
    kubernetes_sd_configs:
      - role: pod
        namespaces: {names: [starling]}
        selectors:
          - {role: pod, label: app.kubernetes.io/name=starling}
    relabel_configs:
      # A pod has a target for each of its ports.
      - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: http, action: keep}
      # Label by pod name, which survives a change of address.
      - {source_labels: [__meta_kubernetes_pod_name], target_label: instance}
      - {source_labels: [__meta_kubernetes_namespace], target_label: namespace}

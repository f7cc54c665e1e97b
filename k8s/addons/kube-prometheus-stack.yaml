# Values of kube-prometheus-stack. Prometheus selects every monitor and rule in the cluster, and Grafana's sidecar loads dashboards from
# ConfigMaps.
prometheus:
  prometheusSpec:
    serviceMonitorSelectorNilUsesHelmValues: false
    podMonitorSelectorNilUsesHelmValues: false
    ruleSelectorNilUsesHelmValues: false
    enableFeatures: [exemplar-storage]
grafana:
  # This data source replaces the stack's own, which cannot link to a URL. Its exemplars link to the console, at the address that `make up` prints.
  additionalDataSources:
    - name: Prometheus
      uid: prometheus
      isDefault: true
      type: prometheus
      access: proxy
      url: http://kube-prometheus-stack-prometheus.monitoring:9090
      jsonData:
        timeInterval: 30s # The same as the stack's own data source. The dashboards use the intervals of their monitors.
        exemplarTraceIdDestinations:
          - { name: trace_id, urlDisplayLabel: Open in the console, url: "http://127.0.0.1:8080/console#trace=$${__value.raw}" }
  sidecar:
    datasources:
      defaultDatasourceEnabled: false
    dashboards:
      enabled: true
      label: grafana_dashboard
      searchNamespace: ALL
alertmanager:
  enabled: false
nodeExporter:
  enabled: false

alerts:
  # -- Whether there is a PrometheusRule, provided that `global.monitoring.enabled` is set.
  enabled: true
  # -- Where docs/reference/alerts.md can be read, such as `https://git.example.org/shop/blob/main/docs/reference/alerts.md`: the `runbook_url` of each alert leads to its section.
  runbooks: docs/reference/alerts.md
  # -- Minimum number of failed requests or other events before an alert fires, so that a few failures at night wake nobody.
  minimumFailures: 10
  # -- With a `ledger.schedule`: hours without a successful check after which an alert fires. Choose more than two intervals of the schedule.
  ledgerCheckedWithinHours: 50
  # Service level objectives over 30 days. Alerts fire when failures use up an objective's error budget too fast.
  objectives:{{objectives}}

dashboards:
  # -- Whether there is a ConfigMap with each Grafana dashboard, provided that `global.monitoring.enabled` is set.
  enabled: true
  # -- Whether the dashboards open with this namespace, and outside the namespace `tradewind` have it in their files, ids and titles. Without that, two releases overwrite each other's.
  perNamespace: true
  # -- Labels by which Grafana's sidecar finds the ConfigMaps; the sidecar must also watch this namespace.
  labels: { grafana_dashboard: "1" }
  # -- Annotations of the ConfigMaps, such as the one that tells the sidecar their folder.
  annotations: {}


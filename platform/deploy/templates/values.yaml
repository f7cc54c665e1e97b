# Your values. `tradewind deploy` applies them on top of chart/values.yaml, which lists all values, and never changes this file.
#
# {{service}}: { replicas: 2, settings: { LOG_LEVEL: debug } }
# kafka: { partitions: 12 }                                  # later only by `tradewind recover --partitions`
# global: { image: { registry: registry.example.org/ } }     # where images go for a cluster that is not kind
# listeners:
#   insights: { topics: [{{topic}}], image: example/insights:1, port: 8080, route: { path: /insights } }

# Adds insights to the shop's chart: see README.md.
listeners:
  insights:
    topics: [tradewind.orders]
    image: tradewind/insights:dev
    port: 8080
    storage: { size: 1Gi }
    route: { path: /insights, roles: [operator] }

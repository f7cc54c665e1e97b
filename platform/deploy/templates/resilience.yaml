resilience:
  # -- Whether an operator manages services: it scales them and replaces pods that do not answer (docs/operate/operator.md).
  enabled: false
  # -- Whether each service with signals gets `damping: {}`, unless it has its own: the operator then learns from changes of size that did no good.
  damping: false
  # -- The managed services, by name. Each has the `spec` of a ResilientService without `deployment`; a service with signals needs the value `replicas: null`.
  services: {}


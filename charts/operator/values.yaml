# -- Name of all its resources.
name: tradewind-operator

image:
  # -- Image with the operator in it.
  repository: tradewind/platform
  # -- Default: `global.image.tag`.
  tag: ""
  # -- `sha256:…`; goes before the tag.
  digest: ""

# -- Replaces the image's command.
command: []
# -- Replaces the arguments that start the operator.
args: []

# -- Pods. One leads; if it ends, another goes on within 3 s.
replicas: 2
# -- How long a new pod has to be ready before the next old one goes.
minReadySeconds: 0

# -- Interval between two reconciles of a ResilientService, each of which reads its signals.
signalsEveryMs: 100

# -- What is logged: `debug`, `info`, `warn` or `error`.
logLevel: info

# How it gets into Kafka, to read how far consumer groups lag. The user needs `Describe` on topics and groups; with `Read` on topics, it tells records from transaction markers exactly.
kafka:
  # -- `host:port`, several separated by commas. Default: `global.kafka.brokers`, else the brokers of Strimzi's cluster `global.kafka.cluster`.
  brokers: ""
  # -- `scram-sha-512`, `scram-sha-256` or `plain`. Left as it is, it follows `global.kafka.authentication`.
  mechanism: scram-sha-512
  # -- User; empty: none.
  username: ""
  # -- Secret with `password`; default: that of Strimzi, by the user's name.
  passwordSecret: ""
  # -- Secret with a client certificate; empty: none. Where `global.kafka.authentication` is `tls`, the default is the user's Secret, and no password is used.
  certificateSecret: ""
  # -- That Secret has the certificate as `NAME.crt` and its key as `NAME.key`: `user` for one of Strimzi. Default: `global.kafka.certificateName`, else `tls`.
  certificateName: ""
  # -- Secret with `ca.crt`. Default: `global.kafka.caSecret`, else that of Strimzi's cluster where the brokers are its own.
  caSecret: ""
  # -- Whether to use TLS without such a Secret, and trust the authorities that Node.js knows.
  tls: false

# How it gets into RabbitMQ, to read how much waits in queues. The user needs the tag `management`, and any right on the queues but none to change them.
rabbitmq:
  # -- Secret with `RABBITMQ_URL`: `amqps://user:password@host:port/vhost`; empty: none.
  secret: ""
  # -- The management API. Default: on the same host, at port 15671 with TLS and 15672 without.
  managementUrl: ""
  # -- Secret with `ca.crt`. Default: `global.rabbitmq.caSecret`.
  caSecret: ""
  # -- Ports of both, which its NetworkPolicy opens.
  ports: [5671, 15671]

prometheus:
  # -- Where signals of Prometheus are asked. Default: `prometheus-operated` in `global.monitoring.namespace`, where `global.monitoring.enabled` is set.
  url: ""

resources:
  # -- What the scheduler sets aside.
  requests: { cpu: 25m, memory: 160Mi }
  # -- No limit of CPU: it must answer at once when there is much to do.
  limits: { memory: 320Mi }

monitor:
  # -- Whether there is a ServiceMonitor, where `global.monitoring.enabled` is too.
  enabled: true
  # -- How often it is scraped.
  interval: 15s

network:
  # -- Further rules of its NetworkPolicy, as Kubernetes has them.
  ingress: []
  # -- Further rules of its NetworkPolicy, as Kubernetes has them.
  egress: []

# -- Environment variables, as a container has them in Kubernetes. They go before those that the chart makes.
env: []
# -- ConfigMaps and Secrets whose keys all become environment variables, as a container has them in Kubernetes.
envFrom: []
# -- Further volumes of its pods, as Kubernetes has them.
volumes: []
# -- Where its container mounts them, as Kubernetes has it.
volumeMounts: []

serviceAccount:
  # -- Whether a ServiceAccount is made. Otherwise the one that is named must be there; it gets the Role in both cases.
  create: true
  # -- Default: `name`.
  name: ""
  # -- Its annotations, such as the role of a cloud provider.
  annotations: {}

# -- Labels of the nodes that its pods may run on; default: `global.nodeSelector`.
nodeSelector: {}
# -- Taints that its pods tolerate; default: `global.tolerations`.
tolerations: []
# -- Rules of affinity, as Kubernetes has them; default: `global.affinity`.
affinity: {}
# -- Name of a PriorityClass; default: `global.priorityClassName`.
priorityClassName: ""
# -- Topology spread constraints in addition to that of nodes, such as one of zones; default: `global.topologySpreadConstraints`. One without a
# `labelSelector` counts the operator's pods.
topologySpreadConstraints: []
# -- What happens when pods cannot keep to different nodes: `DoNotSchedule` or `ScheduleAnyway`.
spread: ScheduleAnyway
# -- Pods on a node that is gone are replaced after this time, unless `tolerations` name that taint.
evictAfterSeconds: 30

# -- More labels of its pods.
podLabels: {}
# -- More annotations of its pods.
podAnnotations: {}
# -- Annotations of its Deployment.
deploymentAnnotations: {}

# -- Only for `skaffold dev`: files can be changed in its running containers, and the operator then restarts in them.
development: false

# What the platform's own chart has for all its charts.
global:
  image:
    # -- Prefix of the image, such as `registry.example.org/`.
    registry: ""
    # -- Tag of the image.
    tag: dev
    # -- Pull policy.
    pullPolicy: IfNotPresent
    # -- Names of Secrets.
    pullSecrets: []
  monitoring:
    # -- Whether there is a ServiceMonitor; needs the Prometheus operator's CRDs.
    enabled: false
    # -- Namespace whose Prometheus may scrape.
    namespace: monitoring
    # -- Labels that the Prometheus selects by.
    labels: {}
  networkPolicy:
    # -- Whether there is a NetworkPolicy.
    enabled: true
    # -- Further rules of every NetworkPolicy, as Kubernetes has them.
    ingress: []
    # -- Further rules of every NetworkPolicy, as Kubernetes has them.
    egress: []
    # -- Ports of the Kubernetes API, for the pods that need it: those of its Service, and of the addresses in
    # `kubectl get endpointslice kubernetes --namespace default`, such as 8443 on minikube or 16443 on MicroK8s.
    apiServerPorts: [443, 6443]
  dns:
    # -- NetworkPolicy peers that answer DNS queries; empty: port 53 of any address.
    peers: []
  # -- Labels of the nodes that pods may run on. This and the next four are defaults for the values of the same names.
  nodeSelector: {}
  # -- Taints that pods tolerate.
  tolerations: []
  # -- Rules of affinity, as Kubernetes has them.
  affinity: {}
  # -- Name of a PriorityClass.
  priorityClassName: ""
  # -- Topology spread constraints in addition to that of nodes.
  topologySpreadConstraints: []
  # -- Environment variables, as `env`, but behind those that the chart makes.
  env: []
  # -- ConfigMaps and Secrets for the environment, before those of `envFrom`.
  envFrom: []
  # -- Volumes, before those of `volumes`.
  volumes: []
  # -- Where they are mounted.
  volumeMounts: []

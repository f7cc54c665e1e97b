# -- Name of all of the operator's resources.
name: tradewind-operator

image:
  # -- Image that contains the operator.
  repository: tradewind/platform
  # -- Tag of the image; default: `global.image.tag`.
  tag: ""
  # -- Digest of the image, `sha256:…`; takes precedence over the tag.
  digest: ""

# -- Replaces the image's command.
command: []
# -- Replaces the arguments that start the operator.
args: []

# -- Number of pods. One is the leader; if it ends, another takes over at once.
replicas: 2
# -- How long the leader's Lease lasts at least. A leader that dies is replaced a second after this time. Choose 15 where nodes get full.
leaseSeconds: 2
# -- How long a new pod has to be ready before the next old one is stopped.
minReadySeconds: 0

# -- Interval between two reconciles of a ResilientService, each of which reads its signals.
signalsEveryMs: 100

# -- Names of the Deployments whose ResilientService has a `canary`. It takes [further rights](../../docs/operate/canary.md#rights). The platform's chart grants them for its own services.
canaries: []

# -- Log level: `debug`, `info`, `warn` or `error`.
logLevel: info

# How the operator connects to Kafka, to read the lag of consumer groups. The user needs `Describe` on topics and groups; with `Read` on topics, the operator tells records from transaction markers exactly.
kafka:
  # -- `host:port`, several separated by commas. Default: `global.kafka.brokers`, else the brokers of Strimzi's cluster `global.kafka.cluster`.
  brokers: ""
  # -- SASL mechanism: `scram-sha-512`, `scram-sha-256` or `plain`. If unchanged, it follows `global.kafka.authentication`.
  mechanism: scram-sha-512
  # -- Name of the Kafka user; empty: none.
  username: ""
  # -- Secret with `password`; default: the Secret that Strimzi names after the user.
  passwordSecret: ""
  # -- Secret with a client certificate; empty: none. Where `global.kafka.authentication` is `tls`, the default is the user's Secret, and no password is used.
  certificateSecret: ""
  # -- That Secret has the certificate as `NAME.crt` and its key as `NAME.key`: `user` for one of Strimzi. Default: `global.kafka.certificateName`, else `tls`.
  certificateName: ""
  # -- Secret with `ca.crt`. Default: `global.kafka.caSecret`, else the CA of Strimzi's cluster if the brokers belong to it.
  caSecret: ""
  # -- Whether to use TLS without a CA Secret, trusting the certificate authorities that Node.js knows.
  tls: false

# How the operator connects to RabbitMQ, to read the length of queues. The user needs the tag `management` and any permission on the queues; it need not be able to change them.
rabbitmq:
  # -- Secret with `RABBITMQ_URL`: `amqps://user:password@host:port/vhost`; empty: none.
  secret: ""
  # -- URL of the management API. Default: the same host, at port 15671 with TLS and 15672 without.
  managementUrl: ""
  # -- Secret with `ca.crt`. Default: `global.rabbitmq.caSecret`.
  caSecret: ""
  # -- Ports of AMQP and of the management API, which the operator's NetworkPolicy opens.
  ports: [5671, 15671]

prometheus:
  # -- URL of the Prometheus that is queried for signals. Default: `prometheus-operated` in `global.monitoring.namespace`, if `global.monitoring.enabled` is set.
  url: ""

resources:
  # -- Resource requests of each pod.
  requests: { cpu: 25m, memory: 160Mi }
  # -- Resource limits. There is no CPU limit, because the operator must react at once under load.
  limits: { memory: 320Mi }

monitor:
  # -- Whether there is a ServiceMonitor, provided that `global.monitoring.enabled` is set.
  enabled: true
  # -- Scrape interval.
  interval: 15s

network:
  # -- Further rules of the NetworkPolicy, in Kubernetes' format.
  ingress: []
  # -- Further rules of the NetworkPolicy, in Kubernetes' format.
  egress: []

# -- Environment variables, in Kubernetes' format. They take precedence over those that the chart sets.
env: []
# -- ConfigMaps and Secrets whose keys all become environment variables, in Kubernetes' format.
envFrom: []
# -- Further volumes of the pods, in Kubernetes' format.
volumes: []
# -- Volume mounts of the container, in Kubernetes' format.
volumeMounts: []

serviceAccount:
  # -- Whether the chart creates a ServiceAccount. Otherwise the named one must exist; it gets the Role in both cases.
  create: true
  # -- Name of the ServiceAccount; default: `name`.
  name: ""
  # -- Annotations of the ServiceAccount, such as the role of a cloud provider.
  annotations: {}

# -- Labels of the nodes that the pods may run on; default: `global.nodeSelector`.
nodeSelector: {}
# -- Taints that the pods tolerate; default: `global.tolerations`.
tolerations: []
# -- Affinity rules, in Kubernetes' format; default: `global.affinity`.
affinity: {}
# -- Name of a PriorityClass; default: `global.priorityClassName`.
priorityClassName: ""
# -- If this is not 0 and no PriorityClass is named, the chart creates one with this value, so that the operator is placed first and evicted last. Whoever installs the chart then needs the right to create PriorityClasses.
priority: 0
# -- Topology spread constraints in addition to the one for nodes, such as one for zones; default: `global.topologySpreadConstraints`. One without a
# `labelSelector` counts the operator's pods.
topologySpreadConstraints: []
# -- What happens when pods cannot be spread over nodes: `DoNotSchedule` or `ScheduleAnyway`.
spread: ScheduleAnyway
# -- Pods on a node that is gone are replaced after this time, unless `tolerations` name that taint.
evictAfterSeconds: 30

# -- More labels of the pods.
podLabels: {}
# -- More annotations of the pods.
podAnnotations: {}
# -- Annotations of the Deployment.
deploymentAnnotations: {}

# -- Only for `skaffold dev`: files can be replaced in the running containers, and the operator's process then restarts.
development: false

# Values that the platform's own chart shares with all its subcharts.
global:
  image:
    # -- Prefix of the image, such as `registry.example.org/`.
    registry: ""
    # -- Tag of the image.
    tag: dev
    # -- Pull policy.
    pullPolicy: IfNotPresent
    # -- Names of the image pull Secrets.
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
    # -- Further rules of every NetworkPolicy, in Kubernetes' format.
    ingress: []
    # -- Further rules of every NetworkPolicy, in Kubernetes' format.
    egress: []
    # -- Ports of the Kubernetes API, for the pods that need it: those of its Service, and of the addresses in
    # `kubectl get endpointslice kubernetes --namespace default`, such as 8443 on minikube or 16443 on MicroK8s.
    apiServerPorts: [443, 6443]
  dns:
    # -- NetworkPolicy peers that answer DNS queries; empty: port 53 of any address.
    peers: []
  # -- Labels of the nodes that pods may run on. This value and the next four are defaults for the values of the same names.
  nodeSelector: {}
  # -- Taints that pods tolerate.
  tolerations: []
  # -- Affinity rules, in Kubernetes' format.
  affinity: {}
  # -- Name of a PriorityClass.
  priorityClassName: ""
  # -- Topology spread constraints in addition to the one for nodes.
  topologySpreadConstraints: []
  # -- Labels of all resources and pods, such as a team or a cost centre. A change restarts the pods, also those of the servers.
  commonLabels: {}
  # -- Whether the cluster assigns each pod's user and group, as OpenShift does. The charts then name none.
  assignedUser: false
  # -- Environment variables, like `env`, but those that the chart sets take precedence.
  env: []
  # -- ConfigMaps and Secrets for the environment, listed before those of `envFrom`.
  envFrom: []
  # -- Volumes, listed before those of `volumes`.
  volumes: []
  # -- Mounts of these volumes.
  volumeMounts: []

# -- Name of all its resources and of its users on the servers; default: the chart's name, or its alias in a parent.
name: ""

# -- `Deployment`, or `CronJob` for what is run now and then by hand: it has no ports.
workload: Deployment

# -- When a `CronJob` also runs by itself, such as `0 * * * *` for each hour; empty: never.
schedule: ""

image:
  # -- Default: `tradewind/NAME`.
  repository: ""
  # -- Default: `global.image.tag`.
  tag: ""
  # -- `sha256:…`; goes before the tag.
  digest: ""

# -- Replaces the image's command.
command: []
# -- Replaces the image's arguments.
args: []

# -- Pods. With two and more there is a PodDisruptionBudget, and they keep to different nodes. `null` leaves the number to an autoscaler of yours.
replicas: 1

# -- Whether one pod serves and the others stand by. Needs Tradewind's operator, which says which one (docs/operator.md).
activePassive: false

autoscaling:
  # -- Whether a HorizontalPodAutoscaler sets the number of pods, in the place of `replicas`. An upgrade that switches it on leaves one pod
  # until the autoscaler has looked, some 15 s.
  enabled: false
  # -- The least number of pods.
  minReplicas: 2
  # -- The greatest number of pods.
  maxReplicas: 4
  # -- Average use of `resources.requests.cpu` that it aims at, in percent; 0: CPU does not count.
  targetCPUUtilizationPercentage: 75
  # -- Average use of `resources.requests.memory` that it aims at, in percent; 0: memory does not count.
  targetMemoryUtilizationPercentage: 0
  # -- Further metrics, in Kubernetes' format.
  metrics: []
  # -- How fast it scales, as Kubernetes has it.
  behavior: {}

resources:
  # -- What the scheduler sets aside. A lean idle pod takes some 90 MB. On a full node, pods get the processors in proportion to their `cpu`.
  requests: { cpu: 75m, memory: 112Mi }
  # -- No limit of CPU: a pod that is held back answers late, one that is not only takes what is left over. A limit below the request lowers the request.
  limits: { memory: 256Mi }

# -- Its databases on PostgreSQL, by the environment variable that gets the connection string.
databases: {}

# -- Whether it reads or writes the log.
kafka: false

# -- Whether it takes or sends tasks.
rabbitmq: false

# -- Whose users it is on the servers, where that is not its own; their Secrets are `USER-credentials`, and Strimzi's `USER`.
users: { postgres: "", kafka: "", rabbitmq: "" }

# -- Services that it asks over HTTP; each gets a variable, as `INVENTORY_URL` for `inventory`.
asks: []

# -- Whether it spreads its requests over the pods of those services itself, and keeps away from pods that do not answer. Needs a service that knows addresses
# such as `dns+http://inventory-headless…`. Otherwise Kubernetes, or your mesh, spreads its connections.
balances: false

# -- Other services whose HTTP port it may reach. Their addresses are in `settings`.
reaches: []

# -- Whether the collector of the platform's own chart, if there is one, sends it traces. They come to a port of their own, 4318.
showsTraces: false

# -- For the gateway: whether it also serves the routes of listeners, and of services in other releases (docs/deploy.md).
findsRoutes: false

# -- Who may reach its HTTP port: values of `app.kubernetes.io/name` in the same namespace.
callers: []

service:
  # -- `ClusterIP`, `NodePort` or `LoadBalancer`. The latter two make another Service, `NAME-external`, with the HTTP port alone.
  type: ClusterIP
  # -- Port of `NAME-external`, which leads to the HTTP port.
  port: 80
  # -- Its port on each node; 0: one that Kubernetes chooses.
  nodePort: 0
  # -- Annotations of the Service for clients: `NAME-external`, or `NAME` where there is no other.
  annotations: {}
  # -- `PreferDualStack` or `RequireDualStack` gives `NAME` and `NAME-external` an address of each family; default: the cluster's first family alone.
  ipFamilyPolicy: ""
  # -- `Cluster` or `Local`, which keeps the address of clients; default: that of Kubernetes.
  externalTrafficPolicy: ""
  # -- Which controller makes the load balancer; default: the cluster's own.
  loadBalancerClass: ""
  # -- Address of the load balancer, where its controller takes one from here.
  loadBalancerIP: ""
  # -- Addresses of clients that the load balancer lets in, such as `10.0.0.0/8`; empty: all.
  loadBalancerSourceRanges: []

# -- For the gateway: the path under which clients reach it, such as `/shop`. It sets `PATH_PREFIX`, goes before `ingress.path`, and is what the rules of
# `httpRoute` match unless they have `matches`. The controller need not rewrite paths.
pathPrefix: ""

ingress:
  # -- Whether there is an Ingress to its HTTP port.
  enabled: false
  # -- Name of an IngressClass; default: the cluster's own.
  ingressClassName: ""
  # -- What its controller reads.
  annotations: {}
  # -- Names that it answers to; empty: any.
  hosts: []
  # -- Paths that it answers to.
  path: /
  # -- How `path` is compared: `Prefix`, `Exact` or `ImplementationSpecific`.
  pathType: Prefix
  # -- Secrets with certificates: `{ secretName: …, hosts: […] }`.
  tls: []

httpRoute:
  # -- Whether there is an HTTPRoute to its HTTP port; needs the Gateway API's CRDs.
  enabled: false
  # -- What its controller reads.
  annotations: {}
  # -- Gateways that it belongs to: `{ name: …, namespace: … }`.
  parentRefs: []
  # -- Names that it answers to; empty: any.
  hostnames: []
  # -- Rules as the Gateway API has them; those without `backendRefs` lead here. Empty: everything does.
  rules: []

# -- Who else may reach its HTTP port, as peers of a NetworkPolicy: the pods of an ingress controller, or the addresses of a load balancer. Empty with an
# Ingress, an HTTPRoute or `NAME-external`: anybody.
clients: []

network:
  # -- Further rules of its NetworkPolicy, as Kubernetes has them.
  ingress: []
  # -- Further rules of its NetworkPolicy, as Kubernetes has them.
  egress: []

# -- Environment variables (docs/configuration.md); they go before those that the chart makes, and an empty one takes such a variable away.
settings: {}

# -- Environment variables out of Secrets: `NAME: { secret: …, key: … }`; they go before those that the chart makes.
secrets: {}

# -- Files below /etc/tradewind out of Secrets: `NAME: { secret: …, key: … }`.
files: {}

# -- Any environment variables, such as `NODE_OPTIONS`, `NODE_EXTRA_CA_CERTS` or `HTTPS_PROXY`, as a container has them in Kubernetes. They go before
# `settings`, `secrets` and those that the chart makes. Pods are not rolled when a Secret that is named here changes.
env: []
# -- ConfigMaps and Secrets whose keys all become environment variables, as a container has them in Kubernetes.
envFrom: []

# -- Whether it can write to /tmp, which is an `emptyDir`. The ledger keeps there what does not fit into its memory.
scratch: false
# -- Further volumes of its pods, as Kubernetes has them.
volumes: []
# -- Where its container mounts them, as Kubernetes has it.
volumeMounts: []

# Where what it needs to get into a server comes from, when that is not a Secret of this chart, which makes passwords by chance at
# the first installation and keeps them from then on.
credentials:
  # -- Secret with the connection string of each of its databases, by variable: `DATABASE_URL`, …; for a server of the platform's own
  # chart also `postgres-password`.
  postgres: ""
  # -- Secret with `RABBITMQ_URL`; for a server of the platform's own chart also `rabbitmq-password`.
  rabbitmq: ""
  # -- Secret with `password`, or with a client certificate (see `global.kafka.authentication`); default: that of Strimzi, by the user's name.
  kafka: ""

# -- How long a new pod has to be ready before the next old one goes: what starts takes processor time from what serves.
minReadySeconds: 3

drain:
  # -- How long a terminating pod serves as usual, until all clients know that it is going.
  preStopSeconds: 4
  # -- How long it then still serves, unready, and closes each connection with its answer: longer than a client keeps an idle one (2 s of ours).
  drainMs: 5000
  # -- How long a stop may take after that.
  stopWithinMs: 25000

migration:
  # -- Whether a Job changes the schema of the database after an installation and before an upgrade.
  enabled: false
  # -- Arguments of the image for it; default: `services/NAME/migrate/main.ts`.
  args: []

monitor:
  # -- Whether there is a ServiceMonitor, where `global.monitoring.enabled` is too.
  enabled: true
  # -- How often it is scraped.
  interval: 15s

serviceAccount:
  # -- Whether a ServiceAccount is made. Otherwise the one that is named must be there.
  create: true
  # -- Default: the service's name.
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
# `labelSelector` counts the pods of the service.
topologySpreadConstraints: []
# -- What happens when pods cannot keep to different nodes: `DoNotSchedule` or `ScheduleAnyway`.
spread: DoNotSchedule

# -- Pods on a node that is gone are replaced after this time.
evictAfterSeconds: 30

# -- More labels of its pods.
podLabels: {}
# -- More annotations of its pods.
podAnnotations: {}
# -- Annotations of its Deployment.
deploymentAnnotations: {}

# -- Only where files are changed in running containers, as `skaffold dev` does it: their file system can be written, and a container whose
# process is down or stuck does not restart, which would undo the changes.
development: false

global:
  secrets:
    # -- Names of Secrets that the charts must not create, since you do; `*` for all.
    existing: []
  image:
    # -- Prefix of the platform's own images, such as `registry.example.org/`.
    registry: ""
    # -- Tag of the platform's own images.
    tag: dev
    # -- Pull policy of all images.
    pullPolicy: IfNotPresent
    # -- Names of Secrets.
    pullSecrets: []
  postgres:
    # -- Where PostgreSQL is.
    host: postgres
    # -- Its port.
    port: 5432
    # -- Secret with `ca.crt`; empty: authorities that Node.js knows.
    caSecret: servers-ca
    # -- NetworkPolicy peers, where it is not the pod of the platform's own chart.
    peers: []
  rabbitmq:
    # -- Where RabbitMQ is.
    host: rabbitmq
    # -- Its port, for TLS.
    port: 5671
    # -- Virtual host.
    vhost: tradewind
    # -- Secret with `ca.crt`; empty: authorities that Node.js knows.
    caSecret: servers-ca
    # -- NetworkPolicy peers, where it is not the pods of the platform's own chart.
    peers: []
  kafka:
    # -- Name of the `Kafka` resource.
    cluster: kafka
    # -- Default: that of Strimzi, `CLUSTER-kafka-bootstrap:9093`.
    brokers: ""
    # -- Client library: `kafkajs` or `platformatic`; default: that of the service.
    client: ""
    # -- Secret with `ca.crt`; default: that of Strimzi, `CLUSTER-cluster-ca-cert`, or, where `brokers` are not those of its `cluster`, authorities that
    # Node.js knows.
    caSecret: ""
    # -- How services log in: `scram-sha-512`, `scram-sha-256`, `plain`, or `tls` for a client certificate.
    authentication: scram-sha-512
    # -- With `tls`: the Secret has the certificate as `NAME.crt` and its key as `NAME.key`. `tls` for a Secret of the type `kubernetes.io/tls`, `user` for one of Strimzi.
    certificateName: tls
    # -- NetworkPolicy peers, where it is not Strimzi's pods.
    peers: []
  monitoring:
    # -- Whether there are ServiceMonitors and a PrometheusRule; needs the Prometheus operator's CRDs.
    enabled: true
    # -- Namespace whose Prometheus may scrape.
    namespace: monitoring
    # -- Labels that the Prometheus selects by.
    labels: {}
  networkPolicy:
    # -- Whether there are NetworkPolicies.
    enabled: true
    # -- Further rules of every NetworkPolicy, as Kubernetes has them. Istio's ambient mode needs port 15008 here and in `egress`.
    ingress: []
    # -- Further rules of every NetworkPolicy, as Kubernetes has them.
    egress: []
    # -- Ports of the Kubernetes API, for the pods that need it: those of its Service, and of the addresses in
    # `kubectl get endpointslice kubernetes --namespace default`, such as 8443 on minikube or 16443 on MicroK8s.
    apiServerPorts: [443, 6443]
  traces:
    # -- Whether services send traces.
    enabled: false
    # -- Where to, by OTLP over HTTP, such as `http://alloy.monitoring:4318`; default: the collector of the platform's own chart.
    endpoint: ""
    # -- NetworkPolicy peers of an endpoint of yours; empty: its port at any address.
    peers: []
  dns:
    # -- NetworkPolicy peers that answer DNS queries; empty: port 53 of any address.
    peers: []
  # -- Labels of the nodes that pods may run on. This and the next four are defaults: a service or server with a value of its own goes by that.
  nodeSelector: {}
  # -- Taints that pods tolerate.
  tolerations: []
  # -- Rules of affinity, as Kubernetes has them.
  affinity: {}
  # -- Name of a PriorityClass.
  priorityClassName: ""
  # -- Topology spread constraints in addition to that of nodes, such as one of zones.
  topologySpreadConstraints: []
  # -- Environment variables of all services, as `env`, but behind everything that a service has itself.
  env: []
  # -- ConfigMaps and Secrets for the environment of all services, before their own.
  envFrom: []
  # -- Volumes of all services, before their own.
  volumes: []
  # -- Where all services mount them.
  volumeMounts: []
  # -- The cluster's DNS domain.
  clusterDomain: cluster.local
  # -- Days that the authority of the platform's own servers lasts.
  authorityDays: 3650

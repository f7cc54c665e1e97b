# -- Name of all of the service's resources and of its users on the servers; default: the chart's name, or its alias in a parent chart.
name: ""

# -- `Deployment`, or `CronJob` for a program without ports that runs on demand or on a `schedule`.
workload: Deployment

# -- Schedule on which a `CronJob` also runs by itself, such as `0 * * * *` for each hour; empty: never.
schedule: ""
# -- Added to `args` where there is a `schedule`.
scheduledArgs: []
test:
  # -- For a `CronJob`: whether `helm test` runs one of its Jobs.
  enabled: false
  # -- Added to `args` in that Job.
  args: []
# -- Seconds after which a Job of a `CronJob` is stopped.
deadlineSeconds: 3600
storage:
  # -- For a `CronJob` with a `schedule`: size of a volume at /var/lib/tradewind that its Jobs pass on to each other; empty: none. It is made once, and outlives the release.
  size: ""
  # -- Storage class of that volume; empty: the cluster's default.
  className: ""

image:
  # -- Repository of the image; default: `tradewind/NAME`.
  repository: ""
  # -- Tag of the image; default: `global.image.tag`.
  tag: ""
  # -- Digest of the image, `sha256:…`; takes precedence over the tag.
  digest: ""

# -- Replaces the image's command.
command: []
# -- Replaces the image's arguments.
args: []

# -- Number of pods. With two or more there is a PodDisruptionBudget, and the pods are spread over nodes. `null` leaves the number to an autoscaler of yours.
replicas: 1
# -- Whether the default of `replicas` counts as `null`. Helm 4 drops a `null` that Flux has merged into a chart's own values.
scaledElsewhere: false

# -- Whether one pod serves and the others stand by. Needs Tradewind's operator, which chooses the active pod (docs/operate/operator.md).
activePassive: false

autoscaling:
  # -- Whether a HorizontalPodAutoscaler sets the number of pods, in the place of `replicas`. An upgrade that switches it on leaves one pod
  # until the autoscaler first acts, after some 15 s.
  enabled: false
  # -- Minimum number of pods.
  minReplicas: 2
  # -- Maximum number of pods.
  maxReplicas: 4
  # -- Target for the average use of `resources.requests.cpu`, in percent; 0: CPU is ignored.
  targetCPUUtilizationPercentage: 75
  # -- Target for the average use of `resources.requests.memory`, in percent; 0: memory is ignored.
  targetMemoryUtilizationPercentage: 0
  # -- Further metrics, in Kubernetes' format.
  metrics: []
  # -- Scaling behavior of the autoscaler, in Kubernetes' format.
  behavior: {}

resources:
  # -- Resource requests of each pod. A small service takes about 90 MB when idle. On a full node, pods get CPU time in proportion to their `cpu`.
  requests: { cpu: 75m, memory: 112Mi }
  # -- Resource limits. There is no CPU limit: a throttled pod answers late, and an unthrottled one only takes spare CPU time. A limit below the request lowers the request.
  limits: { memory: 256Mi }

# -- The service's databases on PostgreSQL, by the environment variable that gets the connection string.
databases: {}

# -- The databases that `tradewind serve` gets on CloudNativePG, by their keys in the Secret `database`.
serveDatabases: {}

# -- Whether the service reads or writes the log.
kafka: false

# -- Whether the service consumes or sends tasks.
rabbitmq: false

# -- Name of the user that the service logs in as on the servers, if that is not its own name; the Secrets are `USER-credentials`, and Strimzi's `USER`.
users: { postgres: "", kafka: "", rabbitmq: "" }

# -- Services that this one calls over HTTP; each gets a variable, such as `INVENTORY_URL` for `inventory`.
asks: []

# -- Whether the service itself balances its requests over the pods of those services, and avoids pods that do not answer. The service must understand addresses
# such as `dns+http://inventory-headless…`. Otherwise Kubernetes, or your mesh, balances its connections.
balances: false

# -- Other services whose HTTP port this one may reach. Their addresses are in `settings`.
reaches: []

# -- Programs of this release that the service calls, by the variable that gets the program's address (docs/operate/kubernetes.md).
callsPrograms: {}

# -- Names of `settings` with addresses outside of the release. Their ports are open for any host, unless `network.egress` has a rule for that port.
connectsBy: []

program:
  # -- Whether the image is a program in any language, and no Tradewind service. It gets `PORT` and `TRADEWIND_SECRET`, and none of the variables and volumes of `global`.
  enabled: false
  # -- The whole name of an image that is built elsewhere, in the place of `image`.
  image: ""
  # -- Path for the probes. Without it they only open a connection, which a program that hangs may still accept.
  health: ""

# -- Whether the collector of the platform's own chart, if there is one, sends traces to this service. They arrive at a separate port, 4318.
showsTraces: false

# -- For the gateway: whether it also serves the routes of listeners, and of services in other releases (docs/reference/kubernetes.md).
findsRoutes: false
# -- Whether the pods read the acknowledged breaches of the ledger, from the ConfigMap `ledger-acknowledgements` (docs/build/invariants.md).
checksLedger: false
# -- Whether a `CronJob` logs in as other workloads of its system. The system's chart then renders it, with the Secrets that their `credentials` name.
borrowsCredentials: false

# -- Clients that may reach the HTTP port: values of `app.kubernetes.io/name` in the same namespace.
callers: []

service:
  # -- `ClusterIP`, `NodePort` or `LoadBalancer`. The latter two make another Service, `NAME-external`, with the HTTP port alone.
  type: ClusterIP
  # -- Port of `NAME-external`, which leads to the HTTP port.
  port: 80
  # -- Port of `NAME-external` on each node; 0: Kubernetes chooses one.
  nodePort: 0
  # -- Annotations of the Service for clients: `NAME-external`, or `NAME` where there is no other.
  annotations: {}
  # -- `PreferDualStack` or `RequireDualStack` gives `NAME` and `NAME-external` an address of each family; default: the cluster's first family alone.
  ipFamilyPolicy: ""
  # -- `Cluster`, or `Local`, which preserves the address of clients; default: Kubernetes' default.
  externalTrafficPolicy: ""
  # -- Class of the controller that creates the load balancer; default: the cluster's own.
  loadBalancerClass: ""
  # -- Address of the load balancer, if its controller reads this field.
  loadBalancerIP: ""
  # -- Addresses of clients that the load balancer lets in, such as `10.0.0.0/8`; empty: all.
  loadBalancerSourceRanges: []

# -- For the gateway: the path under which clients reach it, such as `/shop`. It sets `PATH_PREFIX`, is prepended to `ingress.path`, and is what the rules of
# `httpRoute` match unless they have `matches`. The controller need not rewrite paths.
pathPrefix: ""

ingress:
  # -- Whether there is an Ingress to the service's HTTP port.
  enabled: false
  # -- Name of an IngressClass; default: the cluster's own.
  ingressClassName: ""
  # -- Annotations of the Ingress, for its controller.
  annotations: {}
  # -- Host names of the Ingress; empty: any.
  hosts: []
  # -- Path of the Ingress.
  path: /
  # -- How `path` is compared: `Prefix`, `Exact` or `ImplementationSpecific`.
  pathType: Prefix
  # -- Secrets with certificates: `{ secretName: …, hosts: […] }`.
  tls: []

httpRoute:
  # -- Whether there is an HTTPRoute to the service's HTTP port; needs the Gateway API's CRDs.
  enabled: false
  # -- Annotations of the HTTPRoute, for its controller.
  annotations: {}
  # -- Gateways that the route is attached to: `{ name: …, namespace: … }`.
  parentRefs: []
  # -- Host names of the route; empty: any.
  hostnames: []
  # -- Rules in the Gateway API's format; those without `backendRefs` lead to this service. Empty: all requests do.
  rules: []
  # -- `timeouts.request` of the rules that lead to this service and have no `timeouts`. `0s` is no limit, which event streams need. Empty: the controller's default.
  requestTimeout: ""

# -- Further clients that may reach the HTTP port, as peers of a NetworkPolicy: the pods of an ingress controller, or the addresses of a load balancer. Empty with an
# Ingress, an HTTPRoute or `NAME-external`: anybody.
clients: []

network:
  # -- Further rules of the NetworkPolicy, in Kubernetes' format.
  ingress: []
  # -- Further rules of the NetworkPolicy, in Kubernetes' format.
  egress: []

# -- Environment variables (docs/reference/configuration.md). They take precedence over those that the chart sets, and an empty value removes such a variable.
settings: {}

# -- Environment variables from Secrets: `NAME: { secret: …, key: … }`, with `optional: true` if the key may be missing. They take precedence over those that the chart sets.
secrets: {}

# -- Files below /etc/tradewind from Secrets: `NAME: { secret: …, key: … }`.
files: {}

# -- Any environment variables, such as `NODE_OPTIONS`, `NODE_EXTRA_CA_CERTS` or `HTTPS_PROXY`, in Kubernetes' format. They take precedence over
# `settings`, `secrets` and those that the chart sets. Pods are not restarted when a Secret that is named here changes.
env: []
# -- ConfigMaps and Secrets whose keys all become environment variables, in Kubernetes' format.
envFrom: []
# -- Variables without which the service cannot start. The chart refuses values that lack one, unless they have `envFrom`.
requires: []

# -- Whether the service can write to /tmp, which is an `emptyDir`. The ledger spills data there that does not fit into its memory.
scratch: false
# -- Further volumes of the pods, in Kubernetes' format.
volumes: []
# -- Volume mounts of the container, in Kubernetes' format.
volumeMounts: []

# -- Containers that run beside the service, such as a database's proxy, in Kubernetes' format. They start before it and stop after it, also in its Jobs.
sidecars: []
# -- Containers that run to their end before the service starts, in Kubernetes' format. They also run in its Jobs, and the sidecars are up by then.
initContainers: []

probes:
  # -- Replaces `initialDelaySeconds`, `periodSeconds`, `timeoutSeconds` or `failureThreshold` of the startup probe, which waits for 60 s.
  startup: {}
  # -- The same for the liveness probe, which restarts a pod that has hung for 30 s.
  liveness: {}
  # -- The same for the readiness probe. Keep its timeout above 2 s, since a starting pod holds its answer for that long.
  readiness: {}

disruptionBudget:
  # -- Whether a service with several pods has a PodDisruptionBudget.
  enabled: true
  # -- How many pods a drain may take at a time: a number, or a share such as `25%`.
  maxUnavailable: 1

# Secrets of yours with the service's credentials for the servers. Without them, this chart generates random passwords at
# the first installation and keeps them from then on.
credentials:
  # -- Secret with the connection string of each of the service's databases, by variable: `DATABASE_URL`, …; for a server of the platform's own
  # chart also `postgres-password`.
  postgres: ""
  # -- Secret with `RABBITMQ_URL`; for a server of the platform's own chart also `rabbitmq-password`.
  rabbitmq: ""
  # -- Secret with `password`, or with a client certificate (see `global.kafka.authentication`); default: the Secret that Strimzi names after the user.
  kafka: ""

# -- How long a new pod has to be ready before the next old one is stopped. Starting pods take CPU time from those that serve.
minReadySeconds: 3

drain:
  # -- How long a terminating pod serves as usual, until all clients know that it is terminating.
  preStopSeconds: 4
  # -- How long the pod then still serves while unready, closing each connection with its response. Must be longer than a client keeps an idle connection (2 s for Tradewind's).
  drainMs: 5000
  # -- How long the shutdown may take after that.
  stopWithinMs: 25000

migration:
  # -- Whether a Job changes the schema of the database after an installation, and before an upgrade that changes the service's image.
  enabled: false
  # -- Arguments of the image for the migration Job; default: `services/NAME/migrate/main.ts`.
  args: []
  # -- How long the migration Job may run. Helm's `--timeout` must be longer.
  deadlineSeconds: 300

monitor:
  # -- Whether there is a ServiceMonitor, provided that `global.monitoring.enabled` is set. Without one, a breach fails the scheduled Job of a ledger.
  enabled: true
  # -- Scrape interval.
  interval: 15s

serviceAccount:
  # -- Whether the chart creates a ServiceAccount. Otherwise the named one must exist.
  create: true
  # -- Name of the ServiceAccount; default: the service's name.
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
# -- Topology spread constraints in addition to the one for nodes, such as one for zones; default: `global.topologySpreadConstraints`. One without a
# `labelSelector` counts the pods of the service.
topologySpreadConstraints: []
# -- What happens when pods cannot be spread over nodes: `DoNotSchedule` or `ScheduleAnyway`.
spread: DoNotSchedule

# -- Pods on a node that is gone are replaced after this time.
evictAfterSeconds: 30

# -- More labels of the pods.
podLabels: {}
# -- More annotations of the pods.
podAnnotations: {}
# -- Annotations of the Deployment.
deploymentAnnotations: {}

# -- Only for tools that replace files in running containers, such as `skaffold dev`. The file system is writable, and no probe restarts a pod, since a
# process with an error waits for the next saved file.
development: false

global:
  secrets:
    # -- Names of Secrets that the charts must not create, since you do; `*` for all.
    existing: []
    # -- Whether PostgreSQL and RabbitMQ read the services' passwords from your own Secrets at each start. A new service then restarts them.
    mountInServers: true
  image:
    # -- Prefix of the platform's own images, such as `registry.example.org/`.
    registry: ""
    # -- Tag of the platform's own images.
    tag: dev
    # -- Pull policy of all images.
    pullPolicy: IfNotPresent
    # -- Names of the image pull Secrets.
    pullSecrets: []
  postgres:
    # -- Whether CloudNativePG runs PostgreSQL, with three instances, in place of the chart's single pod (docs/operate/postgresql.md). It is ignored if you set `host` or `peers`.
    cloudNativePG: false
    # -- The databases that each get a CloudNativePG cluster of their own. A service's database has its name.
    ownClusters: []
    # -- What `cloudNativePG` and `ownClusters` will be after a move. The chart makes those clusters too, for `tradewind cluster copy-databases`.
    next: {}
    # -- Where PostgreSQL is; or a primary and its standbys, separated by commas.
    host: postgres
    # -- Port of PostgreSQL.
    port: 5432
    # -- Secret with `ca.crt`; empty: the certificate authorities that Node.js knows.
    caSecret: servers-ca
    # -- Whether each role's password is also in a Secret `SERVICE-postgres-role` of the type `basic-auth`, as CloudNativePG reads it.
    roleSecrets: false
    # -- NetworkPolicy peers for PostgreSQL, if it does not run in the pod of the platform's own chart.
    peers: []
  rabbitmq:
    # -- Host of RabbitMQ.
    host: rabbitmq
    # -- TLS port of RabbitMQ.
    port: 5671
    # -- Virtual host.
    vhost: tradewind
    # -- Secret with `ca.crt`; empty: the certificate authorities that Node.js knows.
    caSecret: servers-ca
    # -- NetworkPolicy peers for RabbitMQ, if it does not run in the pods of the platform's own chart.
    peers: []
  kafka:
    # -- Name of the `Kafka` resource.
    cluster: kafka
    # -- Addresses of the brokers; default: Strimzi's `CLUSTER-kafka-bootstrap:9093`.
    brokers: ""
    # -- Client library: `kafkajs` or `platformatic`; default: the service's own default.
    client: ""
    # -- A consumer without a heartbeat for this many milliseconds loses its partitions; default: 6000.
    sessionMs: null
    # -- Secret with `ca.crt`; default: Strimzi's `CLUSTER-cluster-ca-cert`, or, if `brokers` do not belong to `cluster`, the certificate authorities that
    # Node.js knows.
    caSecret: ""
    # -- How services log in: `scram-sha-512`, `scram-sha-256`, `plain`, `oauthbearer`, or `tls` for a client certificate.
    authentication: scram-sha-512
    # -- With `oauthbearer`: `tokenUrl`, `scope` and `audience`, or the path of a `module`; and `extensions`. Each becomes a variable `KAFKA_OAUTH_…`.
    oauth: {}
    # -- With `tls`: the Secret has the certificate as `NAME.crt` and its key as `NAME.key`. `tls` for a Secret of the type `kubernetes.io/tls`, `user` for one of Strimzi.
    certificateName: tls
    # -- NetworkPolicy peers for Kafka, if it does not run in Strimzi's pods.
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
    # -- Further rules of every NetworkPolicy, in Kubernetes' format. Istio's ambient mode needs port 15008 here and in `egress`.
    ingress: []
    # -- Further rules of every NetworkPolicy, in Kubernetes' format.
    egress: []
    # -- Ports of the Kubernetes API, for the pods that need it: those of its Service, and of the addresses in
    # `kubectl get endpointslice kubernetes --namespace default`, such as 8443 on minikube or 16443 on MicroK8s.
    apiServerPorts: [443, 6443]
  traces:
    # -- Whether services send traces.
    enabled: false
    # -- OTLP/HTTP endpoint for traces, such as `http://alloy.monitoring:4318`; default: the collector of the platform's own chart.
    endpoint: ""
    # -- NetworkPolicy peers of an endpoint of yours; empty: its port at any address.
    peers: []
  dns:
    # -- NetworkPolicy peers that answer DNS queries; empty: port 53 of any address.
    peers: []
  # -- Labels of the nodes that pods may run on. This value and the next four are defaults, which each service or server can override.
  nodeSelector: {}
  # -- Taints that pods tolerate.
  tolerations: []
  # -- Affinity rules, in Kubernetes' format.
  affinity: {}
  # -- Name of a PriorityClass.
  priorityClassName: ""
  # -- Topology spread constraints in addition to the one for nodes, such as one for zones.
  topologySpreadConstraints: []
  # -- Environment variables of all services, like `env`; a service's own variables take precedence.
  env: []
  # -- ConfigMaps and Secrets for the environment of all services, listed before their own.
  envFrom: []
  # -- Volumes of all services, listed before their own.
  volumes: []
  # -- Mounts of these volumes in all services.
  volumeMounts: []
  # -- Sidecars of all services, listed before their own.
  sidecars: []
  # -- Labels of all resources and pods, such as a team or a cost centre. A change restarts the pods, also those of the servers.
  commonLabels: {}
  # -- Whether the cluster assigns each pod's user and group, as OpenShift does. The charts then name none.
  assignedUser: false
  # -- The cluster's DNS domain.
  clusterDomain: cluster.local
  # -- Days for which the certificate authority of the platform's own servers is valid.
  authorityDays: 3650

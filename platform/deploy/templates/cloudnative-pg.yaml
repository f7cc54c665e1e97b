  # These values count if `global.postgres.cloudNativePG` is set (docs/operate/postgresql.md).
  cloudNativePG:
    # -- One of CloudNativePG's images, with the locale en_US.utf8.
    image: ghcr.io/cloudnative-pg/postgresql:17.12-standard-trixie
    # -- Namespace of CloudNativePG's operator, which reaches the instances.
    operatorNamespace: cnpg-system
    # -- Fields that are merged over the `spec` of each Cluster of this release, such as `{ instances: 5 }`.
    spec: {}
    # -- Such fields for one Cluster, by its name: `database`, `database-NAME` or `personal-keys`.
    clusters: {}
  backups:
    # -- Where the clusters of this release archive their WAL and their daily base backups: `s3://…`, `gs://…`, or the URL of an Azure container.
    bucket: ""
    # -- Accepts a PostgreSQL without a bucket. A release whose images come from a registry needs this or `bucket`.
    none: false
    # -- The folder in the bucket; default: the namespace. No two installations may share one.
    folder: ""
    # -- URL of an S3 server other than Amazon's.
    endpoint: ""
    # -- Secret with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`, `credentials.json`, or `AZURE_STORAGE_CONNECTION_STRING`. Without one, the pods' own identity is used.
    secret: ""
    # -- The hour of the daily base backup, in UTC.
    hour: 2
    # -- How many days a restore can go back. With one day added, it must be less than the system's `retention`.
    keepDays: 14
    keys:
      # -- Another bucket for the personal keys; default: their own folder in `bucket`.
      bucket: ""
      # -- Days after an erasure within which all earlier backups of the personal keys are deleted.
      erasedWithinDays: 7
    # -- The generation of each cluster's backups, by its name; default: 1. A cluster that does not exist is restored from the generation before (docs/operate/backups.md).
    generations: {}
    # -- The base backup from which the next generation starts, by folder, such as `{ database.1: 20300131T020000 }`; default: the last one, even if it failed in its last upload.
    baseBackups: {}
    # -- Fields that are merged over the `configuration` of each ObjectStore, such as `endpointCA`.
    configuration: {}
    # -- The `instanceSidecarConfiguration` of each ObjectStore.
    sidecar: { resources: { requests: { cpu: 50m, memory: 128Mi } } }
    # -- Further rules of the instances' NetworkPolicy, such as one for a proxy. Without `secret`, the identity agents of EKS and GKE are open already.
    egress: []

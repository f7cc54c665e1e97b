# Written by `tradewind generate` (22ae38b7). Once you edit it, it is left alone.
# `skaffold dev` deploys the whole system to the cluster kind-tradewind, and again when a file is saved. `skaffold dev -p SERVICE --cleanup=false`
# does so for one service, in an installed release. The cluster needs Strimzi. With Helm 4, skaffold must be 2.19 or newer.
apiVersion: skaffold/v4beta13
kind: Config
metadata: { name: tradewind }
build:
  tagPolicy: { inputDigest: {} }
  local: { push: false, useDockerCLI: true, useBuildkit: true }
  artifacts:
    - image: tradewind/gateway
      docker: { dockerfile: services/gateway/Dockerfile, target: development }
      sync: &a1
        manual:
          - { src: packages/**/*.ts, dest: "." }
          - { src: services/**/*.ts, dest: "." }
          - { src: platform/**/*.ts, dest: "." }
          - { src: operator/**/*.ts, dest: "." }
          - { src: "platform/console/page/**/*.{tsx,css,html}", dest: "." }
          - { src: "services/shop/console/**/*.{tsx,css,json}", dest: "." }
          - { src: "packages/**/*.{html,js}", dest: "." }
          - { src: services/shop/manifest.json, dest: "." }
          - src: platform/{cli/tradewind,node/choose,node/*.js,library/*/*.js,compose/**/*.conf,console/page/tsconfig.json}
            dest: "."
          - { src: operator/tradewind-operator, dest: "." }
    - image: tradewind/orders
      docker: { dockerfile: services/orders/Dockerfile, target: development }
      sync: *a1
    - image: tradewind/customers
      docker: { dockerfile: services/customers/Dockerfile, target: development }
      sync: *a1
    - image: tradewind/inventory
      docker: { dockerfile: services/inventory/Dockerfile, target: development }
      sync: *a1
    - image: tradewind/payments
      docker: { dockerfile: services/payments/Dockerfile, target: development }
      sync: *a1
    - image: tradewind/notifications
      docker: { dockerfile: services/notifications/Dockerfile, target: development }
      sync: *a1
    - image: tradewind/order-history
      docker: { dockerfile: services/order-history/Dockerfile, target: development }
      sync: *a1
    - image: tradewind/platform
      docker: { dockerfile: platform/Dockerfile, target: development }
      sync: *a1
deploy:
  kubeContext: kind-tradewind
  statusCheckDeadlineSeconds: 600
  helm:
    flags: { install: [ --timeout=10m ], upgrade: [ --timeout=10m ] }
    releases:
      - name: tradewind
        chartPath: charts/platform
        namespace: tradewind
        createNamespace: true
        wait: true
        valuesFiles: [k8s/values/development.yaml, k8s/values/tour.yaml]
        setValueTemplates:
          gateway.image.repository: "{{.IMAGE_REPO_tradewind_gateway}}"
          gateway.image.tag: "{{.IMAGE_TAG_tradewind_gateway}}"
          orders.image.repository: "{{.IMAGE_REPO_tradewind_orders}}"
          orders.image.tag: "{{.IMAGE_TAG_tradewind_orders}}"
          customers.image.repository: "{{.IMAGE_REPO_tradewind_customers}}"
          customers.image.tag: "{{.IMAGE_TAG_tradewind_customers}}"
          inventory.image.repository: "{{.IMAGE_REPO_tradewind_inventory}}"
          inventory.image.tag: "{{.IMAGE_TAG_tradewind_inventory}}"
          payments.image.repository: "{{.IMAGE_REPO_tradewind_payments}}"
          payments.image.tag: "{{.IMAGE_TAG_tradewind_payments}}"
          notifications.image.repository: "{{.IMAGE_REPO_tradewind_notifications}}"
          notifications.image.tag: "{{.IMAGE_TAG_tradewind_notifications}}"
          order-history.image.repository: "{{.IMAGE_REPO_tradewind_order_history}}"
          order-history.image.tag: "{{.IMAGE_TAG_tradewind_order_history}}"
          console.image.repository: "{{.IMAGE_REPO_tradewind_platform}}"
          console.image.tag: "{{.IMAGE_TAG_tradewind_platform}}"
          ledger.image.repository: "{{.IMAGE_REPO_tradewind_platform}}"
          ledger.image.tag: "{{.IMAGE_TAG_tradewind_platform}}"
          operator.image.repository: "{{.IMAGE_REPO_tradewind_platform}}"
          operator.image.tag: "{{.IMAGE_TAG_tradewind_platform}}"
          recover.image.repository: "{{.IMAGE_REPO_tradewind_platform}}"
          recover.image.tag: "{{.IMAGE_TAG_tradewind_platform}}"
          tradewind-operator.image.repository: "{{.IMAGE_REPO_tradewind_platform}}"
          tradewind-operator.image.tag: "{{.IMAGE_TAG_tradewind_platform}}"
    hooks:
      before:
        - host:
            command:
              - sh
              - -c
              - kubectl --context "$SKAFFOLD_KUBE_CONTEXT" apply --filename k8s/namespace.yaml
        - host:
            command:
              - sh
              - -c
              - kubectl --context "$SKAFFOLD_KUBE_CONTEXT" apply --server-side --force-conflicts --filename charts/operator/crds
      after: [{ host: { command: [ sh, -c, scripts/grafana-login "$SKAFFOLD_KUBE_CONTEXT" ] } }]
portForward:
  - resourceType: service
    resourceName: gateway
    namespace: tradewind
    port: 8080
    localPort: 8080
  - resourceType: service
    namespace: monitoring
    resourceName: prometheus-operated
    port: 9090
    localPort: 9090
  - resourceType: service
    namespace: monitoring
    resourceName: kube-prometheus-stack-grafana
    port: 80
    localPort: 3000
resourceSelector:
  deny:
    - { groupKind: Deployment.apps, labels: [ .spec.template.metadata.labels ] }
    - groupKind: StatefulSet.apps
      labels: [.spec.template.metadata.labels, .spec.volumeClaimTemplates.metadata.labels]
    - { groupKind: Kafka.kafka.strimzi.io, labels: [ .* ] }
profiles:
  - name: failures
    patches:
      - path: /deploy/helm/releases/0/valuesFiles/1
        value: charts/platform/values-failures.yaml
  - name: production
    build:
      artifacts:
        - { image: tradewind/gateway, docker: { dockerfile: services/gateway/Dockerfile } }
        - { image: tradewind/orders, docker: { dockerfile: services/orders/Dockerfile } }
        - { image: tradewind/customers, docker: { dockerfile: services/customers/Dockerfile } }
        - { image: tradewind/inventory, docker: { dockerfile: services/inventory/Dockerfile } }
        - { image: tradewind/payments, docker: { dockerfile: services/payments/Dockerfile } }
        - image: tradewind/notifications
          docker: { dockerfile: services/notifications/Dockerfile }
        - image: tradewind/order-history
          docker: { dockerfile: services/order-history/Dockerfile }
        - { image: tradewind/platform, docker: { dockerfile: platform/Dockerfile } }
    patches: [{ path: /deploy/helm/releases/0/valuesFiles/0, value: charts/platform/values.yaml }]
  - name: gateway
    build:
      artifacts:
        - image: tradewind/gateway
          docker: { dockerfile: services/gateway/Dockerfile, target: development }
          sync: *a1
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: remove, path: /deploy/helm/releases/0/valuesFiles }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          gateway.image.repository: "{{.IMAGE_REPO_tradewind_gateway}}"
          gateway.image.tag: "{{.IMAGE_TAG_tradewind_gateway}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value: { gateway.development: "true", gateway.drain.drainMs: "0", gateway.minReadySeconds: "0" }
  - name: orders
    build:
      artifacts:
        - image: tradewind/orders
          docker: { dockerfile: services/orders/Dockerfile, target: development }
          sync: *a1
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: remove, path: /deploy/helm/releases/0/valuesFiles }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          orders.image.repository: "{{.IMAGE_REPO_tradewind_orders}}"
          orders.image.tag: "{{.IMAGE_TAG_tradewind_orders}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value: { orders.development: "true", orders.drain.drainMs: "0", orders.minReadySeconds: "0" }
  - name: customers
    build:
      artifacts:
        - image: tradewind/customers
          docker: { dockerfile: services/customers/Dockerfile, target: development }
          sync: *a1
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: remove, path: /deploy/helm/releases/0/valuesFiles }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          customers.image.repository: "{{.IMAGE_REPO_tradewind_customers}}"
          customers.image.tag: "{{.IMAGE_TAG_tradewind_customers}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          customers.development: "true"
          customers.drain.drainMs: "0"
          customers.minReadySeconds: "0"
  - name: inventory
    build:
      artifacts:
        - image: tradewind/inventory
          docker: { dockerfile: services/inventory/Dockerfile, target: development }
          sync: *a1
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: remove, path: /deploy/helm/releases/0/valuesFiles }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          inventory.image.repository: "{{.IMAGE_REPO_tradewind_inventory}}"
          inventory.image.tag: "{{.IMAGE_TAG_tradewind_inventory}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          inventory.development: "true"
          inventory.drain.drainMs: "0"
          inventory.minReadySeconds: "0"
  - name: payments
    build:
      artifacts:
        - image: tradewind/payments
          docker: { dockerfile: services/payments/Dockerfile, target: development }
          sync: *a1
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: remove, path: /deploy/helm/releases/0/valuesFiles }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          payments.image.repository: "{{.IMAGE_REPO_tradewind_payments}}"
          payments.image.tag: "{{.IMAGE_TAG_tradewind_payments}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          payments.development: "true"
          payments.drain.drainMs: "0"
          payments.minReadySeconds: "0"
  - name: notifications
    build:
      artifacts:
        - image: tradewind/notifications
          docker: { dockerfile: services/notifications/Dockerfile, target: development }
          sync: *a1
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: remove, path: /deploy/helm/releases/0/valuesFiles }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          notifications.image.repository: "{{.IMAGE_REPO_tradewind_notifications}}"
          notifications.image.tag: "{{.IMAGE_TAG_tradewind_notifications}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          notifications.development: "true"
          notifications.drain.drainMs: "0"
          notifications.minReadySeconds: "0"
  - name: order-history
    build:
      artifacts:
        - image: tradewind/order-history
          docker: { dockerfile: services/order-history/Dockerfile, target: development }
          sync: *a1
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: remove, path: /deploy/helm/releases/0/valuesFiles }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          order-history.image.repository: "{{.IMAGE_REPO_tradewind_order_history}}"
          order-history.image.tag: "{{.IMAGE_TAG_tradewind_order_history}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          order-history.development: "true"
          order-history.drain.drainMs: "0"
          order-history.minReadySeconds: "0"

# Written by `tradewind generate` (69206ed5). Once you edit it, it is left alone.
# `skaffold dev` deploys the whole system to the cluster of `tradewind cluster up`, and follows each file that you save. It forwards the gateway,
# and by its last hook Grafana and Prometheus. `skaffold dev -p SERVICE --cleanup=false` develops one service, in an installed release.
apiVersion: skaffold/v4beta13
kind: Config
metadata: { name: tradewind }
build:
  tagPolicy: { inputDigest: {} }
  local: { push: false, useDockerCLI: true }
  artifacts:
    - image: tradewind/platform
      docker: { dockerfile: platform/Dockerfile, target: development }
      sync: &a3
        manual: &a1
          - { src: "**/*.{ts,tsx,mts,cts,js,jsx,mjs,cjs,sql,html,css,svg,txt,csv}", dest: "." }
          - { src: "**/{[^p],p[^a],pa[^c],pac[^k]}*.json", dest: "." }
          - src: platform/{cli/tradewind,node/choose,node/sized,run/compose/**/*.conf,kubernetes/restart/compile,deploy/cluster/keep-forwarding}
            dest: "."
          - { src: operator/tradewind-operator, dest: "." }
        hooks:
          before:
            - host:
                command:
                  - sh
                  - -c
                  - mkdir -p node_modules/.cache/tradewind/saved && printf '%s;' "$SKAFFOLD_FILES_ADDED_OR_MODIFIED" "$SKAFFOLD_FILES_DELETED" >>node_modules/.cache/tradewind/saved/$PPID
            - host:
                command:
                  - sh
                  - -c
                  - npx --no-install tradewind cluster share tradewind --into . --context "$SKAFFOLD_KUBE_CONTEXT" --namespace tradewind || true
          after:
            - host:
                command:
                  - sh
                  - -c
                  - nice npx --no-install tradewind generate services/shop/system.ts --no-pack || true
    - image: tradewind/gateway
      docker: { dockerfile: services/gateway/Dockerfile, target: development }
      sync: &a2 { manual: *a1 }
    - image: tradewind/orders
      docker: { dockerfile: services/orders/Dockerfile, target: development }
      sync: *a2
    - image: tradewind/customers
      docker: { dockerfile: services/customers/Dockerfile, target: development }
      sync: *a2
    - image: tradewind/inventory
      docker: { dockerfile: services/inventory/Dockerfile, target: development }
      sync: *a2
    - image: tradewind/payments
      docker: { dockerfile: services/payments/Dockerfile, target: development }
      sync: *a2
    - image: tradewind/notifications
      docker: { dockerfile: services/notifications/Dockerfile, target: development }
      sync: *a2
    - image: tradewind/order-history
      docker: { dockerfile: services/order-history/Dockerfile, target: development }
      sync: *a2
deploy:
  kubeContext: kind-tradewind
  statusCheckDeadlineSeconds: 600
  helm:
    flags:
      install: [--timeout=10m, --values=node_modules/.cache/tradewind/cluster-values.json]
      upgrade: [--timeout=10m, --values=node_modules/.cache/tradewind/cluster-values.json]
    hooks:
      before:
        - { host: { command: [ scripts/install, production ] } }
        - host:
            command:
              - sh
              - -c
              - npx --no-install tradewind cluster prepare services/shop/system.ts --context "$SKAFFOLD_KUBE_CONTEXT" --namespace tradewind --values k8s/values/tour.yaml --output node_modules/.cache/tradewind/cluster-values.json
      after:
        - host:
            command:
              - sh
              - -c
              - npx --no-install tradewind cluster forward --context "$SKAFFOLD_KUBE_CONTEXT" --while $PPID
        - host:
            command:
              - sh
              - -c
              - echo 'The console is at http://127.0.0.1:8080/console, or at the port that skaffold names below'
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
portForward:
  - resourceType: service
    resourceName: gateway
    namespace: tradewind
    port: 8080
    localPort: 8080
resourceSelector:
  allow:
    - groupKind: Deployment.apps
      image: [.*]
      labels: [.metadata.labels]
      podSpec: [.*]
    - groupKind: StatefulSet.apps
      image: [.*]
      labels: [.metadata.labels]
      podSpec: [.*]
  deny: [{ groupKind: Kafka.kafka.strimzi.io, labels: [ .* ] }]
profiles:
  - name: failures
    patches:
      - path: /deploy/helm/releases/0/valuesFiles/1
        value: charts/platform/values-failures.yaml
  - name: production
    build:
      artifacts:
        - { image: tradewind/platform, docker: { dockerfile: platform/Dockerfile } }
        - { image: tradewind/gateway, docker: { dockerfile: services/gateway/Dockerfile } }
        - { image: tradewind/orders, docker: { dockerfile: services/orders/Dockerfile } }
        - { image: tradewind/customers, docker: { dockerfile: services/customers/Dockerfile } }
        - { image: tradewind/inventory, docker: { dockerfile: services/inventory/Dockerfile } }
        - { image: tradewind/payments, docker: { dockerfile: services/payments/Dockerfile } }
        - image: tradewind/notifications
          docker: { dockerfile: services/notifications/Dockerfile }
        - image: tradewind/order-history
          docker: { dockerfile: services/order-history/Dockerfile }
    patches: [{ path: /deploy/helm/releases/0/valuesFiles/0, value: charts/platform/values.yaml }]
  - name: gateway
    build:
      artifacts:
        - image: tradewind/gateway
          docker: { dockerfile: services/gateway/Dockerfile, target: development }
          sync: *a3
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: add, path: /deploy/helm/releases/0/valuesFiles, value: [] }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          gateway.image.repository: "{{.IMAGE_REPO_tradewind_gateway}}"
          gateway.image.tag: "{{.IMAGE_TAG_tradewind_gateway}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          gateway.development: "true"
          gateway.drain.drainMs: "0"
          gateway.drain.stopWithinMs: "5000"
          gateway.minReadySeconds: "0"
  - name: orders
    build:
      artifacts:
        - image: tradewind/orders
          docker: { dockerfile: services/orders/Dockerfile, target: development }
          sync: *a3
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: add, path: /deploy/helm/releases/0/valuesFiles, value: [] }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          orders.image.repository: "{{.IMAGE_REPO_tradewind_orders}}"
          orders.image.tag: "{{.IMAGE_TAG_tradewind_orders}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          orders.development: "true"
          orders.drain.drainMs: "0"
          orders.drain.stopWithinMs: "5000"
          orders.minReadySeconds: "0"
  - name: customers
    build:
      artifacts:
        - image: tradewind/customers
          docker: { dockerfile: services/customers/Dockerfile, target: development }
          sync: *a3
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: add, path: /deploy/helm/releases/0/valuesFiles, value: [] }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          customers.image.repository: "{{.IMAGE_REPO_tradewind_customers}}"
          customers.image.tag: "{{.IMAGE_TAG_tradewind_customers}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          customers.development: "true"
          customers.drain.drainMs: "0"
          customers.drain.stopWithinMs: "5000"
          customers.minReadySeconds: "0"
  - name: inventory
    build:
      artifacts:
        - image: tradewind/inventory
          docker: { dockerfile: services/inventory/Dockerfile, target: development }
          sync: *a3
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: add, path: /deploy/helm/releases/0/valuesFiles, value: [] }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          inventory.image.repository: "{{.IMAGE_REPO_tradewind_inventory}}"
          inventory.image.tag: "{{.IMAGE_TAG_tradewind_inventory}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          inventory.development: "true"
          inventory.drain.drainMs: "0"
          inventory.drain.stopWithinMs: "5000"
          inventory.minReadySeconds: "0"
  - name: payments
    build:
      artifacts:
        - image: tradewind/payments
          docker: { dockerfile: services/payments/Dockerfile, target: development }
          sync: *a3
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: add, path: /deploy/helm/releases/0/valuesFiles, value: [] }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          payments.image.repository: "{{.IMAGE_REPO_tradewind_payments}}"
          payments.image.tag: "{{.IMAGE_TAG_tradewind_payments}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          payments.development: "true"
          payments.drain.drainMs: "0"
          payments.drain.stopWithinMs: "5000"
          payments.minReadySeconds: "0"
  - name: notifications
    build:
      artifacts:
        - image: tradewind/notifications
          docker: { dockerfile: services/notifications/Dockerfile, target: development }
          sync: *a3
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: add, path: /deploy/helm/releases/0/valuesFiles, value: [] }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          notifications.image.repository: "{{.IMAGE_REPO_tradewind_notifications}}"
          notifications.image.tag: "{{.IMAGE_TAG_tradewind_notifications}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          notifications.development: "true"
          notifications.drain.drainMs: "0"
          notifications.drain.stopWithinMs: "5000"
          notifications.minReadySeconds: "0"
  - name: order-history
    build:
      artifacts:
        - image: tradewind/order-history
          docker: { dockerfile: services/order-history/Dockerfile, target: development }
          sync: *a3
    patches:
      - { op: add, path: /deploy/helm/flags/upgrade/-, value: --reset-then-reuse-values }
      - { op: add, path: /deploy/helm/releases/0/valuesFiles, value: [] }
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          order-history.image.repository: "{{.IMAGE_REPO_tradewind_order_history}}"
          order-history.image.tag: "{{.IMAGE_TAG_tradewind_order_history}}"
      - op: add
        path: /deploy/helm/releases/0/setValues
        value:
          order-history.development: "true"
          order-history.drain.drainMs: "0"
          order-history.drain.stopWithinMs: "5000"
          order-history.minReadySeconds: "0"

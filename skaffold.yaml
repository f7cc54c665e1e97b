# `skaffold dev`: the platform on kind, and each line of TypeScript in its running pods some seconds after it is saved; see docs/tour.md.
# With Helm 4 it needs skaffold 2.19 or newer. Run `make cluster addons` first.
apiVersion: skaffold/v4beta13
kind: Config
metadata:
  name: tradewind
build:
  tagPolicy:
    inputDigest: {}
  local: # kind's nodes are given what was built
    push: false
    useDockerCLI: true
    useBuildkit: true
  artifacts:
    - &gateway
      image: tradewind/gateway
      docker:
        dockerfile: services/gateway/Dockerfile
        target: development
      # Every image is made of all of these, as far as skaffold can tell: without a rule for a changed file it would be built again.
      sync: &typescript
        manual:
          - src: packages/**/*.ts
            dest: .
          - src: services/**/*.ts
            dest: .
          - src: platform/**/*.ts
            dest: .
          - src: operator/**/*.ts
            dest: .
          - src: platform/console/page/**/*.{tsx,css,html}
            dest: .
          - src: services/shop/console/*.{tsx,css,json}
            dest: .
          - src: packages/**/*.{html,js}
            dest: .
          - src: services/shop/manifest.json
            dest: .
          - src: platform/{cli/tradewind,node/choose,node/*.js,library/generated/*.js,compose/**/*.conf,console/page/tsconfig.json}
            dest: .
          - src: operator/tradewind-operator
            dest: .
    - &orders
      image: tradewind/orders
      docker:
        dockerfile: services/orders/Dockerfile
        target: development
      sync: *typescript
    - &customers
      image: tradewind/customers
      docker:
        dockerfile: services/customers/Dockerfile
        target: development
      sync: *typescript
    - &inventory
      image: tradewind/inventory
      docker:
        dockerfile: services/inventory/Dockerfile
        target: development
      sync: *typescript
    - &payments
      image: tradewind/payments
      docker:
        dockerfile: services/payments/Dockerfile
        target: development
      sync: *typescript
    - &notifications
      image: tradewind/notifications
      docker:
        dockerfile: services/notifications/Dockerfile
        target: development
      sync: *typescript
    - &order-history
      image: tradewind/order-history
      docker:
        dockerfile: services/order-history/Dockerfile
        target: development
      sync: *typescript
    - &platform
      image: tradewind/platform
      docker:
        dockerfile: platform/Dockerfile
        target: development
      sync: *typescript
deploy:
  kubeContext: kind-tradewind # nothing else is touched, unless --kube-context says so
  statusCheckDeadlineSeconds: 600
  helm:
    flags:
      install: [--timeout=10m]
      upgrade: [--timeout=10m]
    hooks:
      before:
        - host:
            command: [sh, -c, kubectl --context "$SKAFFOLD_KUBE_CONTEXT" apply --filename k8s/namespace.yaml]
        - host: # Helm installs a CRD with a new release only, and never upgrades it.
            command: [sh, -c, kubectl --context "$SKAFFOLD_KUBE_CONTEXT" apply --server-side --force-conflicts --filename charts/operator/crds]
      after:
        - host:
            command: [sh, -c, scripts/grafana-login "$SKAFFOLD_KUBE_CONTEXT"]
    releases:
      - name: tradewind
        chartPath: charts/platform
        namespace: tradewind
        wait: true
        valuesFiles:
          - k8s/values/development.yaml
          - k8s/values/tour.yaml
        setValueTemplates:
          gateway.image.repository: '{{.IMAGE_REPO_tradewind_gateway}}'
          gateway.image.tag: '{{.IMAGE_TAG_tradewind_gateway}}'
          orders.image.repository: '{{.IMAGE_REPO_tradewind_orders}}'
          orders.image.tag: '{{.IMAGE_TAG_tradewind_orders}}'
          customers.image.repository: '{{.IMAGE_REPO_tradewind_customers}}'
          customers.image.tag: '{{.IMAGE_TAG_tradewind_customers}}'
          inventory.image.repository: '{{.IMAGE_REPO_tradewind_inventory}}'
          inventory.image.tag: '{{.IMAGE_TAG_tradewind_inventory}}'
          payments.image.repository: '{{.IMAGE_REPO_tradewind_payments}}'
          payments.image.tag: '{{.IMAGE_TAG_tradewind_payments}}'
          notifications.image.repository: '{{.IMAGE_REPO_tradewind_notifications}}'
          notifications.image.tag: '{{.IMAGE_TAG_tradewind_notifications}}'
          order-history.image.repository: '{{.IMAGE_REPO_tradewind_order_history}}'
          order-history.image.tag: '{{.IMAGE_TAG_tradewind_order_history}}'
          console.image.repository: '{{.IMAGE_REPO_tradewind_platform}}'
          console.image.tag: '{{.IMAGE_TAG_tradewind_platform}}'
          ledger.image.repository: '{{.IMAGE_REPO_tradewind_platform}}'
          ledger.image.tag: '{{.IMAGE_TAG_tradewind_platform}}'
          operator.image.repository: '{{.IMAGE_REPO_tradewind_platform}}'
          operator.image.tag: '{{.IMAGE_TAG_tradewind_platform}}'
          tradewind-operator.image.repository: '{{.IMAGE_REPO_tradewind_platform}}'
          tradewind-operator.image.tag: '{{.IMAGE_TAG_tradewind_platform}}'
portForward:
  - resourceType: service
    resourceName: gateway # and the console: http://127.0.0.1:8080/console
    namespace: tradewind
    port: 8080
    localPort: 8080
  - resourceType: service
    resourceName: prometheus-operated
    namespace: monitoring
    port: 9090
    localPort: 9090
  - resourceType: service
    resourceName: kube-prometheus-stack-grafana
    namespace: monitoring
    port: 80
    localPort: 3000
# skaffold labels what it deploys by the run; in pods, that would roll all of them each time that it begins. A kind that is named here loses the
# exceptions that skaffold makes itself: templates of volume claims can never be changed.
resourceSelector:
  deny:
    - groupKind: Deployment.apps
      labels: [.spec.template.metadata.labels]
    - groupKind: StatefulSet.apps
      labels: [.spec.template.metadata.labels, .spec.volumeClaimTemplates.metadata.labels]
    - groupKind: Kafka.kafka.strimzi.io # Strimzi gives its labels to the pods
      labels: ['.*']
profiles:
  # Three brokers, three nodes of RabbitMQ, two of each service, in the place of the tour's values: a file is put into both.
  - name: failures
    patches:
      - path: /deploy/helm/releases/0/valuesFiles/1
        value: charts/platform/values-failures.yaml
  # The images of `make images` under the values of `make up`: nothing can be written, and a change is a new image.
  - name: production
    build:
      artifacts:
        - image: tradewind/gateway
          docker: { dockerfile: services/gateway/Dockerfile }
        - image: tradewind/orders
          docker: { dockerfile: services/orders/Dockerfile }
        - image: tradewind/customers
          docker: { dockerfile: services/customers/Dockerfile }
        - image: tradewind/inventory
          docker: { dockerfile: services/inventory/Dockerfile }
        - image: tradewind/payments
          docker: { dockerfile: services/payments/Dockerfile }
        - image: tradewind/notifications
          docker: { dockerfile: services/notifications/Dockerfile }
        - image: tradewind/order-history
          docker: { dockerfile: services/order-history/Dockerfile }
        - image: tradewind/platform
          docker: { dockerfile: platform/Dockerfile }
    patches:
      - path: /deploy/helm/releases/0/valuesFiles/0
        value: charts/platform/values.yaml
  # One service, in a release that stands already (make up, make install), whose other values it keeps: with --cleanup=false, which leaves it there.
  - name: gateway
    build:
      artifacts: [*gateway]
    patches:
      - &keep-values
        op: add
        path: /deploy/helm/flags/upgrade/-
        value: --reset-then-reuse-values
      - &no-values
        op: remove
        path: /deploy/helm/releases/0/valuesFiles
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          gateway.image.repository: '{{.IMAGE_REPO_tradewind_gateway}}'
          gateway.image.tag: '{{.IMAGE_TAG_tradewind_gateway}}'
      - op: add
        path: /deploy/helm/releases/0/setValues
        value: { gateway.development: 'true', gateway.drain.drainMs: '0', gateway.minReadySeconds: '0' }
  - name: orders
    build:
      artifacts: [*orders]
    patches:
      - *keep-values
      - *no-values
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          orders.image.repository: '{{.IMAGE_REPO_tradewind_orders}}'
          orders.image.tag: '{{.IMAGE_TAG_tradewind_orders}}'
      - op: add
        path: /deploy/helm/releases/0/setValues
        value: { orders.development: 'true', orders.drain.drainMs: '0', orders.minReadySeconds: '0' }
  - name: customers
    build:
      artifacts: [*customers]
    patches:
      - *keep-values
      - *no-values
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          customers.image.repository: '{{.IMAGE_REPO_tradewind_customers}}'
          customers.image.tag: '{{.IMAGE_TAG_tradewind_customers}}'
      - op: add
        path: /deploy/helm/releases/0/setValues
        value: { customers.development: 'true', customers.drain.drainMs: '0', customers.minReadySeconds: '0' }
  - name: inventory
    build:
      artifacts: [*inventory]
    patches:
      - *keep-values
      - *no-values
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          inventory.image.repository: '{{.IMAGE_REPO_tradewind_inventory}}'
          inventory.image.tag: '{{.IMAGE_TAG_tradewind_inventory}}'
      - op: add
        path: /deploy/helm/releases/0/setValues
        value: { inventory.development: 'true', inventory.drain.drainMs: '0', inventory.minReadySeconds: '0' }
  - name: payments
    build:
      artifacts: [*payments]
    patches:
      - *keep-values
      - *no-values
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          payments.image.repository: '{{.IMAGE_REPO_tradewind_payments}}'
          payments.image.tag: '{{.IMAGE_TAG_tradewind_payments}}'
      - op: add
        path: /deploy/helm/releases/0/setValues
        value: { payments.development: 'true', payments.drain.drainMs: '0', payments.minReadySeconds: '0' }
  - name: notifications
    build:
      artifacts: [*notifications]
    patches:
      - *keep-values
      - *no-values
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          notifications.image.repository: '{{.IMAGE_REPO_tradewind_notifications}}'
          notifications.image.tag: '{{.IMAGE_TAG_tradewind_notifications}}'
      - op: add
        path: /deploy/helm/releases/0/setValues
        value: { notifications.development: 'true', notifications.drain.drainMs: '0', notifications.minReadySeconds: '0' }
  - name: order-history
    build:
      artifacts: [*order-history]
    patches:
      - *keep-values
      - *no-values
      - path: /deploy/helm/releases/0/setValueTemplates
        value:
          order-history.image.repository: '{{.IMAGE_REPO_tradewind_order_history}}'
          order-history.image.tag: '{{.IMAGE_TAG_tradewind_order_history}}'
      - op: add
        path: /deploy/helm/releases/0/setValues
        value: { order-history.development: 'true', order-history.drain.drainMs: '0', order-history.minReadySeconds: '0' }

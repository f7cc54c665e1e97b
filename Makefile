# Every target does its own set-up. `make` alone prints this list.
SHELL := /bin/sh
.DEFAULT_GOAL := help
NODE := node_modules/.bin/node
# Collect young garbage sooner: a hundred megabytes less, at no measured cost.
SMALL := --max-semi-space-size=6
export SEED SEEDS FROM ORDER TRACE THREADS MUTANTS ORDERS REPLICAS PORT DATA ONCE ROUNDS TOPOLOGY ONLY SCENARIO PROJECT KAFKA_CLIENT LISTENERS
# Of a cluster: its name for kind, the images' tag, a file of values for the chart.
CLUSTER ?= tradewind
TAG ?= dev
KUBE_CONTEXT = kind-$(CLUSTER)
INTO ?= .packages
IMAGES := gateway orders customers inventory payments notifications order-history platform
STRIMZI := 1.2.0
PROMETHEUS_STACK := 78.5.0
CHART ?= charts/platform
export CLUSTER CONTEXT NAMESPACE
export DOCKER_BUILDKIT := 1
export LOAD E2E_KEEP E2E_SHORT E2E_LOGS KAFKA_PORT RABBITMQ_PORT RABBITMQ_MANAGEMENT_PORT POSTGRES_PORT

.PHONY: help demo start up tour run-operator down cluster addons images sbom install up-compose down-compose demo-crash e2e e2e-soak e2e-failover e2e-restore e2e-own-system e2e-rate simulate packages test test-scenarios release-check test-brokers test-packages test-insights compat compat-surface compat-planted compat-add compat-behaviour compat-rolling lint docs schemas bench figures clean

help: ## print this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-17s %s\n", $$1, $$2 }' Makefile

demo: ## play 2,000 orders through the whole platform, check the ledger, leave the console up (ONCE=1 ORDERS=n REPLICAS=n SEED=n DATA=folder PORT=n TOPOLOGY=embedded|compose|kind)
	@./scripts/install production
	@$(NODE) $(SMALL) services/shop/demo/main.ts

start: ## start the platform without the generator (DATA=folder PORT=n)
	@./scripts/install production
	@$(NODE) $(SMALL) services/shop/start.ts

up: VALUES ?= k8s/values/tour.yaml
up: cluster addons images install ## all of it on Kubernetes: a kind cluster, what it needs, images, the platform with its operator (needs Docker, kind, kubectl, helm; CLUSTER=name, VALUES=file in the place of k8s/values/tour.yaml)
	@printf '%s\n' 'The platform is up. In another terminal:' \
	  '  kubectl --context $(KUBE_CONTEXT) --namespace tradewind port-forward service/gateway 8080   # then http://127.0.0.1:8080/console' \
	  '  kubectl --context $(KUBE_CONTEXT) --namespace monitoring port-forward service/prometheus-operated 9090' \
	  '  kubectl --context $(KUBE_CONTEXT) --namespace monitoring port-forward service/kube-prometheus-stack-grafana 3000:80' \
	  '  npx tradewind --topology kind status' '  make demo TOPOLOGY=kind'
	@./scripts/grafana-login $(KUBE_CONTEXT)

tour: ## something to watch in Grafana after `make up` or `skaffold dev`: docs/tour.md (STEP=balancing|failure|scaling CLUSTER=name)
	@./scripts/install production
	@$(NODE) services/shop/tour/main.ts $(STEP)

down: ## remove that cluster, with all that is in it (CLUSTER=name)
	kind delete cluster --name $(CLUSTER)

cluster: ## one control plane and three workers by kind; nothing where it is there already (CLUSTER=name)
	@kind get clusters 2>/dev/null | grep -qx $(CLUSTER) || kind create cluster --name $(CLUSTER) --config kind-config.yaml

addons: ## what a cluster of yours may have: Strimzi's operator, the Prometheus operator, Grafana
	helm --kube-context $(KUBE_CONTEXT) upgrade --install strimzi-cluster-operator oci://quay.io/strimzi-helm/strimzi-kafka-operator --version $(STRIMZI) \
	  --namespace strimzi --create-namespace --values k8s/addons/strimzi.yaml --wait --timeout 10m
	helm --kube-context $(KUBE_CONTEXT) upgrade --install kube-prometheus-stack kube-prometheus-stack --repo https://prometheus-community.github.io/helm-charts \
	  --version $(PROMETHEUS_STACK) --namespace monitoring --create-namespace --values k8s/addons/kube-prometheus-stack.yaml --wait --timeout 10m

images: ## an image of each service, and one of command line, console and generator (needs Docker; TAG=dev)
	@set -e; for each in $(IMAGES); do \
	  folder=services/$$each; [ -d $$folder ] || folder=$$each; \
	  echo "tradewind/$$each:$(TAG)"; docker build --quiet --tag tradewind/$$each:$(TAG) --file $$folder/Dockerfile . >/dev/null; \
	done

sbom: ## what is in each image, as CycloneDX, in .sbom/ (TAG=dev)
	@./scripts/install production
	@$(NODE) platform/kubernetes/images/sbom.ts $(TAG) $(IMAGES)

install: ## the platform into the cluster, by its chart; kind's nodes are given the images first, unless LOAD_IMAGES=0 (VALUES=file TAG=dev)
	@[ "$(LOAD_IMAGES)" = 0 ] || { workers=$$(kind get nodes --name $(CLUSTER) | grep -v control-plane | paste -s -d , -); \
	  kind load docker-image --name $(CLUSTER) $${workers:+--nodes "$$workers"} $(IMAGES:%=tradewind/%:$(TAG)); }
	@kubectl --context $(KUBE_CONTEXT) apply --filename k8s/namespace.yaml
	@kubectl --context $(KUBE_CONTEXT) apply --server-side --force-conflicts --filename charts/operator/crds
	@helm dependency build $(CHART) >/dev/null
	helm --kube-context $(KUBE_CONTEXT) upgrade --install tradewind $(CHART) --namespace tradewind --create-namespace --wait --timeout 10m \
	  $(if $(filter-out dev,$(TAG)),--set global.image.tag=$(TAG)) $(if $(VALUES),--values $(VALUES))

run-operator: ## the operator on this machine, against your kubeconfig: docs/operator.md (CONTEXT=name NAMESPACE=name)
	@./scripts/install production
	@ADMIN_PORT=$${ADMIN_PORT:-9091} $(NODE) operator/main.ts

up-compose: ## Kafka, RabbitMQ, PostgreSQL in containers, each service a process: docs/compose.md (needs Docker; DATA=folder PORT=n PROJECT=name)
	@./scripts/install production
	@$(NODE) $(SMALL) services/shop/up-compose.ts

down-compose: ## remove those containers and their data (PROJECT=name)
	@./scripts/install production
	@$(NODE) $(SMALL) platform/compose/down.ts

demo-crash: ## kill -9 the platform at random moments of the load and check the ledger (ROUNDS=n SEED=n PORT=n DATA=folder)
	@./scripts/install production
	@$(NODE) $(SMALL) services/shop/demo/crash/main.ts

simulate: ## all services on virtual time, crashed by seed: docs/simulation.md (SEEDS=n, SEED=n replays one, MUTANTS=1 for planted bugs, COVERAGE=1)
	@./scripts/install $(if $(COVERAGE),complete,production)
	@$(if $(COVERAGE),node_modules/.bin/c8) $(NODE) services/shop/simulation/main.ts

packages: ## pack what is of use elsewhere: messages, events, log, tasks, event-store, chassis, resilience (INTO=folder)
	@./scripts/install complete
	@$(NODE) scripts/pack-blocks.ts $(INTO)
	@echo 'Install them all together: npm install $(abspath $(INTO))/tradewind-*.tgz'

test: ## the quick tests: all that needs neither a container nor a whole platform (ONLY=path)
	@./scripts/install complete
	@npm test --silent -- $(ONLY)
	@echo 'Not part of this target: whole platforms (make test-scenarios), real brokers (make test-brokers), packed packages (make test-packages), earlier releases (make compat).'

test-scenarios: ## the tests that start a whole platform, without containers (ONLY=path)
	@./scripts/install complete
	@npm run --silent test:scenarios -- $(ONLY)

test-brokers: ## the adapters against real servers, in containers that it starts and removes (needs Docker; ONLY=path BROKERS_SHORT=1)
	@./scripts/install complete
	@npm run --silent test:brokers -- $(ONLY)

test-packages: ## what is packed, installed elsewhere and used
	@./scripts/install complete
	@npm run --silent test:packages

test-insights: examples/insights/.venv/installed ## lint, types and tests of the listener in Python, examples/insights (needs Python 3.11 or newer)
	@cd examples/insights && .venv/bin/ruff format --check --quiet . && .venv/bin/ruff check . && .venv/bin/mypy && .venv/bin/pytest --quiet

examples/insights/.venv/installed: examples/insights/requirements.txt examples/insights/requirements-dev.txt
	@python3 -c 'import sys; sys.exit(sys.version_info < (3, 11))' || { echo 'This needs Python 3.11 or newer as python3.' >&2; exit 2; }
	@cd examples/insights && python3 -m venv --clear .venv && .venv/bin/pip install --quiet --no-compile --disable-pip-version-check --requirement requirements-dev.txt
	@touch $@

compat: compat-surface compat-behaviour ## programs that were written against a release still work: docs/compatibility.md

compat-surface: compat/node_modules/.installed ## today's APIs, messages, commands, variables, metrics, charts and exports contain each release's (alerts need helm)
	@./scripts/install complete
	@$(NODE) compat/surface/main.ts

compat-planted: compat/node_modules/.installed ## plant each kind of break in a copy of the source, and see that compat-surface names it (needs helm)
	@./scripts/install complete
	@$(NODE) compat/surface/planted/main.ts

compat-add: ## list a release and record its surface (needs helm and the git history; VERSION=0.3.0 COMMIT=hash)
	@./scripts/install complete
	@$(NODE) compat/surface/add.ts

compat/node_modules/.installed: compat/package.json
	@cd compat && npm install --include=optional --bin-links=true --dry-run=false --global=false --ignore-scripts --no-package-lock --no-audit --no-fund --loglevel=error >/dev/null
	@touch $@

compat-behaviour: ## clients and data folders of each release work on today's code (needs the git history)
	@./scripts/install complete
	@$(NODE) compat/behaviour/main.ts --testPathIgnorePatterns=/behaviour/rolling/

compat-rolling: ## the newest release beside today's code under load: a rolling upgrade, then a rollback; and a new step of the saga (LOAD=n)
	@./scripts/install complete
	@$(NODE) compat/behaviour/main.ts --runInBand compat/behaviour/rolling/

e2e: ## make each server and service fail under load, then check the ledger: docs/e2e.md (needs Docker, or TOPOLOGY=kind and `make up VALUES=charts/platform/values-failures.yaml`; ONLY=kafka-killed LOAD=n E2E_SHORT=1 E2E_KEEP=1)
	@./scripts/install complete
	@npm run --silent test:$(if $(filter kind,$(TOPOLOGY)),kind,e2e)

e2e-soak: ## faults at random, one after another (needs Docker; FAULTS=n SEED=n LOAD=n)
	@./scripts/install complete
	@ONLY=random-faults FAULTS=$(or $(FAULTS),200) npm run --silent test:e2e

e2e-failover: ## replace PostgreSQL's primary by its standby under load, a synchronous one in eight ways, and one that lags: docs/backups.md (ONLY=list-silent LOAD=n)
	@./scripts/install complete
	@$(NODE) e2e/postgres-failover/main.ts

e2e-restore: ## put each database back under load, then all, lose the log, and recover: docs/recovery.md (TOPOLOGY=embedded|compose ONLY=orders,all LOAD=n)
	@./scripts/install complete
	@$(NODE) e2e/restore/main.ts

e2e-own-system: ## the hotel from the tarball to a kind cluster that has Strimzi, then faults and changes under load: docs/deploy.md (CLUSTER=name ONLY=pod-killed E2E_KEEP=1)
	@./scripts/install complete
	@$(NODE) e2e/kind/own-system/main.ts

e2e-rate: ## the highest steady rate of orders that a topology keeps up with (TOPOLOGY=compose|kind; LOAD=n where to begin)
	@./scripts/install complete
	@$(NODE) $(if $(filter kind,$(TOPOLOGY)),e2e/kind/rate.ts,e2e/rate.ts)

release-check: ## the long checks: planted bugs and breaks, a rolling upgrade, failures on compose and on kind, each benchmark (CONTRIBUTING.md says what each part needs; PARTS=local,compose,kind)
	@PARTS='$(PARTS)' ./scripts/release-check

lint: ## types, eslint, arrows, dead code, stale documents
	@./scripts/install complete
	@npm run --silent lint

docs: ## write the generated documents (schemas, AsyncAPI, errors, features, configuration, dashboards, the benchmarks' pages, the shop's chart, Dockerfiles and skaffold.yaml, the charts' READMEs, the types of the import `tradewind`)
	@./scripts/install complete
	@$(NODE) scripts/docs-generator/generate.ts
	@$(NODE) bench/pages/main.ts
	@$(NODE) services/shop/cli.ts generate services/shop/system.ts
	@$(NODE) scripts/library.ts
	@./scripts/chart-readmes

schemas: ## write JSON schemas of the kinds that the charts make, as the running cluster has them, into charts/test/schemas (CLUSTER=name)
	@./scripts/install production
	@KUBE_CONTEXT=$(KUBE_CONTEXT) $(NODE) platform/kubernetes/schemas/main.ts

bench: ## measure against peers (ONLY=name; `brokers` needs Docker); writes bench/results and docs/benchmarks.md
	@./scripts/install production
	@cd bench && npm ci --no-audit --no-fund --loglevel=error >/dev/null && ../$(NODE) run.ts

figures: ## draw the dashboards' queries while a replica and a gateway fail, into docs/images (needs prometheus)
	@./scripts/install complete
	@cd bench && npm ci --no-audit --no-fund --loglevel=error >/dev/null && ../$(NODE) figures/main.ts

clean: ## remove installed packages and the demo's data (after down-compose: the containers' passwords are there)
	rm -rf node_modules bench/node_modules compat/node_modules packages/*/dist .cache .packages .tradewind .sbom examples/insights/.venv

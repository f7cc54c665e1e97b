# Each target installs the npm packages that it needs. `make` alone lists the common targets, and `make help-all` all.
SHELL := /bin/sh
.DEFAULT_GOAL := help
NODE := node_modules/.bin/node
# A small semi-space makes V8 collect young garbage sooner, which saves about 100 MB. A process that takes load gets one that fits the machine.
SMALL := --max-semi-space-size=6
export SEED SEEDS FROM ORDER TRACE THREADS MUTANTS ORDERS REPLICAS PORT DATA ONCE ROUNDS TOPOLOGY ONLY SCENARIO PROJECT KAFKA_CLIENT LISTENERS
# CLUSTER is the name of the kind cluster, and TAG is the tag of the images.
CLUSTER ?= tradewind
TAG ?= dev
KUBE_CONTEXT = kind-$(CLUSTER)
CLUSTER_UP = platform/cli/tradewind cluster up --context $(KUBE_CONTEXT)
# kind's kube-proxy requests no CPU. A busy node then gives it almost none, and Services lead to pods that are gone.
FAVOUR_PROXY = kubectl --context $(KUBE_CONTEXT) --namespace kube-system set resources daemonset --selector k8s-app=kube-proxy --requests cpu=50m >/dev/null
INTO ?= .packages
IMAGES := gateway orders customers inventory payments notifications order-history platform
CHART ?= charts/platform
export CLUSTER CONTEXT NAMESPACE
export DOCKER_BUILDKIT := 1
export SYSTEM LOAD READS E2E_KEEP E2E_SHORT E2E_LOGS KAFKA_PORT RABBITMQ_PORT RABBITMQ_MANAGEMENT_PORT POSTGRES_PORT

.PHONY: help help-all site demo start up tour run-operator down cluster addons images sbom install up-compose down-compose demo-crash e2e e2e-soak test-orms e2e-from-git e2e-skaffold e2e-rate simulate explore draw packages test test-slow test-frameworks test-scenarios release release-check soak test-registry test-brokers test-packages test-insights compat compat-programs compat-images compat-data compat-rollout lint docs schemas bench budget check figures clean

COMMON := demo|start|up|down|up-compose|simulate|check|test|lint|docs|e2e|bench|help-all
LIST = awk -F ':.*\#\# ' '/^($(1)):.*\#\# / { printf "  make %-17s %s\n", $$1, $$2 }' Makefile

help: ## list the common targets
	@$(call LIST,$(COMMON))

demo: ## play 2,000 orders through the example shop, check the ledger, and keep serving the console (ONCE=1 ORDERS=n REPLICAS=n SEED=n DATA=folder PORT=n TOPOLOGY=embedded|compose|kind)
	@./scripts/install production
	@platform/node/sized $(NODE) services/shop/demo/main.ts

start: ## start the example shop in one process, without generated orders (DATA=folder PORT=n)
	@./scripts/install production
	@$(NODE) $(SMALL) services/shop/start.ts

up: VALUES ?= k8s/values/tour.yaml
up: cluster addons images install ## run the example shop and its operator on Kubernetes: makes the targets cluster, addons, images and install (needs Docker, kind, kubectl, helm; CLUSTER=name, VALUES=file instead of k8s/values/tour.yaml)
	@printf '%s\n' 'The platform is up. In another terminal:' \
	  '  kubectl --context $(KUBE_CONTEXT) --namespace tradewind port-forward service/gateway 8080   # then http://127.0.0.1:8080/console' \
	  '  npx tradewind cluster forward --context $(KUBE_CONTEXT)   # Grafana and Prometheus' \
	  '  npx tradewind --topology kind status' '  make demo TOPOLOGY=kind'
	@echo 'services/shop/docs/tour.md has three things to watch in Grafana.'

tour: ## show failover, load balancing, the circuit breaker and more, after `make up` or `skaffold dev`: services/shop/docs/tour.md (STEP=name, or none for the list; CLUSTER=name)
	@./scripts/install production
	@$(NODE) services/shop/tour/main.ts $(STEP)

down: ## delete the kind cluster and all its data (CLUSTER=name)
	kind delete cluster --name $(CLUSTER)

cluster: ## create a kind cluster with one control plane and three workers, unless it exists (CLUSTER=name)
	@./scripts/install production
	@$(CLUSTER_UP) --only nodes --force

addons: ## install Strimzi, the Prometheus operator and Grafana in the kind cluster
	@./scripts/install production
	@$(CLUSTER_UP) --only addons

images: ## build an image for each service, and one for the command line, console, load generator and operator (needs Docker; TAG=dev)
	@set -e; for each in $(IMAGES); do \
	  folder=services/$$each; [ -d $$folder ] || folder=$$each; \
	  echo "tradewind/$$each:$(TAG)"; docker build --quiet --tag tradewind/$$each:$(TAG) --file $$folder/Dockerfile . >/dev/null; \
	done

sbom: ## write a CycloneDX bill of materials for each image to .sbom/ (TAG=dev)
	@./scripts/install production
	@$(NODE) platform/kubernetes/images/sbom.ts $(TAG) $(IMAGES)

install: ## load the images into the kind cluster, unless LOAD_IMAGES=0, and install the shop's Helm chart (VALUES=file TAG=dev)
	@[ "$(LOAD_IMAGES)" = 0 ] || { workers=$$(kind get nodes --name $(CLUSTER) | grep -v control-plane | paste -s -d , -); \
	  kind load docker-image --name $(CLUSTER) $${workers:+--nodes "$$workers"} $(IMAGES:%=tradewind/%:$(TAG)); }
	@$(FAVOUR_PROXY)
	@kubectl --context $(KUBE_CONTEXT) apply --server-side=false --filename k8s/namespace.yaml
	@kubectl --context $(KUBE_CONTEXT) apply --server-side --force-conflicts --filename charts/operator/crds
	@helm dependency build $(CHART) >/dev/null
	helm --kube-context $(KUBE_CONTEXT) upgrade --install tradewind $(CHART) --namespace tradewind --create-namespace --wait --timeout 10m \
	  $(if $(filter-out dev,$(TAG)),--set global.image.tag=$(TAG)) $(if $(VALUES),--values $(VALUES))

run-operator: ## run the operator on this machine, against a cluster of your kubeconfig: docs/operate/operator.md (CONTEXT=name NAMESPACE=name)
	@./scripts/install production
	@ADMIN_PORT=$${ADMIN_PORT:-9091} $(NODE) operator/main.ts

up-compose: ## start Kafka, RabbitMQ and PostgreSQL in containers, and each service as a process: docs/operate/compose.md (needs Docker; DATA=folder PORT=n PROJECT=name)
	@./scripts/install production
	@$(NODE) $(SMALL) services/shop/up-compose.ts

down-compose: ## remove the containers of up-compose and their data (PROJECT=name)
	@./scripts/install production
	@$(NODE) $(SMALL) platform/run/compose/down.ts

demo-crash: ## kill -9 the platform at random moments under load, and check the ledger (ROUNDS=n SEED=n PORT=n DATA=folder)
	@./scripts/install production
	@$(NODE) $(SMALL) services/shop/demo/crash/main.ts

simulate: ## run all services on virtual time, with faults chosen by a seed: docs/build/simulation.md (SEEDS=n, SEED=n replays one, MUTANTS=1 for planted bugs, COVERAGE=1)
	@./scripts/install $(if $(COVERAGE),complete,production)
	@$(if $(COVERAGE),node_modules/.bin/c8) $(NODE) scripts/simulate.ts

explore: ## search long for faults with drawn inputs, as `make test` does briefly: test/explore/README.md (ONLY=name RUNS=n SEED=n)
	@./scripts/install complete
	@EXPLORE=1 RUNS='$(or $(RUNS),$(SEEDS))' npm test --silent -- test/explore/$(ONLY)

draw: ## draw whole systems, play them under faults, and judge them by a model: test/drawn-systems/README.md (MINUTES=n SYSTEMS=n SEED=n TOPOLOGY=serve)
	@./scripts/install complete
	@$(NODE) test/drawn-systems/main.ts

packages: ## pack the reusable packages as npm tarballs: messages, log, tasks, event-store, chassis, resilience (INTO=folder)
	@./scripts/install complete
	@$(NODE) scripts/pack-blocks.ts $(INTO)
	@echo 'Install them all together: npm install $(abspath $(INTO))/tradewind-*.tgz'

test: ## run the quick tests, which need neither a container nor a whole platform (ONLY=path)
	@./scripts/install complete
	@npm test --silent -- $(or $(strip $(ONLY)),--config test/jest/quick.config.js)
	@echo 'Not part of this target: long simulations and charts (make test-slow), whole platforms (make test-scenarios), real brokers (make test-brokers), packed packages (make test-packages), earlier releases (make compat).'

check: ## lint, type-check and test what your change can reach: scripts/change/README.md (BASE=commit ALL=1)
	@./scripts/install complete
	@./scripts/check-change

test-slow: ## run the tests that make test leaves out for their length: many seeds, many processes, the charts
	@./scripts/install complete
	@npm test --silent -- --config test/jest/slow.config.js

test-scenarios: ## run the tests that start a whole platform, without containers (ONLY=path)
	@./scripts/install complete
	@npm run --silent test:scenarios -- $(ONLY)

test-brokers: ## test the adapters against real servers, in temporary containers (needs Docker; ONLY=path BROKERS_SHORT=1)
	@./scripts/install complete
	@npm run --silent test:brokers -- $(ONLY)

test-packages: ## pack the project, install it in other folders, and test it there
	@./scripts/install complete
	@npm run --silent test:packages

test-registry: scripts/package/tools/node_modules/.installed ## publish a release to a Verdaccio on loopback, and use it with npm, pnpm and Yarn
	@./scripts/install complete
	@npm run --silent test:registry

release: scripts/package/tools/node_modules/.installed test-registry ## check and pack tradewind and tradewind-runtime for a registry; it publishes nothing (INTO=folder)
	@$(NODE) scripts/package/release.ts $(INTO)

scripts/package/tools/node_modules/.installed: scripts/package/tools/package.json
	@cd scripts/package/tools && npm install --include=optional --bin-links=true --dry-run=false --global=false --no-package-lock --no-audit --no-fund --loglevel=error >/dev/null
	@touch $@

test-frameworks: ## install and build the manual's applications for Next.js, Hono and NestJS, and book a room in each
	@./scripts/install complete
	@npm run --silent test:packages -- --testMatch '**/test/packages/long/frameworks.test.ts'

test-orms: ## install pg, Drizzle, Kysely and Prisma, and run a projection, a query, a step and a start with each
	@./scripts/install complete
	@npm run --silent test:packages -- --testMatch '**/test/packages/long/orms.test.ts'

test-insights: examples/insights/.venv/installed ## lint, type-check and test examples/insights, the listener in Python (needs Python 3.15 or newer)
	@cd examples/insights && .venv/bin/ruff format --check --quiet . && .venv/bin/ruff check . && .venv/bin/mypy && .venv/bin/pytest --quiet

examples/insights/.venv/installed: examples/insights/requirements.txt examples/insights/requirements-dev.txt
	@python3 -c 'import sys; sys.exit(sys.version_info < (3, 15))' || { echo 'This needs Python 3.15 or newer as python3.' >&2; exit 2; }
	@cd examples/insights && python3 -m venv --clear .venv && .venv/bin/pip install --quiet --no-compile --disable-pip-version-check --requirement requirements-dev.txt
	@touch $@

compat: compat-programs compat-data compat-rollout ## check what an upgrade promises: docs/reference/compatibility.md

compat-programs: ## check the code and the names that 0.9.0 documented against the packed package (needs the git history)
	@./scripts/install complete
	@npm run --silent test:programs -- --testPathIgnorePatterns=/images.compat

compat-images: ## build and start the Dockerfiles and the chart that 0.9.0 generated, with the packed package (needs the git history, Docker and helm)
	@./scripts/install complete
	@npm run --silent test:programs -- compat/programs/images

compat-data: ## let each release store data, and open it with the current code (needs the git history; COMPAT_SHORT=1 takes only the newest release, TOPOLOGY=compose real brokers)
	@./scripts/install complete
	@$(NODE) compat/main.ts $(if $(filter compose,$(TOPOLOGY)),compat/data/shop,compat/data/)

compat-rollout: ## under load, upgrade the newest release under `serve`, or with TOPOLOGY=compose as services on Kafka and RabbitMQ (needs the git history; COMPAT_FENCE=1 starts from the newest release with an earlier format)
	@./scripts/install complete
	@COMPAT_SHORT=1 $(NODE) compat/main.ts compat/rollout/$(if $(filter compose,$(TOPOLOGY)),services,one-database)

e2e: CHOSEN = $(subst /, ,$(ONLY))
e2e: EXPERIMENT = $(wildcard e2e/experiments/$(firstword $(CHOSEN)).ts)
e2e: ## make each server and service fail under load, then check the ledger: docs/evidence/e2e.md (needs Docker, or TOPOLOGY=kind and `make up VALUES=charts/platform/values-failures.yaml`; ONLY=kafka-killed SYSTEM=hotel LOAD=n E2E_SHORT=1 E2E_KEEP=1); ONLY=name also runs an experiment: e2e/README.md
	@./scripts/install complete
	@$(if $(EXPERIMENT),ONLY=$(word 2,$(CHOSEN)) $(NODE) $(EXPERIMENT),npm run --silent test:$(if $(filter kind,$(TOPOLOGY)),kind,e2e))

e2e-soak: ## inject random faults under load, one after another (needs Docker; FAULTS=n SEED=n LOAD=n)
	@./scripts/install complete
	@ONLY=random-faults FAULTS=$(or $(FAULTS),200) npm run --silent test:e2e

e2e-from-git: ## install examples/tickets from its committed files as Argo CD would, hang a pod, and ask Prometheus for each panel (needs a kind cluster with addons; CLUSTER=name OTHER_HELM=path E2E_KEEP=1)
	@./scripts/install complete
	@$(NODE) e2e/kind/from-git/main.ts

e2e-skaffold: ## run examples/tickets from the tarball under `skaffold dev`, and time saved files: docs/operate/develop.md (needs skaffold, and a kind cluster without the shop; CLUSTER=name E2E_KEEP=1)
	@./scripts/install complete
	@VALUES='$(VALUES)' $(NODE) e2e/tickets/skaffold.ts

e2e-rate: ## find the highest rate of orders that a topology sustains (TOPOLOGY=compose|kind; LOAD=n is the first rate)
	@./scripts/install complete
	@$(NODE) $(if $(filter kind,$(TOPOLOGY)),e2e/kind/rate.ts,e2e/rate.ts)

release-check: ## check each promise once, in the topology where it can fail (CONTRIBUTING.md says what each part needs; PARTS=local,compose,kind)
	@PARTS='$(PARTS)' ./scripts/release-check

soak: ## run further seeds, planted bugs, repeats in other topologies and large runs, for hours (needs what release-check needs; PARTS=local,compose,kind)
	@PARTS='$(PARTS)' ./scripts/release-check soak

lint: ## check types, formatting, eslint's rules, imports between folders, dead code, generated files and event contracts
	@./scripts/install complete
	@npm run --silent lint

docs: ## write the generated files (schemas of messages and of SQL, AsyncAPI, errors, features, configuration, dashboards, the benchmarks' pages, the shop's chart, Dockerfiles and skaffold.yaml, the charts' values, the types of the import `tradewind`)
	@./scripts/install complete
	@$(NODE) scripts/docs-generator/generate.ts
	@$(NODE) scripts/sql-schema/main.ts
	@$(NODE) bench/pages/main.ts
	@$(NODE) services/shop/cli.ts generate services/shop/system.ts
	@$(NODE) scripts/library.ts
	@./scripts/chart-readmes
	@$(NODE) scripts/cloudnative-pg.ts

site: ## build the manual as a site with search into site/dist, and check its links
	@./scripts/install production
	@cd site && npm ci --no-audit --no-fund --loglevel=error >/dev/null && ../$(NODE) main.ts

schemas: ## copy the JSON schemas of the charts' resource kinds from the running cluster to charts/test/schemas (CLUSTER=name)
	@./scripts/install production
	@KUBE_CONTEXT=$(KUBE_CONTEXT) $(NODE) platform/kubernetes/schemas/main.ts

bench: ## run the benchmarks against comparable projects (ONLY=name; `brokers` needs Docker); writes bench/results and docs/evidence/benchmarks.md
	@./scripts/install production
	@cd bench && npm ci --no-audit --no-fund --loglevel=error >/dev/null && ../$(NODE) run.ts

budget: ## count the work of each feature, and compare it with its table: bench/budget/README.md (needs Docker, unless TOPOLOGY=serve; ONLY=feature FULL=1 WRITE=1 WHY=reason)
	@./scripts/install complete
	@$(NODE) bench/budget/main.ts

figures: ## plot the dashboards' queries while a replica and a gateway fail, into docs/images (needs prometheus)
	@./scripts/install complete
	@cd bench && npm ci --no-audit --no-fund --loglevel=error >/dev/null && ../$(NODE) figures/main.ts

help-all: ## list all targets
	@$(call LIST,[a-z0-9-]+)

clean: ## remove installed packages, build output and the demo's data (run down-compose first: the containers' passwords are in that data)
	rm -rf node_modules bench/node_modules site/node_modules dist site/dist site/.cache scripts/package/tools/node_modules packages/*/dist .cache .packages .tradewind .sbom examples/insights/.venv

# Written by `tradewind generate` (fb012444). Once you edit it, it is left alone.
# Every service's Dockerfile comes from services/shop/deploy/Dockerfile.template, so that the images share their first layers. Each
# service has its own copy, because a Dockerfile cannot include another, and so that `docker build --file services/NAME/Dockerfile .`
# needs no build argument.

# skaffold takes the sources of COPY for an image's files, and syncs a saved file to each image that has it. So only what
# this service can load is copied.
FROM node:26-trixie-slim AS code
WORKDIR /app
COPY packages packages
COPY platform/bundle platform/bundle
COPY platform/library/declare platform/library/declare
COPY platform/kubernetes/restart platform/kubernetes/restart
COPY services/contracts services/contracts
COPY services/shop/manifest.json services/shop/
COPY services/inventory services/inventory
RUN chmod -R a+rX,go-w .

# The folders with a main.ts are the services. That excludes services/shop, which would pull in the whole platform.
FROM node:26-trixie-slim AS manifests
WORKDIR /app
COPY package.json package-lock.json .npmrc ./
RUN --mount=type=bind,target=/context cd /context \
 && printf -- '--workspace %s\n' $(dirname services/*/main.ts) >/workspaces \
 && find . -name package.json -exec cp --parents --target-directory=/app {} + \
 && chmod -R a+rX,go-w /app

# The npm packages of all services and the bundler, in one layer that is rebuilt when a package.json or the lock file changes. Files that
# only editors and tests read are removed.
FROM node:26-trixie-slim AS modules
WORKDIR /app
COPY --from=manifests /app .
COPY --from=manifests /workspaces /workspaces
RUN --mount=type=cache,target=/root/.npm \
    npm ci --omit=dev --include-workspace-root=false $(cat /workspaces) --workspace platform/bundle --no-audit --no-fund --loglevel=error \
 && find . -regex '.*\.\(map\|d\.[cm]?ts\)' -delete \
 && rm -rf node_modules/*/test node_modules/*/docs node_modules/zod/src \
 && rm -rf platform package-lock.json .npmrc

# What a bundle cannot hold: migrations, the files of the API's page, and binary code. Each package keeps its licence, and its package.json
# for scanners.
FROM modules AS files
COPY --from=code /app/packages packages
RUN rm -rf node_modules/esbuild node_modules/@esbuild node_modules/.bin node_modules/@tradewind node_modules/tradewind services operator \
 && find . -type f ! -name package.json ! -iname 'licen[cs]e*' ! -iname 'notice*' ! -name '*.sql' ! -name '*.wasm' ! -path '*/@node-rs/*' \
      ! -path './packages/gateway/express/docs/*' ! -regex '.*/swagger-ui-dist/\(swagger-ui\.css\|swagger-ui-bundle\.js\|favicon.*\)' -delete \
 && find . -type d -empty -delete

# Each main.ts of the service becomes a link into its bundle.
FROM modules AS bundled
COPY --from=code /app/platform/bundle platform/bundle
COPY --from=code /app/platform/library platform/library
COPY --from=code /app/packages packages
COPY --from=code /app/services/contracts services/contracts
COPY --from=code /app/services/inventory services/inventory
RUN node platform/bundle/main.ts service $(find services/inventory -name main.ts) \
 && find services/inventory -type f -name '*.ts' -delete \
 && find services/inventory -type d -empty -delete

# Fills the compile cache, for a faster start. Node.js reuses the cache for the same user, version and flags.
FROM bundled AS compiled
USER 1000:1000
RUN NODE_COMPILE_CACHE=/tmp/compiled node --max-semi-space-size=6 platform/.bundles/service/compile.mjs

# For `skaffold dev` only. The user owns the files, so that skaffold can replace changed ones. A pod starts from the bundle, and restarts
# from the source after a change. The compile cache has both: without its settings, the service ends as soon as it is loaded.
FROM node:26-trixie-slim AS development
ENV NODE_ENV=production NODE_COMPILE_CACHE=/app/.compiled TRADEWIND_BUNDLES=/app/platform/.bundles
WORKDIR /app
COPY --from=modules --chown=1000:1000 /app .
COPY --from=code --chown=1000:1000 /app .
COPY --from=bundled /app/platform/.bundles platform/.bundles
COPY --from=compiled --chown=1000:1000 /tmp/compiled .compiled
USER 1000:1000
RUN sh platform/kubernetes/restart/compile --max-semi-space-size=6 \
 && ! node --max-semi-space-size=6 --import ./packages/log/kafka/kafkajs/broker-connection.ts --import ./packages/host/tracing/sdk/from-environment.ts \
      services/inventory/main.ts 2>/dev/null
EXPOSE 8080 9090
ENTRYPOINT ["node"]
CMD ["--max-semi-space-size=6", "platform/kubernetes/restart/main.ts", "services/inventory/main.ts", "packages", "services/contracts", "services/shop", "services/inventory"]

FROM node:26-trixie-slim
ENV NODE_ENV=production NODE_COMPILE_CACHE=/app/.compiled
WORKDIR /app
COPY --from=files /app .
COPY --from=code /app/services/shop/manifest.json services/shop/
COPY --from=bundled /app/services/inventory services/inventory
COPY --from=bundled /app/platform/.bundles platform/.bundles
COPY --from=compiled /tmp/compiled .compiled
USER 1000:1000
EXPOSE 8080 9090
ENTRYPOINT ["node"]
CMD ["--max-semi-space-size=6", "services/inventory/main.ts"]
LABEL org.opencontainers.image.title="tradewind/inventory" org.opencontainers.image.description="Products and their stock"

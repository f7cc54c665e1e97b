# Written by `tradewind generate` (b8d806da). Once you edit it, it is left alone.
# Every service's Dockerfile comes from services/shop/deploy/Dockerfile.template, so that the images share all layers but the last. Each
# service has its own copy, because a Dockerfile cannot include another, and so that `docker build --file services/NAME/Dockerfile .`
# needs no build argument.
FROM node:24-bookworm-slim AS code
WORKDIR /app
COPY . .
RUN chmod -R a+rX,go-w .

# The folders with a main.ts are the services. That excludes services/shop, which would pull in the whole platform.
FROM code AS manifests
RUN printf -- '--workspace %s\n' $(dirname services/*/main.ts) >/workspaces \
 && find . -type f ! -name package.json ! -name package-lock.json ! -name .npmrc -delete

# The npm packages of all services, in one layer that is rebuilt when a package.json or the lock file changes. Files that only editors
# and tests read are removed.
FROM node:24-bookworm-slim AS modules
WORKDIR /app
COPY --from=manifests /app .
COPY --from=manifests /workspaces /workspaces
RUN --mount=type=cache,target=/root/.npm \
    npm ci --omit=dev --include-workspace-root=false $(cat /workspaces) --no-audit --no-fund --loglevel=error \
 && find . -regex '.*\.\(map\|d\.[cm]?ts\)' -delete \
 && rm -rf node_modules/*/test node_modules/*/docs node_modules/zod/src \
 && rm -rf platform package-lock.json .npmrc

# For `skaffold dev` only. The user owns the files, so that skaffold can replace changed ones; the process then restarts.
FROM node:24-bookworm-slim AS development
ENV NODE_ENV=production
WORKDIR /app
COPY --from=modules --chown=1000:1000 /app .
COPY --from=code --chown=1000:1000 /app .
USER 1000:1000
EXPOSE 8080 9090
ENTRYPOINT ["node"]
CMD ["--max-semi-space-size=6", "platform/kubernetes/restart/main.ts", "services/payments/main.ts", "packages", "services/contracts", "services/shop", "services/payments"]

# Fills the compile cache, for a faster start. Node.js reuses the cache for the same user, version and flags. The service loads its
# modules here, and then exits at its first missing setting.
FROM node:24-bookworm-slim AS compiled
ENV NODE_ENV=production NODE_COMPILE_CACHE=/tmp/compiled
WORKDIR /app
COPY --from=modules /app .
COPY --from=code /app/packages packages
COPY --from=code /app/services/contracts services/contracts
COPY --from=code /app/services/shop/manifest.json services/shop/
COPY --from=code /app/services/payments services/payments
USER 1000:1000
# Two modules are imported explicitly, because the service loads them only after its settings. A single file that is missing from the
# cache would load the compiler into memory.
RUN node --max-semi-space-size=6 --import ./packages/log/kafka/kafkajs/broker-connection.ts \
      --import ./packages/chassis/http/express/pages.ts services/payments/main.ts 2>/dev/null; [ "$(find "$NODE_COMPILE_CACHE" -type f | wc -l)" -gt 100 ]

FROM node:24-bookworm-slim
ENV NODE_ENV=production NODE_COMPILE_CACHE=/app/.compiled
WORKDIR /app
COPY --from=modules /app .
COPY --from=code /app/packages packages
COPY --from=code /app/services/contracts services/contracts
COPY --from=code /app/services/shop/manifest.json services/shop/
COPY --from=code /app/services/payments services/payments
COPY --from=compiled /tmp/compiled .compiled
USER 1000:1000
EXPOSE 8080 9090
ENTRYPOINT ["node"]
CMD ["--max-semi-space-size=6", "services/payments/main.ts"]
LABEL org.opencontainers.image.title="tradewind/payments" org.opencontainers.image.description="Charges an order once, and refunds it once"

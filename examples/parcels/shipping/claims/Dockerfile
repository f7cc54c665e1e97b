FROM node:26-trixie-slim
ENV NODE_ENV=production
WORKDIR /app
COPY --chown=1000:1000 package.json ./
RUN npm install --no-audit --no-fund
COPY --chown=1000:1000 app.js ./
USER 1000:1000
CMD ["node", "app.js"]

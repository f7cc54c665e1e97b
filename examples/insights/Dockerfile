FROM debian:trixie-slim AS python
RUN apt-get update \
 && apt-get install --yes --no-install-recommends python3 \
 && rm -rf /var/lib/apt/lists/*

FROM python AS packages
RUN apt-get update && apt-get install --yes --no-install-recommends python3-venv
COPY requirements.txt .
RUN python3 -m venv /opt/venv \
 && /opt/venv/bin/pip install --no-cache-dir --only-binary :all: --requirement requirements.txt
COPY insights /app/insights
RUN chmod -R a+rX /app

FROM python
ENV DATA_DIR=/data PYTHONUNBUFFERED=1
RUN install -d -o 1000 -g 1000 /data
COPY --from=packages /opt/venv /opt/venv
COPY --from=packages /app /app
WORKDIR /app
USER 1000:1000
EXPOSE 8080
ENTRYPOINT ["/opt/venv/bin/python", "-m", "insights"]
LABEL org.opencontainers.image.title="tradewind/insights" org.opencontainers.image.description="Sales a minute and best sellers"

FROM debian:trixie-slim AS python
RUN apt-get update \
 && apt-get install --yes --no-install-recommends python3 \
 && rm -rf /var/lib/apt/lists/*

FROM python AS packages
RUN apt-get update && apt-get install --yes --no-install-recommends python3-venv
COPY requirements.txt .
RUN python3 -m venv /opt/venv \
 && /opt/venv/bin/pip install --no-cache-dir --only-binary :all: --requirement requirements.txt

FROM python
COPY --from=packages /opt/venv /opt/venv
COPY --chown=1000:1000 app.py /app/
# This file outlives a crash, but not its pod. A real program keeps its keys in a database that its replicas share.
ENV ROUTING_FILE=/tmp/routing.db
USER 1000:1000
# As a container's first process, Python would ignore SIGTERM.
STOPSIGNAL SIGINT
CMD ["/opt/venv/bin/python", "/app/app.py"]

"""Runs the consumer and the server until SIGTERM or SIGINT."""

import logging
import os
import signal
import sqlite3
import sys
from contextlib import closing
from threading import Event, Thread

from confluent_kafka import KafkaException

from .consumer import consume
from .events import UnknownVersionError
from .server import create_server
from .settings import Settings, SettingsError, read_settings
from .store import Store


def run(settings: Settings) -> None:
    stopping = Event()
    for each in (signal.SIGTERM, signal.SIGINT):
        signal.signal(each, lambda *_: stopping.set())
    settings.database.parent.mkdir(parents=True, exist_ok=True)
    with closing(Store(settings.database)) as store:
        store.create_tables()
        server = create_server(settings.host, settings.port, settings.database)
        Thread(target=server.serve_forever, daemon=True).start()
        logging.info("listening on port %d", server.server_port)
        consume(settings.kafka, store, stopping)


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
    try:
        run(read_settings(os.environ))
    except (SettingsError, UnknownVersionError, KafkaException, sqlite3.Error, OSError) as error:
        print(f"insights: {error}", file=sys.stderr)
        sys.exit(2)

"""Runs the whole program against the broker that is built into librdkafka, which needs no container."""

import json
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.request import urlopen

from confluent_kafka import Producer

from insights.events import TOPIC

from .records import cancelled, confirmed, placed

COMMAND = [sys.executable, "-m", "insights"]
FOLDER = Path(__file__).parents[1]


@contextmanager
def running(brokers: str, data: Path) -> Iterator[Callable[[], Any]]:
    """Starts the program, yields a function that reads its totals, and ends it with SIGKILL."""
    env = {"KAFKA_BROKERS": brokers, "DATA_DIR": str(data), "HOST": "127.0.0.1", "PORT": "0"}
    with subprocess.Popen(COMMAND, cwd=FOLDER, env=env, stderr=subprocess.PIPE, text=True) as process:
        try:
            assert process.stderr
            port = int(process.stderr.readline().split()[-1])

            def read_totals() -> Any:
                with urlopen(f"http://127.0.0.1:{port}/insights/totals") as response:
                    return json.load(response)

            yield read_totals
        finally:
            process.kill()


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.005)


def test_each_event_is_counted_once_across_kills_and_duplicates(tmp_path: Path) -> None:
    producer = Producer({"test.mock.num.brokers": 1})
    [broker] = producer.list_topics(TOPIC, timeout=10).brokers.values()
    brokers = f"{broker.host}:{broker.port}"

    def publish_and_kill(first: int) -> None:
        for number in range(first, first + 1_000):
            order = f"o-{number}"
            values = [placed(order, lamp=1), cancelled(order) if number % 10 == 0 else confirmed(order, 100)]
            for value in values * (2 if number % 4 == 0 else 1):
                producer.produce(TOPIC, value, order.encode())
        producer.flush()
        with running(brokers, tmp_path) as read_totals:
            wait_until(lambda: read_totals()["orders"]["placed"] > first)

    producer.produce(TOPIC, b"no event")
    for first in (0, 1_000, 2_000):
        publish_and_kill(first)
    expected = {
        "orders": {"placed": 3_000, "confirmed": 2_700, "cancelled": 300},
        "sales": {"EUR": 270_000},
        "skipped": {"duplicates": 1_500, "unreadable": 1},
    }
    with running(brokers, tmp_path) as read_totals:
        wait_until(lambda: read_totals() == expected)


def test_a_missing_setting_is_one_line_and_exit_code_2() -> None:
    ended = subprocess.run(COMMAND, cwd=FOLDER, env={}, capture_output=True, text=True, check=False)
    assert (ended.returncode, ended.stderr) == (2, "insights: KAFKA_BROKERS is not set\n")

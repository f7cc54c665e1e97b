"""Reads the topic into the store."""

import logging
import time
from collections.abc import Mapping
from threading import Event as Flag

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Message, TopicPartition

from .events import TOPIC, Event, UnreadableError, decode
from .store import Store

log = logging.getLogger(__name__)

BATCH_SIZE = 500
PARTITIONS_CHECKED_EVERY_SECONDS = 30


def consume(kafka: Mapping[str, str], store: Store, stopping: Flag) -> None:
    """Reads until `stopping` is set, from the store's offsets or else from the beginning.

    The process assigns all partitions to itself and does not subscribe. Its database needs all of them, and a restart
    need not wait for the session of a killed predecessor. The group's offsets only show the lag to operators.
    """
    options = {"enable.auto.commit": False, "auto.offset.reset": "earliest", "queued.max.messages.kbytes": 8_192}
    consumer = Consumer({**kafka, **options})
    try:
        check_at = 0.0
        while not stopping.is_set():
            if time.monotonic() >= check_at:
                found = _assign_new_partitions(consumer, store)
                check_at = time.monotonic() + (PARTITIONS_CHECKED_EVERY_SECONDS if found else 1)
            offsets = _apply(consumer.consume(BATCH_SIZE, timeout=0.2), store)
            if offsets:
                consumer.commit(offsets=[TopicPartition(TOPIC, *each) for each in offsets.items()], asynchronous=True)
    finally:
        consumer.close()


def _assign_new_partitions(consumer: Consumer, store: Store) -> bool:
    """Returns whether Kafka listed the partitions. It cannot while it is down or does not know the user yet."""
    try:
        topic = consumer.list_topics(TOPIC, timeout=5).topics[TOPIC]
        if topic.error:
            raise KafkaException(topic.error)
    except KafkaException as error:
        log.warning("%s cannot be read yet: %s", TOPIC, error)
        return False
    new = sorted(set(topic.partitions) - {each.partition for each in consumer.assignment()})
    if new:
        stored = store.offsets()
        log.info("reading the partitions %s of %s; stored offsets: %s", new, TOPIC, stored)
        consumer.incremental_assign([TopicPartition(TOPIC, each, stored.get(each, OFFSET_BEGINNING)) for each in new])
    return True


def _apply(messages: list[Message], store: Store) -> dict[int, int]:
    """Stores the events of a batch, and returns the next offset to read, by partition."""
    events: list[Event] = []
    offsets: dict[int, int] = {}
    unreadable = 0
    for message in messages:
        error, partition, offset = message.error(), message.partition(), message.offset()
        if error and error.fatal():
            raise KafkaException(error)
        if error or partition is None or offset is None:
            log.warning("Kafka reports: %s", error)
            continue
        offsets[partition] = offset + 1
        try:
            if event := decode(message.value()):
                events.append(event)
        except UnreadableError as fault:
            log.error("the record %s/%d@%d is skipped: %s", TOPIC, partition, offset, fault)
            unreadable += 1
    if offsets:
        store.apply(events, offsets, unreadable)
    return offsets

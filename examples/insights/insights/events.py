"""Decodes the three events that insights needs, as the channel tradewind.orders of docs/asyncapi.json has them."""

import json
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

TOPIC = "tradewind.orders"

PLACED = "tradewind.order.placed"
CONFIRMED = "tradewind.order.confirmed"
CANCELLED = "tradewind.order.cancelled"

# The log keeps each event as it was written. Both versions of PLACED have the fields that are read here.
KNOWN_VERSIONS = {PLACED: ("1", "2"), CONFIRMED: ("1",), CANCELLED: ("1",)}


class UnreadableError(Exception):
    """The record is not an event, or lacks a field that its schema requires."""


class UnknownVersionError(Exception):
    """The event is newer than this program. To skip it would make the totals wrong."""


@dataclass(frozen=True)
class Placed:
    id: str
    order_id: str
    # Each line has a product's id and a quantity.
    lines: tuple[tuple[str, int], ...]


@dataclass(frozen=True)
class Confirmed:
    id: str
    order_id: str
    minute: str
    currency: str
    # In minor units, such as cents.
    amount: int


@dataclass(frozen=True)
class Cancelled:
    id: str
    order_id: str


Event = Placed | Confirmed | Cancelled


def decode(value: bytes | None) -> Event | None:
    """Returns the event in a record's value, or None if it is of a type that insights does not need."""
    try:
        envelope = json.loads(value or b"")
        name, _, version = _field(envelope, "type", str).rpartition(".v")
        if name not in KNOWN_VERSIONS:
            return None
        if version not in KNOWN_VERSIONS[name]:
            raise UnknownVersionError(f"{name}.v{version} is newer than this program: upgrade insights")
        return _to_event(name, envelope)
    except ValueError as error:
        raise UnreadableError(str(error)) from error


def _to_event(name: str, envelope: Any) -> Event:
    data = _field(envelope, "data", dict)
    event_id, order_id = _field(envelope, "id", str), _field(data, "orderId", str)
    if name == PLACED:
        lines = _field(data, "lines", list)
        return Placed(
            event_id, order_id, tuple((_field(line, "productId", str), _field(line, "quantity", int)) for line in lines)
        )
    if name == CONFIRMED:
        total = _field(data, "total", dict)
        minute = datetime.fromisoformat(_field(envelope, "time", str)).astimezone(UTC).strftime("%Y-%m-%dT%H:%M:00Z")
        return Confirmed(event_id, order_id, minute, _field(total, "currency", str), _field(total, "amount", int))
    return Cancelled(event_id, order_id)


def _field[T](holder: object, name: str, kind: type[T]) -> T:
    value = holder.get(name) if isinstance(holder, dict) else None
    if not isinstance(value, kind):
        raise ValueError(f"{name} is missing or not of the type {kind.__name__}")
    return value

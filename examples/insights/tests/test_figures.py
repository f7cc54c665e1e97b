from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from insights.events import Event, decode
from insights.server import answer
from insights.store import Store

from .records import cancelled, confirmed, placed


@pytest.fixture
def store(tmp_path: Path) -> Iterator[Store]:
    with closing(Store(tmp_path / "insights.db")) as opened:
        opened.create_tables()
        yield opened


def events(*values: bytes) -> list[Event]:
    return [event for value in values if (event := decode(value))]


def test_sales_are_summed_by_the_minute_of_confirmation_and_by_currency(store: Store) -> None:
    later = confirmed("d", 5, time="2026-03-01T10:01:00.000Z")
    store.apply(events(confirmed("a", 100), confirmed("b", 20), confirmed("c", 7, "JPY"), later), {})
    assert answer("/insights/sales", store)[1]["items"] == [
        {"minute": "2026-03-01T10:01:00Z", "currency": "EUR", "orders": 1, "amount": 5},
        {"minute": "2026-03-01T10:00:00Z", "currency": "EUR", "orders": 2, "amount": 120},
        {"minute": "2026-03-01T10:00:00Z", "currency": "JPY", "orders": 1, "amount": 7},
    ]
    assert store.totals()["sales"] == {"EUR": 125, "JPY": 7}


def test_only_confirmed_orders_make_best_sellers(store: Store) -> None:
    store.apply(events(placed("a", lamp=1, rope=2, mug=1), placed("b", version=1, lamp=3), placed("c", rope=9)), {})
    store.apply(events(confirmed("a", 1), confirmed("b", 1), cancelled("c"), placed("open", mug=9)), {})
    assert answer("/insights/best-sellers?limit=2", store)[1]["items"] == [
        {"productId": "lamp", "units": 4},
        {"productId": "rope", "units": 2},
    ]


def test_an_event_that_the_log_has_twice_is_counted_once(store: Store) -> None:
    order = events(placed("a", lamp=2), confirmed("a", 100))
    store.apply([order[0], *order, *order], {})
    assert store.totals() == {
        "orders": {"placed": 1, "confirmed": 1, "cancelled": 0},
        "sales": {"EUR": 100},
        "skipped": {"duplicates": 3, "unreadable": 0},
    }
    assert store.best_sellers(1) == [{"productId": "lamp", "units": 2}]


def test_a_batch_that_fails_leaves_nothing_and_can_be_applied_again(store: Store) -> None:
    def failing() -> Iterator[Event]:
        yield from events(confirmed("a", 100))
        raise OSError

    with pytest.raises(OSError, match=r"^$"):
        store.apply(failing(), {0: 2})
    assert (store.offsets(), store.totals()["sales"]) == ({}, {})
    store.apply(events(confirmed("a", 100)), {0: 2})
    assert (store.offsets(), store.totals()["sales"]) == ({0: 2}, {"EUR": 100})


@pytest.mark.parametrize(
    ("target", "status"),
    [("/insights/profit", 404), *((f"/insights/sales?limit={limit}", 422) for limit in ("0", "10001", "x", "%C2%B2"))],
)
def test_a_bad_request_gets_a_problem(store: Store, target: str, status: int) -> None:
    given, body = answer(target, store)
    assert given == body["status"] == status

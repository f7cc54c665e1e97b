"""Keeps the figures in SQLite.

Each event is counted once for two reasons. The offsets are committed in the transaction of the figures, so a crash
neither loses nor repeats a record. The ids of counted events are kept, since the log may hold an event twice.
"""

import sqlite3
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import assert_never

from .events import Cancelled, Confirmed, Event, Placed

SCHEMA = """
pragma journal_mode = wal;
create table if not exists offsets (partition integer primary key, next integer not null);
create table if not exists seen (id text primary key) without rowid;
create table if not exists counts (name text primary key, count integer not null);
create table if not exists open_lines (order_id text not null, product_id text not null, quantity integer not null);
create index if not exists open_lines_by_order on open_lines (order_id);
create table if not exists sales (
  minute text, currency text, orders integer not null, amount integer not null, primary key (minute, currency)
);
create table if not exists products (product_id text primary key, units integer not null);
"""


class Store:
    """A connection to the SQLite database, for use by one thread."""

    def __init__(self, file: Path) -> None:
        self._db = sqlite3.connect(file)
        self._db.row_factory = sqlite3.Row

    def create_tables(self) -> None:
        self._db.executescript(SCHEMA)

    def close(self) -> None:
        self._db.close()

    def offsets(self) -> dict[int, int]:
        """Returns the next offset to read, by partition."""
        return dict(self._db.execute("select partition, next from offsets"))

    def apply(self, events: Iterable[Event], offsets: Mapping[int, int], unreadable: int = 0) -> None:
        """Counts the events and moves the offsets, all or nothing."""
        with self._db:
            for event in events:
                if self._db.execute("insert or ignore into seen values (?)", [event.id]).rowcount:
                    self._fold(event)
                else:
                    self._count("duplicates")
            self._count("unreadable", unreadable)
            self._db.executemany("insert or replace into offsets values (?, ?)", offsets.items())

    def totals(self) -> dict[str, object]:
        """Returns `orders` and `sales`, named as in the ledger, and the numbers of skipped records."""
        with self._db:
            self._db.execute("begin")  # Both queries see the same commit.
            counts = dict(self._db.execute("select name, count from counts"))
            sales = dict(self._db.execute("select currency, sum(amount) from sales group by currency"))
        return {
            "orders": {name: counts.get(name, 0) for name in ("placed", "confirmed", "cancelled")},
            "sales": sales,
            "skipped": {name: counts.get(name, 0) for name in ("duplicates", "unreadable")},
        }

    def sales_by_minute(self, limit: int) -> list[dict[str, object]]:
        query = "select minute, currency, orders, amount from sales order by minute desc, currency limit ?"
        return [dict(row) for row in self._db.execute(query, [limit])]

    def best_sellers(self, limit: int) -> list[dict[str, object]]:
        query = "select product_id as productId, units from products order by units desc, product_id limit ?"
        return [dict(row) for row in self._db.execute(query, [limit])]

    def _fold(self, event: Event) -> None:
        match event:
            case Placed():
                self._count("placed")
                lines = [(event.order_id, product_id, quantity) for product_id, quantity in event.lines]
                self._db.executemany("insert into open_lines values (?, ?, ?)", lines)
            case Confirmed():
                self._count("confirmed")
                self._sell(event)
                self._db.execute("delete from open_lines where order_id = ?", [event.order_id])
            case Cancelled():
                self._count("cancelled")
                self._db.execute("delete from open_lines where order_id = ?", [event.order_id])
            case _:
                assert_never(event)

    def _sell(self, event: Confirmed) -> None:
        """Adds a sale. The order's lines are stored by now, since one order's events share a key and stay in order."""
        self._db.execute(
            """insert into sales values (?, ?, 1, ?)
               on conflict (minute, currency) do update set orders = orders + 1, amount = amount + excluded.amount""",
            [event.minute, event.currency, event.amount],
        )
        self._db.execute(
            """insert into products select product_id, quantity from open_lines where order_id = ?
               on conflict (product_id) do update set units = units + excluded.units""",
            [event.order_id],
        )

    def _count(self, name: str, by: int = 1) -> None:
        self._db.execute(
            "insert into counts values (?, ?) on conflict (name) do update set count = count + excluded.count",
            [name, by],
        )

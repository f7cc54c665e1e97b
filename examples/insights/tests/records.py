"""Makes the values of records as the service orders writes them."""

import json


def record(kind: str, order_id: str, time: str = "2026-03-01T10:00:59.999Z", **data: object) -> bytes:
    envelope = {"id": f"{order_id}-{kind}", "type": f"tradewind.order.{kind}", "time": time}
    return json.dumps({**envelope, "data": {"orderId": order_id, **data}}).encode()


def placed(order_id: str, version: int = 2, **quantities: int) -> bytes:
    lines = [{"productId": product_id, "quantity": quantity} for product_id, quantity in quantities.items()]
    return record(f"placed.v{version}", order_id, lines=lines)


def confirmed(order_id: str, amount: int, currency: str = "EUR", time: str = "2026-03-01T10:00:59.999Z") -> bytes:
    return record("confirmed.v1", order_id, time, total={"amount": amount, "currency": currency})


def cancelled(order_id: str) -> bytes:
    return record("cancelled.v1", order_id)

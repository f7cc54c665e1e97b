"""Hooks and checks that teach schemathesis about this API. schemathesis.toml loads them."""

import itertools
from collections.abc import Mapping
from urllib.parse import quote

import schemathesis

REFUSED_FORMS = ("request-invalid", "malformed-json", "media-type-unsupported", "idempotency-key-missing")

# These rules are not in the document's schemas. Each is known by a part of its refusal.
UNWRITTEN_RULES = (
    # Not every language's patterns can express these.
    "visible character",
    "An id is a text of",
    "holds the character NUL",
    # These depend on the topic's events, and on another field.
    "This topic has no such type",
    "Give either ids or all",
)
# A longer query may pass the limit on headers. The server then answers 431 before it knows the operation.
MAX_QUERY_BYTES = 12_000

calls = itertools.count(1)


@schemathesis.hook
def before_call(ctx, case, kwargs):
    """Adjusts generated requests, so that most get past the first checks and reach the business logic."""
    call = next(calls)
    cursor = case.query.get("cursor") if isinstance(case.query, Mapping) else None
    if isinstance(cursor, str) and len(quote(cursor, errors="replace")) > MAX_QUERY_BYTES:
        case.query["cursor"] = "x" * min(len(cursor), MAX_QUERY_BYTES)
    if case.meta is None or not case.meta.generation.mode.is_positive:
        return
    # Most requests get a new key: with the same few keys, nearly every request would be `idempotency-key-reused`.
    if case.headers and "Idempotency-Key" in case.headers and call % 4:
        case.headers["Idempotency-Key"] = f"{case.headers['Idempotency-Key'][:100]}-{call}"
    # Most requests lose their random `If-Match`, which would match no version.
    if case.headers and "If-Match" in case.headers and call % 4:
        del case.headers["If-Match"]
    # Half of the orders are new, and name the customer and products that the script `run` registers.
    if case.operation.definition.raw.get("operationId") == "placeOrder" and isinstance(case.body, dict) and call % 4 > 1:
        case.body.pop("orderId", None)
        case.body |= {"customerId": "0", "lines": [{**line, "productId": str(at)} for at, line in enumerate(case.body["lines"][:3])]}
    # Most reads get a low `minVersion`, because a read waits 2 s for a version that does not exist yet.
    if case.query and "minVersion" in case.query and call % 8:
        case.query["minVersion"] = 1 + call % 2


@schemathesis.check
def valid_by_schema_is_valid(ctx, response, case):
    """A request that fits the OpenAPI schemas may be refused for its content, but not for its form."""
    if case.meta is None or not case.meta.generation.mode.is_positive:
        return
    if "problem+json" not in response.headers.get("content-type", [""])[0]:
        return
    problem = response.json()
    unwritten = all(any(rule in error["detail"] for rule in UNWRITTEN_RULES) for error in problem.get("errors", [{"detail": ""}]))
    if problem["code"] in REFUSED_FORMS and not unwritten:
        raise AssertionError(f"the document allows what is refused as {problem['code']}: {problem.get('errors', problem.get('detail'))}")

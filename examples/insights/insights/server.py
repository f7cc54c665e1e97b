"""Serves the figures. It checks no token: the gateway does, and a network policy admits only the gateway."""

import json
import re
from contextlib import closing
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

from .store import Store

MAX_LIMIT = 10_000
DEFAULT_LIMITS = {"/insights/sales": "60", "/insights/best-sellers": "10"}

Answer = tuple[HTTPStatus, dict[str, object]]


def answer(target: str, store: Store) -> Answer:
    """Returns the status and the body for a GET of a path with its query."""
    url = urlsplit(target)
    if url.path in ("/health/live", "/health/ready"):
        return HTTPStatus.OK, {"status": url.path.removeprefix("/health/")}
    if url.path in ("/insights", "/insights/totals"):
        return HTTPStatus.OK, store.totals()
    if url.path not in DEFAULT_LIMITS:
        known = ", ".join(["/insights/totals", *DEFAULT_LIMITS])
        return _problem(HTTPStatus.NOT_FOUND, "route-unknown", f"There are {known}.")
    limit = parse_qs(url.query).get("limit", [DEFAULT_LIMITS[url.path]])[-1]
    if not re.fullmatch(r"[0-9]{1,5}", limit) or not 1 <= int(limit) <= MAX_LIMIT:
        return _problem(HTTPStatus.UNPROCESSABLE_ENTITY, "request-invalid", f"limit must be from 1 to {MAX_LIMIT}.")
    read = store.sales_by_minute if url.path == "/insights/sales" else store.best_sellers
    return HTTPStatus.OK, {"items": read(int(limit))}


def _problem(status: HTTPStatus, code: str, detail: str) -> Answer:
    kind = f"https://tradewind.dev/problems/{code}"
    return status, {"type": kind, "title": status.phrase, "status": status.value, "code": code, "detail": detail}


def create_server(host: str, port: int, database: Path) -> ThreadingHTTPServer:
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True
        # An idle connection gives its thread back after this many seconds.
        timeout = 75

        def do_GET(self) -> None:
            self.wfile.write(self._send_head())

        def do_HEAD(self) -> None:
            self._send_head()

        def _send_head(self) -> bytes:
            """Sends the status and the headers, and returns the body."""
            with closing(Store(database)) as store:
                status, content = answer(self.path, store)
            body = json.dumps(content).encode()
            self.send_response(status)
            self.send_header("Content-Type", "application/json" if status < 400 else "application/problem+json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            return body

        def log_message(self, format: str, *args: object) -> None:
            """Logs nothing: the gateway counts and logs the requests."""

    class Server(ThreadingHTTPServer):
        request_queue_size = 128

    return Server((host, port), Handler)

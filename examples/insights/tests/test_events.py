import json
from pathlib import Path

import pytest

from insights.events import KNOWN_VERSIONS, TOPIC, UnknownVersionError, UnreadableError, decode

from .records import placed, record


def test_every_version_that_asyncapi_lists_for_the_needed_events_is_known() -> None:
    document = json.loads((Path(__file__).parents[3] / "docs/asyncapi.json").read_text())
    on_topic = [document["components"]["messages"][key]["name"] for key in document["channels"][TOPIC]["messages"]]
    needed = {name for name in on_topic if name.rpartition(".v")[0] in KNOWN_VERSIONS}
    assert needed == {f"{name}.v{version}" for name, versions in KNOWN_VERSIONS.items() for version in versions}


def test_an_event_of_another_type_is_ignored() -> None:
    assert decode(record("gift-wrapped.v7", "o-1")) is None


def test_a_newer_version_of_a_needed_event_is_not_skipped() -> None:
    with pytest.raises(UnknownVersionError, match=r"placed\.v3"):
        decode(placed("o-1", version=3, lamp=1))


@pytest.mark.parametrize("value", [None, b"\xff", b"[]", b'{"type": 1}', record("confirmed.v1", "o-1")])
def test_a_record_that_is_no_valid_event_is_unreadable(value: bytes | None) -> None:
    with pytest.raises(UnreadableError):
        decode(value)

"""Reads the settings from the variables that a listener's Secret has."""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

# The options of librdkafka, by the variable that sets each.
KAFKA_OPTIONS = {
    "KAFKA_BROKERS": "bootstrap.servers",
    "KAFKA_GROUP": "group.id",
    "KAFKA_SECURITY_PROTOCOL": "security.protocol",
    "KAFKA_MECHANISM": "sasl.mechanism",
    "KAFKA_USERNAME": "sasl.username",
    "KAFKA_PASSWORD": "sasl.password",
    "KAFKA_CA_FILE": "ssl.ca.location",
}


class SettingsError(Exception):
    """A variable is missing or malformed."""


@dataclass(frozen=True)
class Settings:
    kafka: Mapping[str, str]
    database: Path
    host: str
    port: int


def read_settings(env: Mapping[str, str]) -> Settings:
    if not env.get("KAFKA_BROKERS"):
        raise SettingsError("KAFKA_BROKERS is not set")
    port = env.get("PORT", "8080")
    if not port.isdecimal() or int(port) > 65_535:
        raise SettingsError("PORT must be a number from 0 to 65535")
    kafka = {option: env[name] for name, option in KAFKA_OPTIONS.items() if env.get(name)}
    return Settings(
        kafka={"group.id": "insights", **kafka},
        database=Path(env.get("DATA_DIR", ".")) / "insights.db",
        host=env.get("HOST", "0.0.0.0"),
        port=int(port),
    )

# Values of charts/platform that seal customers' names, with the keys in the chart's PostgreSQL: docs/personal-data.md.
customers:
  settings: { SEAL_NAMES: "true" }
  databases: { PERSONAL_KEYS_URL: personal_keys }
# These two check that no key is missing. Their role can read which keys exist, but no key.
ledger:
  databases: { PERSONAL_KEYS_URL: personal_keys }
console:
  databases: { PERSONAL_KEYS_URL: personal_keys }

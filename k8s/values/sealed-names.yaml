# Values of charts/platform that seal customers' names, with the keys in the chart's PostgreSQL: docs/build/personal-data.md.
customers:
  settings: { SEAL_NAMES: "true" }
  databases: { PERSONAL_KEYS_URL: personal_keys }
# The ledger and the console check that no key is missing. Their role can see which keys exist, but cannot read a key.
ledger:
  databases: { PERSONAL_KEYS_URL: personal_keys }
console:
  databases: { PERSONAL_KEYS_URL: personal_keys }

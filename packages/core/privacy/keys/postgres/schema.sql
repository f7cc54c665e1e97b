-- What the files in migrations/ make of an empty database. `make docs` writes this file, and no process runs it.
-- To change the schema, add a migration. The migrations also have the comments on tables and functions.

-- Tables

CREATE TABLE personal_keys (
  subject text COLLATE "C" NOT NULL,
  secrets text[] NOT NULL,
  erased_by text,
  erased_at timestamp with time zone,
  CONSTRAINT personal_keys_check CHECK (erased_at IS NULL OR secrets = '{}'::text[]),
  CONSTRAINT personal_keys_pkey PRIMARY KEY (subject)
);
CREATE INDEX personal_keys_erased ON personal_keys USING btree (erased_at) WHERE erased_at IS NOT NULL;

-- Views

CREATE VIEW personal_key_ids AS
 SELECT subject,
    erased_at IS NOT NULL AS erased,
    ARRAY( SELECT translate("left"(encode(sha256(convert_to(secret.secret, 'UTF8'::name)), 'base64'::text), 8), '+/'::text, '-_'::text) AS translate
           FROM unnest(personal_keys.secrets) secret(secret)) AS ids
   FROM personal_keys;

-- Grants

GRANT SELECT ON personal_key_ids TO PUBLIC;

-- What the files in migrations/ make of an empty database. `make docs` writes this file, and no process runs it.
-- To change the schema, add a migration. The migrations also have the comments on tables and functions.

-- Tables

CREATE TABLE admin_calls (
  id uuid NOT NULL DEFAULT gen_random_uuid(),
  backend integer NOT NULL,
  request json NOT NULL,
  response json,
  at timestamp with time zone NOT NULL DEFAULT now(),
  CONSTRAINT admin_calls_pkey PRIMARY KEY (id)
);

CREATE TABLE issuer_keys (
  kid text NOT NULL,
  key json NOT NULL,
  expires_at timestamp with time zone NOT NULL,
  CONSTRAINT issuer_keys_pkey PRIMARY KEY (kid)
);

CREATE TABLE platform (
  single boolean NOT NULL DEFAULT true,
  system text NOT NULL,
  moved json,
  acknowledgements text,
  home json,
  generation integer,
  CONSTRAINT platform_pkey PRIMARY KEY (single),
  CONSTRAINT platform_single_check CHECK (single)
);

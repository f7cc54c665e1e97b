-- What the files in migrations/ make of an empty database. `make docs` writes this file, and no process runs it.
-- To change the schema, add a migration. The migrations also have the comments on tables and functions.

-- Tables

CREATE TABLE closed_tenants (
  tenant text COLLATE "C" NOT NULL,
  state text NOT NULL,
  closed_by text NOT NULL,
  closed_at timestamp with time zone NOT NULL,
  CONSTRAINT closed_tenants_pkey PRIMARY KEY (tenant)
);

-- Functions

CREATE OR REPLACE FUNCTION public.tradewind_fence()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
    begin
      if 17 <= coalesce(nullif(current_setting('tradewind.format', true), '')::int, 0) then return null; end if;
      if current_setting('application_name') in ('psql', 'pg_restore') then return null; end if;
      raise exception 'this database has the format 17, to which an earlier release of Tradewind cannot write' using errcode = 'TW020',
        hint = 'Run the later release, or restore a backup. To write by hand, first run: set tradewind.format = 17';
    end $function$;

-- Triggers

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON closed_tenants FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

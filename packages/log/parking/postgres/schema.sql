-- What the files in migrations/ make of an empty database. `make docs` writes this file, and no process runs it.
-- To change the schema, add a migration. The migrations also have the comments on tables and functions.

-- Schemas

CREATE SCHEMA parking;

-- Tables

CREATE TABLE parking.groups (
  group_name text NOT NULL,
  departed bigint NOT NULL DEFAULT 0,
  reads text[] NOT NULL DEFAULT '{}'::text[],
  drops_stamp uuid NOT NULL DEFAULT gen_random_uuid(),
  CONSTRAINT groups_pkey PRIMARY KEY (group_name)
);

CREATE TABLE parking.keys (
  group_name text NOT NULL,
  key text NOT NULL,
  wanted boolean NOT NULL DEFAULT false,
  holder text,
  held_until timestamp with time zone,
  redriven_by json,
  CONSTRAINT keys_pkey PRIMARY KEY (group_name, key)
);

CREATE TABLE parking.records (
  record_id bigint NOT NULL GENERATED ALWAYS AS IDENTITY,
  group_name text NOT NULL,
  topic text NOT NULL,
  partition integer NOT NULL,
  record_offset bigint NOT NULL,
  taken_at bigint NOT NULL,
  key text NOT NULL,
  envelope json NOT NULL,
  state text NOT NULL DEFAULT 'parked'::text,
  code text NOT NULL,
  reason text NOT NULL,
  attempts integer NOT NULL,
  first_at bigint NOT NULL,
  last_at bigint NOT NULL,
  dropped_at bigint,
  dropped_by text,
  dropped_because text,
  CONSTRAINT records_group_name_topic_partition_record_offset_key UNIQUE (group_name, topic, partition, record_offset),
  CONSTRAINT records_pkey PRIMARY KEY (record_id),
  CONSTRAINT records_state_check CHECK (state = ANY (ARRAY['parked'::text, 'dropped'::text]))
);
CREATE INDEX records_group_name_key_record_id_idx ON parking.records USING btree (group_name, key, record_id) WHERE state = 'parked'::text;

-- Functions

CREATE OR REPLACE FUNCTION parking.drop(in_group text, in_id bigint, in_at bigint, in_by text, because text)
 RETURNS boolean
 LANGUAGE plpgsql
AS $function$
declare
  of_key text := parking.lock_key(in_group, in_id);
begin
  update parking.records set state = 'dropped', dropped_at = in_at, dropped_by = in_by, dropped_because = because
    where group_name = in_group and record_id = in_id and state = 'parked';
  if not found then
    return false;
  end if;
  perform parking.release(in_group, of_key);
  return true;
end $function$;

CREATE OR REPLACE FUNCTION parking.leave(in_group text, in_id bigint)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  of_key text := parking.lock_key(in_group, in_id);
begin
  delete from parking.records where group_name = in_group and record_id = in_id and state = 'parked';
  if not found then
    return;
  end if;
  insert into parking.groups as g (group_name, departed) values (in_group, 1)
    on conflict (group_name) do update set departed = g.departed + 1;
  perform parking.release(in_group, of_key);
end $function$;

CREATE OR REPLACE FUNCTION parking.lock_key(in_group text, in_id bigint)
 RETURNS text
 LANGUAGE plpgsql
AS $function$
declare
  of_key text;
begin
  select key into of_key from parking.records where group_name = in_group and record_id = in_id and state = 'parked';
  perform 1 from parking.keys where group_name = in_group and key = of_key for update;
  return of_key;
end $function$;

CREATE OR REPLACE FUNCTION parking.park(in_group text, in_key text, failed boolean, in_topic text, in_partition integer, in_offset bigint, in_taken bigint, in_envelope json, in_code text, in_reason text, in_attempts integer, in_first bigint, in_last bigint)
 RETURNS text
 LANGUAGE plpgsql
AS $function$
declare
  held text;
  blocked boolean := true;
begin
  if failed then
    insert into parking.keys (group_name, key) values (in_group, in_key)
      on conflict (group_name, key) do update set key = excluded.key;
  else
    perform 1 from parking.keys where group_name = in_group and key = in_key for update;
    blocked := found;
  end if;
  select state into held from parking.records
    where group_name = in_group and topic = in_topic and partition = in_partition and record_offset = in_offset;
  if held is not null then
    perform parking.release(in_group, in_key);
    return held;
  end if;
  if not blocked then
    return 'free';
  end if;
  insert into parking.records (group_name, topic, partition, record_offset, taken_at, key, envelope, code, reason, attempts, first_at, last_at)
    values (in_group, in_topic, in_partition, in_offset, in_taken, in_key, in_envelope, in_code, in_reason, in_attempts, in_first, in_last);
  return 'parked';
end $function$;

CREATE OR REPLACE FUNCTION parking.release(in_group text, in_key text)
 RETURNS void
 LANGUAGE sql
AS $function$
  delete from parking.keys where group_name = in_group and key = in_key
    and not exists (select 1 from parking.records r where r.group_name = in_group and r.key = in_key and r.state = 'parked');
$function$;

CREATE OR REPLACE FUNCTION parking.stamp_drops()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  insert into parking.groups (group_name) values (new.group_name)
    on conflict (group_name) do update set drops_stamp = gen_random_uuid();
  return null;
end $function$;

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

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON parking.groups FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON parking.keys FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER stamp_drops AFTER UPDATE ON parking.records FOR EACH ROW WHEN (new.state = 'dropped'::text) EXECUTE FUNCTION parking.stamp_drops();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON parking.records FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

-- What the files in migrations/ make of an empty database. `make docs` writes this file, and no process runs it.
-- To change the schema, add a migration. The migrations also have the comments on tables and functions.

-- Schemas

CREATE SCHEMA log;

-- Tables

CREATE TABLE log.entries (
  partition_id integer NOT NULL,
  record_offset bigint NOT NULL,
  taken_at bigint NOT NULL,
  body text NOT NULL,
  template_id integer,
  CONSTRAINT records_pkey PRIMARY KEY (partition_id, record_offset)
) WITH (toast_tuple_target=8160);

CREATE TABLE log.leases (
  group_name text NOT NULL,
  partition_id integer NOT NULL,
  "position" bigint NOT NULL,
  holder text,
  epoch bigint NOT NULL DEFAULT 0,
  expires_at timestamp with time zone,
  CONSTRAINT leases_pkey PRIMARY KEY (group_name, partition_id)
) WITH (fillfactor=30);

CREATE TABLE log.members (
  group_name text NOT NULL,
  member_id text NOT NULL,
  topics integer[] NOT NULL,
  expires_at timestamp with time zone NOT NULL,
  CONSTRAINT members_pkey PRIMARY KEY (group_name, member_id)
) WITH (fillfactor=50);

CREATE TABLE log.partitions (
  partition_id integer NOT NULL GENERATED ALWAYS AS IDENTITY,
  topic_id integer NOT NULL,
  partition integer NOT NULL,
  first_offset bigint NOT NULL DEFAULT 0,
  next_offset bigint NOT NULL DEFAULT 0,
  store text,
  store_from bigint,
  store_end bigint,
  CONSTRAINT held_by_store CHECK (store IS NULL OR next_offset = store_end),
  CONSTRAINT partitions_pkey PRIMARY KEY (partition_id),
  CONSTRAINT partitions_topic_id_partition_key UNIQUE (topic_id, partition)
) WITH (fillfactor=20);

CREATE TABLE log.templates (
  template_id integer NOT NULL GENERATED ALWAYS AS IDENTITY,
  template text COLLATE "C" NOT NULL,
  CONSTRAINT templates_pkey PRIMARY KEY (template_id),
  CONSTRAINT templates_template_key UNIQUE (template)
);

CREATE TABLE log.topics (
  topic_id integer NOT NULL GENERATED ALWAYS AS IDENTITY,
  name text NOT NULL,
  partitions integer NOT NULL,
  retention_ms bigint,
  CONSTRAINT topics_name_key UNIQUE (name),
  CONSTRAINT topics_partitions_check CHECK (partitions > 0),
  CONSTRAINT topics_pkey PRIMARY KEY (topic_id)
);

-- Foreign keys

ALTER TABLE log.leases ADD CONSTRAINT leases_partition_id_fkey FOREIGN KEY (partition_id) REFERENCES log.partitions(partition_id);

ALTER TABLE log.partitions ADD CONSTRAINT partitions_topic_id_fkey FOREIGN KEY (topic_id) REFERENCES log.topics(topic_id);

-- Functions

CREATE OR REPLACE FUNCTION log.append(ids integer[], counts integer[], bodies text, templates integer[], slots integer[], places integer[], OUT firsts bigint[], OUT now_ms bigint)
 RETURNS record
 LANGUAGE plpgsql
AS $function$
declare
  given bigint;
begin
  firsts := '{}';
  for n in 1 .. cardinality(ids) loop
    update log.partitions set next_offset = next_offset + counts[n]
      where partition_id = ids[n] returning next_offset - counts[n] into strict given;
    firsts := firsts || given;
  end loop;
  now_ms := floor(extract(epoch from clock_timestamp()) * 1000);
  insert into log.entries (partition_id, record_offset, taken_at, body, template_id)
    select ids[slot], firsts[slot] + place, now_ms, body, template_id
    from unnest(string_to_array(bodies, E'\n'), templates, slots, places) as entry (body, template_id, slot, place);
end $function$;

CREATE OR REPLACE FUNCTION log.beat(in_group text, in_member text, in_topics integer[], ttl_ms integer)
 RETURNS json
 LANGUAGE plpgsql
AS $function$
declare
  until timestamptz := clock_timestamp() + ttl_ms * interval '1 millisecond';
begin
  insert into log.members values (in_group, in_member, in_topics, until)
    on conflict (group_name, member_id) do update set topics = excluded.topics, expires_at = excluded.expires_at;
  delete from log.members where (group_name, member_id) in (
    select group_name, member_id from log.members
      where group_name = in_group and not log.lasts(expires_at, ttl_ms) for update skip locked);
  with mine as materialized (
    select partition_id from log.leases where group_name = in_group and holder = in_member order by partition_id for update)
  update log.leases l set expires_at = until from mine where l.group_name = in_group and l.partition_id = mine.partition_id;
  return json_build_object(
    'members', (select coalesce(json_agg(json_build_array(member_id, topics)), '[]') from log.members
      where group_name = in_group and log.lasts(expires_at, ttl_ms)),
    'claims', (select coalesce(json_agg(json_build_array(partition_id, epoch, case when log.lasts(expires_at, ttl_ms) then holder end) order by partition_id), '[]')
      from log.leases where group_name = in_group));
end $function$;

CREATE OR REPLACE FUNCTION log.lasts(until timestamp with time zone, ttl_ms integer)
 RETURNS boolean
 LANGUAGE sql
AS $function$
  select until > clock_timestamp() and until <= clock_timestamp() + ttl_ms * interval '1 millisecond'
$function$;

CREATE OR REPLACE FUNCTION log.publish(ids integer[], counts integer[], lines text, slots integer[], places integer[])
 RETURNS bigint[]
 LANGUAGE plpgsql
AS $function$
declare
  firsts bigint[] := '{}';
  given bigint;
  now_ms bigint;
begin
  for n in 1 .. cardinality(ids) loop
    update log.partitions set next_offset = next_offset + counts[n]
      where partition_id = ids[n] returning next_offset - counts[n] into strict given;
    firsts := firsts || given;
  end loop;
  now_ms := floor(extract(epoch from clock_timestamp()) * 1000);
  insert into log.records (partition_id, record_offset, taken_at, message)
    select ids[slot], firsts[slot] + place, now_ms, line
    from unnest(string_to_array(lines, E'\n'), slots, places) as message (line, slot, place);
  return firsts;
end $function$;

CREATE OR REPLACE FUNCTION log.retain(in_partition integer, keep_ms bigint, most integer)
 RETURNS bigint
 LANGUAGE plpgsql
AS $function$
declare
  oldest bigint;
  cut bigint;
  young bigint := floor(extract(epoch from clock_timestamp()) * 1000) - keep_ms;
begin
  select first_offset into strict oldest from log.partitions where partition_id = in_partition;
  select coalesce(min(record_offset) filter (where taken_at >= young), max(record_offset) + 1) into cut from (
    select record_offset, taken_at from log.records
      where partition_id = in_partition and record_offset >= oldest order by record_offset limit most) as first_ones;
  if cut is null or cut <= oldest then
    return 0;
  end if;
  delete from log.records where partition_id = in_partition and record_offset >= oldest and record_offset < cut;
  update log.partitions set first_offset = greatest(first_offset, cut) where partition_id = in_partition;
  return cut - oldest;
end $function$;

CREATE OR REPLACE FUNCTION log.seek(in_group text, ids integer[], target text, wanted bigint)
 RETURNS boolean
 LANGUAGE plpgsql
AS $function$
begin
  perform 1 from log.leases where group_name = in_group and partition_id = any (ids) order by partition_id for update;
  if exists (select 1 from log.members where group_name = in_group and expires_at > clock_timestamp()) then
    return false;
  end if;
  insert into log.leases as l (group_name, partition_id, position)
    select in_group, partition_id, case target
        when 'beginning' then first_offset when 'end' then next_offset
        when 'time' then coalesce((
          select record_offset from log.records r where r.partition_id = p.partition_id and record_offset >= p.first_offset and taken_at >= wanted
            order by record_offset limit 1), next_offset)
        else least(greatest(wanted, first_offset), next_offset) end
      from log.partitions p where partition_id = any (ids) order by partition_id
    on conflict (group_name, partition_id) do update
      set position = excluded.position, epoch = l.epoch + 1, holder = null, expires_at = null;
  return true;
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

-- Views

CREATE VIEW log.records AS
 SELECT partition_id,
    record_offset,
    taken_at,
        CASE
            WHEN template_id IS NULL THEN body
            ELSE format(( SELECT t.template COLLATE "default" AS template
               FROM log.templates t
              WHERE t.template_id = e.template_id), VARIADIC string_to_array(replace(body, ''::text, split_part(body, ''::text, 1)), ''::text))
        END AS message
   FROM log.entries e;

-- Rules

CREATE RULE publish AS
    ON INSERT TO log.records DO INSTEAD  INSERT INTO log.entries (partition_id, record_offset, taken_at, body)
  VALUES (new.partition_id, new.record_offset, new.taken_at, new.message);

-- Triggers

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON log.leases FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON log.members FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON log.partitions FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON log.templates FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON log.topics FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

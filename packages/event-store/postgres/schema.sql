-- What the files in migrations/ make of an empty database. `make docs` writes this file, and no process runs it.
-- To change the schema, add a migration. The migrations also have the comments on tables and functions.

-- Sequences

CREATE SEQUENCE positions AS bigint START 1 INCREMENT 1 CACHE 1;

-- Tables

CREATE TABLE answers (
  scope text COLLATE "C" NOT NULL,
  key text COLLATE "C" NOT NULL,
  fingerprint text NOT NULL,
  status integer NOT NULL,
  headers json NOT NULL,
  body json,
  at bigint NOT NULL,
  CONSTRAINT answers_pkey PRIMARY KEY (scope, key)
);
CREATE INDEX answers_at ON answers USING brin (at);

CREATE TABLE backlog (
  id text COLLATE "C" NOT NULL,
  queue text COLLATE "C" NOT NULL,
  key text COLLATE "C" NOT NULL,
  lane integer NOT NULL,
  in_order boolean NOT NULL,
  rank double precision NOT NULL,
  tie double precision NOT NULL,
  due_at double precision NOT NULL,
  place double precision NOT NULL GENERATED ALWAYS AS (
CASE
    WHEN in_order THEN rank
    ELSE due_at
END) STORED,
  since double precision NOT NULL,
  sent_at double precision NOT NULL,
  series text COLLATE "C",
  waits_for text NOT NULL,
  holder text,
  redelivered boolean NOT NULL,
  is_repeated boolean NOT NULL DEFAULT false,
  notes json NOT NULL,
  task json NOT NULL,
  generation bigint NOT NULL DEFAULT 0,
  stream text COLLATE "C",
  is_serial boolean NOT NULL DEFAULT false,
  is_behind boolean NOT NULL DEFAULT false,
  is_listed boolean NOT NULL GENERATED ALWAYS AS (((holder IS NULL) AND ((lane = 0) OR (NOT is_behind)))) STORED,
  CONSTRAINT backlog_pkey PRIMARY KEY (id, queue)
) WITH (autovacuum_vacuum_scale_factor=0.02, autovacuum_vacuum_threshold=2000, autovacuum_vacuum_cost_delay=0);
CREATE INDEX backlog_ages ON backlog USING btree (queue, generation, since, id) WHERE since > 0::double precision;
CREATE INDEX backlog_behind ON backlog USING btree (stream, generation, queue, lane) WHERE is_behind;
CREATE INDEX backlog_failures ON backlog USING btree (queue, generation, ((notes ->> 'failedAt'::text)::double precision)) WHERE (notes ->> 'failedAt'::text) IS NOT NULL;
CREATE INDEX backlog_held ON backlog USING btree (queue, generation) WHERE length(holder) > 0;
CREATE INDEX backlog_lines_up ON backlog USING btree (queue, generation, key, lane, place, tie) WHERE is_listed;
CREATE INDEX backlog_series ON backlog USING btree (series, generation, queue) WHERE series IS NOT NULL;
CREATE INDEX backlog_streams ON backlog USING btree (stream, generation, queue, tie, id) WHERE stream IS NOT NULL AND tie > '-Infinity'::double precision;

CREATE TABLE backlog_lines (
  key text COLLATE "C" NOT NULL,
  lane integer NOT NULL,
  queue text COLLATE "C" NOT NULL,
  turn double precision NOT NULL,
  claimed_at double precision NOT NULL DEFAULT 0,
  generation bigint NOT NULL DEFAULT 0,
  row_lane integer,
  CONSTRAINT backlog_lines_pkey PRIMARY KEY (key, generation, lane, queue)
) WITH (autovacuum_vacuum_scale_factor=0.02, autovacuum_vacuum_threshold=1000, autovacuum_vacuum_cost_delay=0);
CREATE INDEX backlog_turns ON backlog_lines USING btree (queue, generation, lane, turn, key) WHERE turn > 0::double precision;

CREATE TABLE backlog_queues (
  queue text COLLATE "C" NOT NULL,
  revision bigint NOT NULL DEFAULT 0,
  changes bigint NOT NULL DEFAULT 0,
  state jsonb NOT NULL DEFAULT '{}'::jsonb,
  holders jsonb NOT NULL DEFAULT '{}'::jsonb,
  counts jsonb NOT NULL DEFAULT '{}'::jsonb,
  generation bigint NOT NULL DEFAULT 0,
  dead_entries bigint NOT NULL DEFAULT 0,
  ahead_ms double precision NOT NULL DEFAULT 0,
  changed_at double precision NOT NULL DEFAULT 0,
  CONSTRAINT backlog_queues_pkey PRIMARY KEY (queue, generation)
) WITH (fillfactor=20);

CREATE TABLE events (
  "position" bigint NOT NULL DEFAULT nextval('positions'::regclass),
  stream text COLLATE "C" NOT NULL,
  version integer NOT NULL,
  envelope json NOT NULL,
  at timestamp with time zone DEFAULT now(),
  log_partition smallint,
  log_offset bigint,
  log_gap bigint,
  CONSTRAINT events_pkey PRIMARY KEY ("position"),
  CONSTRAINT events_stream_version_key UNIQUE (stream, version)
);

CREATE TABLE inbox (
  consumer text COLLATE "C" NOT NULL,
  message_id text COLLATE "C" NOT NULL,
  at bigint NOT NULL,
  CONSTRAINT inbox_pkey PRIMARY KEY (consumer, message_id)
);
CREATE INDEX inbox_at ON inbox USING brin (at);

CREATE TABLE key_digest_secret (
  secret text
);

CREATE TABLE levels (
  name text COLLATE "C" NOT NULL,
  revision integer NOT NULL,
  free bigint NOT NULL,
  held bigint NOT NULL,
  spent bigint NOT NULL,
  data json,
  CONSTRAINT levels_free_check CHECK (free >= 0),
  CONSTRAINT levels_held_check CHECK (held >= 0),
  CONSTRAINT levels_pkey PRIMARY KEY (name),
  CONSTRAINT levels_spent_check CHECK (spent >= 0)
) WITH (fillfactor=85);

CREATE TABLE outbox_log (
  id bigint NOT NULL,
  at timestamp with time zone NOT NULL DEFAULT now(),
  parts text,
  CONSTRAINT outbox_log_pkey PRIMARY KEY (id)
);

CREATE TABLE outbox_tasks (
  id bigint NOT NULL DEFAULT nextval('positions'::regclass),
  at timestamp with time zone NOT NULL DEFAULT now(),
  exchange text NOT NULL,
  routing_key text NOT NULL,
  envelope json NOT NULL,
  CONSTRAINT outbox_tasks_pkey PRIMARY KEY (id)
);

CREATE TABLE pinned_partitions (
  single boolean NOT NULL DEFAULT true,
  partitions integer NOT NULL,
  CONSTRAINT pinned_partitions_partitions_check CHECK (partitions > 0),
  CONSTRAINT pinned_partitions_pkey PRIMARY KEY (single),
  CONSTRAINT pinned_partitions_single_check CHECK (single)
);

CREATE TABLE published_ahead (
  id bigint NOT NULL,
  CONSTRAINT published_ahead_pkey PRIMARY KEY (id)
);

CREATE TABLE relay_leases (
  lane text NOT NULL,
  holder text NOT NULL,
  epoch integer NOT NULL,
  expires_at timestamp with time zone NOT NULL,
  CONSTRAINT relay_leases_pkey PRIMARY KEY (lane)
);

CREATE TABLE relay_mode (
  single boolean NOT NULL DEFAULT true,
  follows_position boolean NOT NULL DEFAULT false,
  parts text,
  CONSTRAINT relay_mode_pkey PRIMARY KEY (single),
  CONSTRAINT relay_mode_single_check CHECK (single)
);

CREATE TABLE relay_position (
  single boolean NOT NULL DEFAULT true,
  "position" bigint,
  ahead bigint[] NOT NULL DEFAULT '{}'::bigint[],
  awaited bigint,
  writers text[] NOT NULL DEFAULT '{}'::text[],
  CONSTRAINT relay_position_pkey PRIMARY KEY (single),
  CONSTRAINT relay_position_single_check CHECK (single)
);

CREATE TABLE snapshots (
  stream text COLLATE "C" NOT NULL,
  version integer NOT NULL,
  schema text NOT NULL,
  state json,
  CONSTRAINT snapshots_pkey PRIMARY KEY (stream)
);

CREATE TABLE timers (
  id text COLLATE "C" NOT NULL,
  due_at bigint NOT NULL,
  data json,
  CONSTRAINT timers_pkey PRIMARY KEY (id)
);
CREATE INDEX timers_due ON timers USING btree (due_at, id);

CREATE TABLE tombstones (
  digest uuid NOT NULL,
  CONSTRAINT tombstones_pkey PRIMARY KEY (digest)
);

-- Functions

CREATE OR REPLACE FUNCTION public.add_to_backlog(known backlog_queues, me text, added jsonb, tasks text[], at double precision)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
begin
  insert into backlog as b (id, queue, generation, key, lane, in_order, rank, tie, stream, is_serial, is_behind,
    due_at, since, sent_at, series, waits_for, holder, redelivered, notes, task)
  select a.id, known.queue, known.generation, a.key, a.lane, a."inOrder",
    case when a.stream is null then a.rank else least(max(greatest(a.rank, earlier.rank)) over in_stream, later.rank) end,
    coalesce(a.tie, known.changes + a.k / (cardinality(tasks) + 1.0)), a.stream, a."isSerial" is true,
    a."isSerial" is true and (earlier.rank is not null or row_number() over in_stream > 1),
    at + a."waitMs", at, a."sentAt", a.series, a."waitsFor", case when a."isHeld" then me end, a.redelivered, a.notes, tasks[a.k]::json
  from rows from (jsonb_to_recordset(added) as (
    id text, key text, lane int, "inOrder" boolean, rank float8, tie float8, stream text, "isSerial" boolean, "waitMs" float8,
    "sentAt" float8, series text, "waitsFor" text, "isHeld" boolean, redelivered boolean, notes json
  )) with ordinality a(id, key, lane, "inOrder", rank, tie, stream, "isSerial", "waitMs", "sentAt", series, "waitsFor", "isHeld", redelivered, notes, k)
  left join lateral (
    select rank from backlog s
    where s.stream = a.stream and s.generation = known.generation and s.queue = known.queue and s.tie > '-infinity' and (s.tie, s.id) < (a.tie, a.id)
    order by s.tie desc, s.id desc limit 1) earlier on true
  left join lateral (
    select rank from backlog s
    where s.stream = a.stream and s.generation = known.generation and s.queue = known.queue and s.tie > '-infinity' and (s.tie, s.id) > (a.tie, a.id)
    order by s.tie, s.id limit 1) later on true
  window in_stream as (partition by a.stream order by a.tie, a.id collate "C")
  on conflict (id, queue) do update set
    holder = coalesce(b.holder, excluded.holder),
    sent_at = least(b.sent_at, excluded.sent_at),
    task = case when excluded.sent_at <= b.sent_at then excluded.task else b.task end,
    redelivered = case when excluded.sent_at <= b.sent_at then excluded.redelivered else b.redelivered end,
    is_repeated = b.is_repeated or excluded.sent_at <= b.sent_at and b.holder is not null
  where excluded.sent_at <= b.sent_at or excluded.holder is not null;
end $function$;

CREATE OR REPLACE FUNCTION public.advance_position(ids bigint[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  relay relay_position;
  published bigint[];
  highest bigint;
  has_gaps boolean;
  open_writers text[] := '{}';
  mark bigint;
begin
  select * into relay from relay_position where single;
  -- An id without an event does not count: after a failover that lost commits, it will be drawn again.
  published := array(
    select position from events where position = any(ids) and position > relay.position
    union select unnest(relay.ahead) order by 1);
  if published = '{}' then return; end if;
  highest := published[cardinality(published)];
  has_gaps := cardinality(published) < highest - relay.position;

  if has_gaps then
    open_writers := array(
      select virtualtransaction from pg_locks
      where relation = 'events'::regclass and mode = 'RowExclusiveLock' and granted
        and database = (select oid from pg_database where datname = current_database()));
  end if;
  mark := relay.position;
  if not open_writers && relay.writers then
    mark := greatest(mark, case when open_writers = '{}' then highest else relay.awaited end);
    relay.awaited := highest;
    relay.writers := open_writers;
  end if;

  if has_gaps and mark > relay.position then
    -- A statement of its own: its snapshot must be younger than the reading of the locks.
    with passed as (delete from published_ahead where id > relay.position and id <= mark returning id)
    insert into outbox_log (id, at)
    select e.position, coalesce(e.at, now()) from events e
    where e.position > relay.position and e.position <= mark
      and e.position not in (select unnest(published))
      and not exists (select from published_ahead a where a.id = e.position offset 0)
    on conflict do nothing;
  end if;

  published := published[width_bucket(mark, published) + 1:];
  if cardinality(published) > 1000 then
    insert into published_ahead select unnest(published) on conflict do nothing;
    published := array[highest];
  end if;
  update relay_position set position = mark, ahead = published, awaited = relay.awaited, writers = relay.writers where single;
end $function$;

CREATE OR REPLACE FUNCTION public.append_group(locks integer[], acts integer, streams text[], expected integer[], counts integer[], owners integer[], envelopes json, event_writes integer[], event_places integer[], messages json, replies json, timings json, outgoing json, now_ms bigint, OUT failures text[], OUT heads integer[])
 RETURNS record
 LANGUAGE plpgsql
AS $function$
declare
  moved int[];    -- acts of which a stream has another version
  handled int[];  -- acts of which the message was handled before
  used int[];     -- acts of which the idempotency key has an answer
begin
  perform pg_advisory_xact_lock_shared(1702260323, 0); -- see read_all
  perform pg_advisory_xact_lock(1702260324, lock) from unnest(locks) lock;

  -- A statement of its own: its snapshot must be younger than the locks.
  select array_agg(coalesce((select version from events e where e.stream = s.name order by version desc limit 1), 0))
  into heads from unnest(streams) s(name);

  for k in 1..cardinality(streams) loop
    if heads[k] <> expected[k] then moved := moved || owners[k]; end if;
  end loop;

  if messages is not null then
    with wanted as materialized (
      select * from json_to_recordset(messages) as m(owner int, consumer text, id text)
    ), taken as (
      insert into inbox (consumer, message_id, at)
      select consumer, id, now_ms from wanted order by consumer collate "C", id collate "C"
      on conflict do nothing
      returning consumer, message_id
    )
    select array_agg(owner) into handled
    from wanted w where not exists (select from taken t where t.consumer = w.consumer and t.message_id = w.id);
  end if;

  if replies is not null then
    with wanted as materialized (
      select * from json_to_recordset(replies)
        as r(owner int, scope text, key text, fingerprint text, status int, headers json, body json, at bigint)
    ), kept as (
      insert into answers (scope, key, fingerprint, status, headers, body, at)
      select scope, key, fingerprint, status, headers, body, at from wanted order by scope collate "C", key collate "C"
      on conflict do nothing
      returning scope, key
    )
    select array_agg(owner) into used
    from wanted w where not exists (select from kept k where k.scope = w.scope and k.key = w.key);
  end if;

  if moved is not null or handled is not null or used is not null then
    perform withdraw(messages, replies, moved, handled, used);
    select array_agg(case
        when act = any(handled) then 'already-handled'
        when act = any(used) then 'key-used'
        when act = any(moved) then 'stream-conflict'
      end order by act)
    into failures from generate_series(1, acts) act;
  end if;

  if envelopes is not null then
    with stored as (
      insert into events (stream, version, envelope)
      select streams[event_writes[e.k]], heads[event_writes[e.k]] + event_places[e.k], e.envelope
      from json_array_elements(envelopes) with ordinality as e(envelope, k)
      where failures is null or failures[owners[event_writes[e.k]]] is null
      order by e.k
      returning position
    )
    insert into outbox_log (id) select position from stored;
  end if;

  if outgoing is not null then
    insert into outbox_tasks (exchange, routing_key, envelope)
    select o.exchange, o."routingKey", o.envelope
    from rows from (json_to_recordset(outgoing) as (owner int, exchange text, "routingKey" text, envelope json))
      with ordinality as o(owner, exchange, "routingKey", envelope, k)
    where failures is null or failures[o.owner] is null
    order by o.k;
  end if;

  if timings is not null then
    perform set_timers(timings, failures);
  end if;
end $function$;

CREATE OR REPLACE FUNCTION public.append_group(locks integer[], acts integer, streams text[], expected integer[], counts integer[], owners integer[], envelopes json, event_writes integer[], event_places integer[], messages json, replies json, timings json, outgoing json, now_ms bigint, changes json, OUT failures text[], OUT heads integer[])
 RETURNS record
 LANGUAGE plpgsql
AS $function$
declare
  moved int[];    -- acts of which a stream or a level has another version
  handled int[];  -- acts of which the message was handled before
  used int[];     -- acts of which the idempotency key has an answer
  short int[];    -- acts that take more than there is
  stale int[];
  needs_rows boolean := begin_append(locks);
begin
  -- A statement of its own: its snapshot must be younger than the locks.
  select array_agg(coalesce((select version from events e where e.stream = s.name order by version desc limit 1), 0))
  into heads from unnest(streams) s(name);

  for k in 1..cardinality(streams) loop
    if heads[k] <> expected[k] then moved := moved || owners[k]; end if;
  end loop;

  if messages is not null then
    with wanted as materialized (
      select * from json_to_recordset(messages) as m(owner int, consumer text, id text)
    ), taken as (
      insert into inbox (consumer, message_id, at)
      select consumer, id, now_ms from wanted order by consumer collate "C", id collate "C"
      on conflict do nothing
      returning consumer, message_id
    )
    select array_agg(owner) into handled
    from wanted w where not exists (select from taken t where t.consumer = w.consumer and t.message_id = w.id);
  end if;

  if replies is not null then
    with wanted as materialized (
      select * from json_to_recordset(replies)
        as r(owner int, scope text, key text, fingerprint text, status int, headers json, body json, at bigint)
    ), kept as (
      insert into answers (scope, key, fingerprint, status, headers, body, at)
      select scope, key, fingerprint, status, headers, body, at from wanted order by scope collate "C", key collate "C"
      on conflict do nothing
      returning scope, key
    )
    select array_agg(owner) into used
    from wanted w where not exists (select from kept k where k.scope = w.scope and k.key = w.key);
  end if;

  if changes is not null then
    select c.moved, c.short into stale, short
    from change_levels(changes, coalesce(moved, '{}') || coalesce(handled, '{}') || coalesce(used, '{}')) c;
    moved := moved || stale;
  end if;

  if moved is not null or handled is not null or used is not null or short is not null then
    perform withdraw(messages, replies, moved || short, handled, used);
    select array_agg(case
        when act = any(handled) then 'already-handled'
        when act = any(used) then 'key-used'
        when act = any(moved) then 'stream-conflict'
        when act = any(short) then 'level-short'
      end order by act)
    into failures from generate_series(1, acts) act;
  end if;

  if envelopes is not null then
    with stored as (
      insert into events (stream, version, envelope)
      select streams[event_writes[e.k]], heads[event_writes[e.k]] + event_places[e.k], e.envelope
      from json_array_elements(envelopes) with ordinality as e(envelope, k)
      where failures is null or failures[owners[event_writes[e.k]]] is null
      order by e.k
      returning position
    )
    insert into outbox_log (id) select position from stored where needs_rows;
  end if;

  if outgoing is not null then
    insert into outbox_tasks (exchange, routing_key, envelope)
    select o.exchange, o."routingKey", o.envelope
    from rows from (json_to_recordset(outgoing) as (owner int, exchange text, "routingKey" text, envelope json))
      with ordinality as o(owner, exchange, "routingKey", envelope, k)
    where failures is null or failures[o.owner] is null
    order by o.k;
  end if;

  if timings is not null then
    perform set_timers(timings, failures);
  end if;
end $function$;

CREATE OR REPLACE FUNCTION public.backlog_lanes(counts jsonb)
 RETURNS integer[]
 LANGUAGE plpgsql
 IMMUTABLE
AS $function$
begin
  return array(
    with used as (select distinct split_part(name, ' ', 1)::int as lane from jsonb_object_keys(counts) name)
    select lane from used union select hastened_lane(own.lane, other.lane) from used own, used other where other.lane > 1);
end $function$;

CREATE OR REPLACE FUNCTION public.backlog_now()
 RETURNS double precision
 LANGUAGE sql
RETURN (EXTRACT(epoch FROM clock_timestamp()) * (1000)::numeric);

CREATE OR REPLACE FUNCTION public.backlog_word(waits_for text, is_behind boolean, lane integer)
 RETURNS text
 LANGUAGE sql
 IMMUTABLE
RETURN CASE WHEN (is_behind AND (lane > 0)) THEN 'earlier'::text ELSE waits_for END;

CREATE OR REPLACE FUNCTION public.begin_append(locks integer[])
 RETURNS boolean
 LANGUAGE plpgsql
AS $function$
begin
  return lock_appends(locks) is not distinct from 'rows';
end $function$;

CREATE OR REPLACE FUNCTION public.begin_holding_log(spread integer, firsts bigint[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  nexts bigint[] := firsts;
  waiting record;
begin
  perform from relay_leases where lane = 'log' for no key update;
  lock table events in exclusive mode;
  if exists (select from pg_trigger where tgrelid = 'events'::regclass and tgname = 'place_in_log') then return; end if;

  -- An event that was published but not yet noted as such comes twice, as after a relay's crash.
  for waiting in
    select e.position, partition_for_key(e.envelope ->> 'partitionkey', spread) as partition
    from waiting_events(0, null) w(id) join events e on e.position = w.id order by e.position
  loop
    update events set log_partition = waiting.partition, log_offset = nexts[waiting.partition + 1], at = clock_timestamp()
    where position = waiting.position;
    nexts[waiting.partition + 1] := nexts[waiting.partition + 1] + 1;
  end loop;

  create unique index events_in_log on events (log_partition, log_offset) where log_offset is not null;
  execute format('create trigger place_in_log before insert on events for each row execute function place_in_log(%L, %L)', spread, firsts);
  -- An append that waits for the lock above may have decided already that its events need rows.
  create trigger skip_row before insert on outbox_log for each row execute function skip_row();
  delete from outbox_log;
  delete from published_ahead;
  update relay_position set position = null, ahead = '{}', awaited = null, writers = '{}' where single;
  update relay_mode set follows_position = false where single;
end $function$;

CREATE OR REPLACE FUNCTION public.change_any_levels(changes json, failed integer[], OUT moved integer[], OUT short integer[])
 RETURNS record
 LANGUAGE plpgsql
AS $function$
declare
  late int[];
  lacking int[];
begin
  loop
    with wanted as materialized (
      select * from json_to_recordset(changes)
        as c(owner int, name text, expected int, below int, free int, held int, spent int, data json)
      where owner <> all(failed)
    ), met as materialized (
      select w.*, l.revision, l.free as had_free, l.held as had_held, l.spent as had_spent,
        num_nonnulls(w.free, w.held, w.spent, w.data) > 0 as has_effect,
        (w.expected <> coalesce(l.revision, 0) or w.below <= coalesce(l.free, 0)) is true as is_outdated
      from wanted w left join levels l on l.name = w.name
    ), sums as materialized (
      select name, min(revision) as revision, count(*) as rise,
        coalesce(sum(free), 0) as free, coalesce(sum(held), 0) as held, coalesce(sum(spent), 0) as spent,
        least(coalesce(min(had_free), 0) + sum(least(free, 0)), coalesce(min(had_held), 0) + sum(least(held, 0)),
          coalesce(min(had_spent), 0) + sum(least(spent, 0))) as lowest,
        (array_agg(data) filter (where data is not null))[1] as data
      from met where has_effect group by name
    ), bad as materialized (
      -- No join: without hash joins, it would compare each change with each level.
      select owner, bool_or(is_outdated) as moved from met
      where is_outdated or has_effect and name in (select name from sums where lowest < 0 or revision is null and data is null)
      group by owner
    ), changed as (
      update levels l set free = l.free + s.free, held = l.held + s.held, spent = l.spent + s.spent,
        revision = l.revision % 2000000000 + s.rise, data = coalesce(s.data, l.data)
      from sums s where l.name = s.name and not exists (select from bad)
    ), made as (
      insert into levels (name, revision, free, held, spent, data)
      select name, rise, free, held, spent, data from sums s where s.revision is null and not exists (select from bad)
    )
    select array_agg(b.owner) filter (where b.moved), array_agg(b.owner) filter (where not b.moved) into late, lacking from bad b;
    exit when late is null and lacking is null;
    moved := moved || late;
    short := short || lacking;
    failed := failed || coalesce(late, '{}') || coalesce(lacking, '{}');
  end loop;
end $function$;

CREATE OR REPLACE FUNCTION public.change_levels(changes json, failed integer[], OUT moved integer[], OUT short integer[])
 RETURNS record
 LANGUAGE plpgsql
AS $function$
declare
  lone record;
begin
  if failed = '{}' and json_array_length(changes) = 1 then
    select * into lone from json_to_recordset(changes) as c(name text, expected int, below int, free int, held int, spent int, data json);
    if lone.data is not null and num_nonnulls(lone.below, lone.free, lone.held, lone.spent) = 0 then
      if lone.expected = 0 then
        insert into levels (name, revision, free, held, spent, data) values (lone.name, 1, 0, 0, 0, lone.data) on conflict do nothing;
      else
        update levels set revision = revision % 2000000000 + 1, data = lone.data where name = lone.name and revision = lone.expected;
      end if;
      if found then return; end if;
    end if;
  end if;
  select * into moved, short from change_any_levels(changes, failed);
end $function$;

CREATE OR REPLACE FUNCTION public.check_appends(locks integer[], appends integer, streams text[], expected integer[], owners integer[], messages json, replies json, changes json, OUT failures text[], OUT heads integer[], OUT route text)
 RETURNS record
 LANGUAGE plpgsql
AS $function$
declare
  moved int[];
  handled int[];
  used int[];
  short int[];
  has_amounts boolean;
begin
  route := lock_appends(locks);

  -- Each statement from here on has a snapshot that is younger than the locks.
  heads := array(
    select coalesce((select version from events e where e.stream = s.name order by version desc limit 1), 0) from unnest(streams) s(name));
  if changes is not null then
    select array_agg(c.owner) filter (where c.expected <> coalesce(l.revision, 0) or c.below <= coalesce(l.free, 0)),
      bool_or(num_nonnulls(c.free, c.held, c.spent) > 0)
    into moved, has_amounts
    from json_to_recordset(changes) as c(owner int, name text, expected int, below int, free int, held int, spent int)
    left join lateral (select revision, free from levels where name = c.name limit 1) l on true;
  end if;
  for k in 1..cardinality(streams) loop
    if heads[k] <> expected[k] then moved := moved || owners[k]; end if;
  end loop;
  if messages is not null then
    select array_agg(m.owner) into handled from json_to_recordset(messages) as m(owner int, consumer text, id text)
    where (select true from inbox i where i.consumer = m.consumer and i.message_id = m.id);
  end if;
  if replies is not null then
    select array_agg(r.owner) into used from json_to_recordset(replies) as r(owner int, scope text, key text)
    where (select true from answers a where a.scope = r.scope and a.key = r.key)
      or case when exists (select from answers where scope = '') then
        (select true from answers a where a.scope = '' and a.key = recovered_key(r.scope, r.key) collate "C") end;
  end if;
  if has_amounts then short := find_short_appends(changes, moved || handled || used); end if;

  if num_nonnulls(moved, handled, used, short) > 0 then
    failures := array(
      select case
        when k = any(handled) then 'already-handled'
        when k = any(used) then 'key-used'
        when k = any(moved) then 'stream-conflict'
        when k = any(short) then 'level-short'
      end from generate_series(1, appends) k);
  end if;
end $function$;

CREATE OR REPLACE FUNCTION public.close_abandoned_gaps()
 RETURNS void
 LANGUAGE plpgsql
 SET lock_timeout TO '1s'
AS $function$
declare
  gap record;
begin
  for gap in select * from log_gaps loop
    continue when not try_lock_offset(gap.partition, gap.first_missing);
    continue when exists (select from events where log_partition = gap.partition and log_offset = gap.first_missing);
    perform close_gaps();
    return;
  end loop;
exception when lock_not_available or deadlock_detected then
  return;
end $function$;

CREATE OR REPLACE FUNCTION public.close_gaps()
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  hidden record;
begin
  perform lock_log();
  for hidden in select * from events_behind_gaps order by dense_offset loop
    update events set log_offset = hidden.dense_offset, log_gap = null where position = hidden.position;
  end loop;
end $function$;

CREATE OR REPLACE FUNCTION public.count_backlog(q text, counts jsonb, ids text[], sign integer)
 RETURNS jsonb
 LANGUAGE plpgsql
 STABLE
AS $function$
begin
  return (
    select coalesce(jsonb_object_agg(name, total), '{}') from (
      select name, sum(n) as total from (
        select c.key as name, c.value::int as n from jsonb_each_text(counts) c
        union all
        select b.lane || ' ' || backlog_word(b.waits_for, b.is_behind, b.lane), sign from backlog b where b.id = any(ids) and b.queue = q
      ) parts group by name having sum(n) <> 0
    ) totals);
end $function$;

CREATE OR REPLACE FUNCTION public.count_dead_entries()
 RETURNS bigint
 LANGUAGE plpgsql
AS $function$
begin
  return (
    select sum(pg_stat_get_xact_tuples_returned(index) - pg_stat_get_xact_tuples_fetched(index))
    from unnest('{backlog_lines_up, backlog_held, backlog_series, backlog_streams, backlog_behind, backlog_turns,
      backlog_lines_pkey, backlog_queues_pkey}'::regclass[]) index);
end $function$;

CREATE OR REPLACE FUNCTION public.find_conflicts(streams text[], expected integer[], owners integer[], messages json, replies json, changes json)
 RETURNS integer[]
 LANGUAGE plpgsql
AS $function$
begin
  return array(
    select w.owner from unnest(streams, expected, owners) as w(stream, version, owner)
    where (select true from events e where e.stream = w.stream and e.version = w.version + 1)
    union all
    select m.owner from json_to_recordset(messages) as m(owner int, consumer text, id text)
    where (select true from inbox i where i.consumer = m.consumer and i.message_id = m.id)
    union all
    select r.owner from json_to_recordset(replies) as r(owner int, scope text, key text)
    where (select true from answers a where a.scope = r.scope and a.key = r.key)
    union all
    select c.owner from json_to_recordset(changes) as c(owner int, name text, expected int)
    where c.expected < (select l.revision from levels l where l.name = c.name));
end $function$;

CREATE OR REPLACE FUNCTION public.find_short_appends(changes json, failed integer[])
 RETURNS integer[]
 LANGUAGE plpgsql
AS $function$
declare
  short int[];
  more int[];
begin
  -- An append that is left out may have been the one to create a level, so the others are checked again.
  loop
    with wanted as materialized (
      select * from json_to_recordset(changes) as c(owner int, name text, free int, held int, spent int, data json)
      where owner <> all(coalesce(failed || short, '{}')) and num_nonnulls(free, held, spent, data) > 0)
    select array_agg(owner) into more from wanted where name = any(array(
      select taken.name
      from (
        select name, sum(least(free, 0)) as free, sum(least(held, 0)) as held, sum(least(spent, 0)) as spent, count(data) as creators
        from wanted group by name) taken
      left join lateral (select * from levels where name = taken.name limit 1) l on true
      where l.name is null and creators = 0
        or least(coalesce(l.free, 0) + taken.free, coalesce(l.held, 0) + taken.held, coalesce(l.spent, 0) + taken.spent) < 0));
    if more is null then return short; end if;
    short := short || more;
  end loop;
end $function$;

CREATE OR REPLACE FUNCTION public.follow_leader()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  if (select follows_position from relay_mode where single) then return null; end if;
  -- Appends in flight write rows. Those that see the new mode draw higher positions.
  update relay_position set position = (select coalesce(max(position), 0) from events) where single;
  update relay_mode set follows_position = true where single;
  return null;
end $function$;

CREATE OR REPLACE FUNCTION public.hastened_lane(own integer, other integer)
 RETURNS integer
 LANGUAGE sql
 IMMUTABLE
RETURN LEAST(own, (((other / 2) * 2) + (own % 2)));

CREATE OR REPLACE FUNCTION public.hold_log(spread integer, firsts bigint[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
begin
  perform begin_holding_log(spread, firsts);
  perform skip_placed_events();
end $function$;

CREATE OR REPLACE FUNCTION public.holds_log()
 RETURNS boolean
 LANGUAGE sql
 STABLE
AS $function$ select to_regclass('events_in_log') is not null $function$;

CREATE OR REPLACE FUNCTION public.line_up_keys(q text, g bigint, keys text[], lanes integer[], claimed text[], at double precision)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
begin
  with known as materialized (
    select k.key, coalesce(l.held_until, 0) as held_until,
      case when k.key = any(claimed) then at else coalesce(l.claimed_at, 0) end as claimed_at
    from (select distinct unnest(keys) collate "C") k(key), lateral (
      select max(turn) filter (where lane = -1) as held_until, max(claimed_at) as claimed_at
      from backlog_lines where key = k.key and generation = g and queue = q) l
  ), heads as (
    select k.key, used.lane as row_lane, k.claimed_at,
      case when used.lane = 0 then h.due_at else greatest(h.due_at, k.held_until, k.claimed_at) end as turn,
      row_number() over by_place = 1 as is_first, first_value(h.in_order) over by_place as in_order,
      min(used.lane) filter (where used.lane > 1) over (partition by k.key) as most_urgent
    from known k, unnest(lanes) used(lane), lateral (
      select due_at, place, tie, in_order from backlog
      where queue = q and generation = g and key = k.key and lane = used.lane and is_listed order by place, tie limit 1) h
    window by_place as (partition by k.key order by h.place, h.tie)
  ), listed as materialized (
    select *, case when in_order then hastened_lane(row_lane, most_urgent) else row_lane end as lane
    from heads where row_lane = 0 or is_first or not in_order
  ), dropped as (
    delete from backlog_lines
    where key = any(keys) and generation = g and queue = q and lane >= 0 and (key, lane) not in (select key, lane from listed)
  )
  insert into backlog_lines as l (key, generation, lane, queue, row_lane, turn, claimed_at)
  select key, g, lane, q, row_lane, turn, claimed_at from listed
  on conflict (key, generation, lane, queue) do update
  set row_lane = excluded.row_lane, turn = excluded.turn, claimed_at = excluded.claimed_at
  where (l.row_lane, l.turn, l.claimed_at) is distinct from (excluded.row_lane, excluded.turn, excluded.claimed_at);
end $function$;

CREATE OR REPLACE FUNCTION public.line_up_streams(q text, g bigint, streams text[], added text[], at double precision, INOUT counts jsonb, OUT keys text[])
 RETURNS record
 LANGUAGE plpgsql
AS $function$
declare
  ids text[];
  lanes int[];
  are_behind boolean[];
begin
  select array_agg(id), array_agg(lane), array_agg(is_behind), array_agg(key) into ids, lanes, are_behind, keys from (
    select head.id, head.key, wanted.lane, false as is_behind
    from unnest(streams) touched(stream), lateral (
      select id, key, lane, is_behind, holder from backlog
      where stream = touched.stream and generation = g and queue = q and tie > '-infinity' order by tie, id limit 1
    ) head, lateral (
      select hastened_lane(head.lane, (
        select lane from backlog where stream = touched.stream and generation = g and queue = q and is_behind and lane > 1
        order by lane limit 1)) as lane offset 0
    ) wanted
    where head.is_behind or wanted.lane <> head.lane
    union all
    select passed.id, passed.key, passed.lane, true
    from backlog a, lateral (
      select id, key, lane, is_serial, is_behind from backlog s
      where s.stream = a.stream and s.generation = g and s.queue = q and s.tie > '-infinity' and (s.tie, s.id) > (a.tie, a.id)
      order by s.tie, s.id limit 1) passed
    where a.id = any(added) and a.queue = q and passed.is_serial and not passed.is_behind) changed;
  if ids is null then return; end if;
  counts := count_backlog(q, counts, ids, -1);
  update backlog b set lane = c.lane, is_behind = c.is_behind, due_at = case when b.is_behind then greatest(b.due_at, at) else b.due_at end
  from unnest(ids, lanes, are_behind) c(id, lane, is_behind) where b.id = any(ids) and b.id = c.id and b.queue = q;
  counts := count_backlog(q, counts, ids, 1);
end $function$;

CREATE OR REPLACE FUNCTION public.lock_appends(locks integer[])
 RETURNS text
 LANGUAGE plpgsql
AS $function$
declare
  route text := case when not holds_log() then null when array_position(locks, null) is null then 'alone' else 'overlapping' end;
  lock int;
  done boolean;
begin
  if nullif(current_setting('tradewind.events_table', true), '') <> 'events'::regclass::oid::text then
    raise exception 'the table of events was replaced' using errcode = 'TW001';
  end if;
  done := pg_advisory_xact_lock_shared(1702260323, 0) is null; -- see read_all
  if route is not null then
    if set_config('tradewind.overlaps', (route = 'overlapping')::text, true)::boolean then
      done := pg_advisory_xact_lock_shared(1702260325, 'events'::regclass::oid::int) is null; -- see lock_log
    else
      perform close_gaps();
    end if;
  end if;
  foreach lock in array coalesce(locks, '{}') loop
    done := pg_advisory_xact_lock(1702260324, lock) is null;
  end loop;
  if route is not null then return route; end if;
  -- A statement of its own: its snapshot must be younger than the locks.
  perform from relay_mode where single and follows_position;
  return case when not found then 'rows' end;
end $function$;

CREATE OR REPLACE FUNCTION public.lock_log()
 RETURNS void
 LANGUAGE sql
AS $function$
  select pg_advisory_xact_lock(1702260325, 'events'::regclass::oid::int)
$function$;

CREATE OR REPLACE FUNCTION public.partition_for_key(key text, partitions integer)
 RETURNS integer
 LANGUAGE plpgsql
 IMMUTABLE STRICT
AS $function$
declare
  m constant bigint := 1540483477;
  mask constant bigint := 4294967295;
  bytes bytea := convert_to(key, 'UTF8');
  whole int := length(bytes) - length(bytes) % 4;
  hash bigint := 2538058380 # length(bytes);
  word bigint;
begin
  for i in 0 .. whole - 1 by 4 loop
    word := ((get_byte(bytes, i) | (get_byte(bytes, i + 1) << 8) | (get_byte(bytes, i + 2) << 16)
      | (get_byte(bytes, i + 3)::bigint << 24)) * m) & mask;
    hash := ((hash * m) # ((word # (word >> 24)) * m)) & mask;
  end loop;
  for i in whole .. length(bytes) - 1 loop
    hash := hash # (get_byte(bytes, i) << (8 * (i - whole)));
  end loop;
  if whole < length(bytes) then hash := (hash * m) & mask; end if;
  hash := ((hash # (hash >> 13)) * m) & mask;
  return ((hash # (hash >> 15)) & 2147483647) % partitions;
end $function$;

CREATE OR REPLACE FUNCTION public.place_events(hashes integer[], overlaps_others boolean, OUT partitions integer[], OUT offsets bigint[], OUT gaps bigint[])
 RETURNS record
 LANGUAGE plpgsql
AS $function$
declare
  layout text[] := (
    select string_to_array(encode(tgargs, 'escape'), E'\\000') from pg_trigger where tgrelid = 'events'::regclass and tgname = 'place_in_log');
  spread int := layout[1];
  firsts bigint[] := layout[2];
  own int[];
  reserved record;
begin
  offsets := array_fill(null::bigint, array[cardinality(hashes)]);
  gaps := offsets;
  for k in 1..cardinality(hashes) loop
    partitions[k] := hashes[k] % spread;
  end loop;
  for k in 1..cardinality(hashes) loop
    continue when partitions[k] is null or offsets[k] is not null;
    own := array_positions(partitions, partitions[k]);
    reserved := reserve_offsets(partitions[k], cardinality(own), firsts[partitions[k] + 1], overlaps_others);
    for n in 1..cardinality(own) loop
      offsets[own[n]] := reserved.offsets[n];
      if reserved.offsets[n] > reserved.gap then gaps[own[n]] := reserved.gap; end if;
    end loop;
  end loop;
end $function$;

CREATE OR REPLACE FUNCTION public.place_in_log()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
declare
  overlaps_others boolean;
  reserved record;
begin
  if new.log_offset is not null then return new; end if;
  overlaps_others := current_setting('tradewind.overlaps', true) is not distinct from 'true';
  if not overlaps_others then perform lock_log(); end if;
  new.log_partition := partition_for_key(new.envelope ->> 'partitionkey', tg_argv[0]::int);
  reserved := reserve_offsets(new.log_partition, 1, (tg_argv[1]::bigint[])[new.log_partition + 1], overlaps_others);
  new.log_offset := reserved.offsets[1];
  new.log_gap := reserved.gap;
  new.at := clock_timestamp();
  return new;
end $function$;

CREATE OR REPLACE FUNCTION public.places_after(streams text[], heads integer[])
 RETURNS json
 LANGUAGE plpgsql
AS $function$
begin
  if not holds_log() then return null; end if;
  return (
    select json_agg(json_build_array(e.stream, e.version, e.log_partition, case when e.log_gap is null then e.log_offset end,
      floor(extract(epoch from e.at) * 1000)) order by e.log_offset)
    from unnest(streams, heads) as s(name, head) join events e on e.stream = s.name and e.version > s.head);
end $function$;

CREATE OR REPLACE FUNCTION public.read_all(after bigint, up_to integer)
 RETURNS SETOF events
 LANGUAGE plpgsql
AS $function$
begin
  perform pg_advisory_xact_lock(1702260323, 0);
  return query select * from events e where e.position > after order by e.position limit up_to;
end $function$;

CREATE OR REPLACE FUNCTION public.recovered_key(scope text, key text)
 RETURNS text
 LANGUAGE sql
 STABLE
AS $function$
  select translate(left(encode(sha256(convert_to(s.secret || E'\n' || scope || E'\n' || key, 'UTF8')), 'base64'), 12), '+/', '-_')
  from key_digest_secret s
$function$;

CREATE OR REPLACE FUNCTION public.refuse_expired_stream()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  if exists (select from tombstones where digest = tombstone_of(new.stream)) then
    raise exception 'a stream of this append has expired' using errcode = 'TW010';
  end if;
  return new;
end $function$;

CREATE OR REPLACE FUNCTION public.refuse_joint_commit(failures text[])
 RETURNS boolean
 LANGUAGE plpgsql
AS $function$
begin
  raise exception 'a commit to several stores is taken back, and its steps are made one by one' using errcode = 'TW011',
    detail = (select string_agg(k::text, ',') from unnest(failures) with ordinality as f(failure, k) where failure is not null);
end $function$;

CREATE OR REPLACE FUNCTION public.remove_streams(locks integer[], streams text[], versions integer[], leaves_tombstones boolean, level_names text[], notice_stream text, notice json)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  firsts json := (select data -> 'firsts' from levels where name = 'store:deleted:expiry');
  needs_row boolean;
  noticed_at bigint;
begin
  -- The last record of a partition stays for now, since it gives the notice its offset.
  for k in 1..cardinality(streams) loop
    delete from events where stream = streams[k] and version <= versions[k]
      and (log_offset is null or log_offset < (firsts ->> log_partition)::bigint - 1);
  end loop;
  if cardinality(streams) > 0 then needs_row := begin_append(locks); end if;
  if notice is not null then
    insert into events (stream, version, envelope) values (notice_stream, 1, notice) returning position into noticed_at;
    if needs_row then insert into outbox_log (id) values (noticed_at); end if;
  end if;
  delete from events where stream = any (streams) and version <= versions[array_position(streams, stream)]
    and (log_offset < (firsts ->> log_partition)::bigint or not holds_log());
  if exists (select from events where stream = any (streams)) then
    raise exception 'a stream that was to expire has newer events' using errcode = 'TW010';
  end if;
  if leaves_tombstones then
    insert into tombstones select tombstone_of(name) from unnest(streams) name on conflict do nothing;
  end if;
  delete from snapshots where stream = any (streams);
  delete from levels where name = any (level_names);
end $function$;

CREATE OR REPLACE FUNCTION public.renew_backlog(INOUT known backlog_queues, passed bigint, changed integer)
 RETURNS backlog_queues
 LANGUAGE plpgsql
AS $function$
declare
  size bigint;
begin
  known.dead_entries := greatest(0, known.dead_entries + passed - 20 - 10 * changed);
  if known.dead_entries < 200 then return; end if;
  size := (select coalesce(sum(value::int), 0) from jsonb_each_text(known.counts));
  if known.dead_entries < 200 + 25 * size or size > 20000 then return; end if;
  update backlog set generation = generation + 1 where queue = known.queue and generation = known.generation and since > 0;
  update backlog_lines set generation = generation + 1 where queue = known.queue and generation = known.generation and turn > 0;
  update backlog_queues set generation = generation + 1 where queue = known.queue and generation = known.generation;
  known.generation := known.generation + 1;
  known.dead_entries := 0;
end $function$;

CREATE OR REPLACE FUNCTION public.reserve_offsets(partition integer, wanted integer, first bigint, overlaps_others boolean, OUT offsets bigint[], OUT gap bigint)
 RETURNS record
 LANGUAGE plpgsql
AS $function$
declare
  after_last bigint;
  next bigint;
  locked_from bigint;
  taken bigint;
begin
  select e.log_offset + 1, e.log_gap into after_last, gap from events e
  where e.log_partition = partition and e.log_offset is not null order by e.log_offset desc limit 1;
  after_last := coalesce(after_last, first);
  if gap is not null then
    select o into gap from log_cuts c, generate_series(greatest(gap, (c.firsts ->> partition)::bigint), after_last - 2) o
    where (select true from events e where e.log_partition = partition and e.log_offset = o) is null limit 1;
  end if;

  offsets := '{}';
  next := after_last;
  while cardinality(offsets) < wanted loop
    locked_from := next;
    while cardinality(offsets) < wanted loop
      if not overlaps_others or try_lock_offset(partition, next) then offsets := offsets || next; end if;
      next := next + 1;
    end loop;
    -- Another append may have committed, and so freed its locks, since the last event was read.
    for taken in select e.log_offset from events e where e.log_partition = partition and e.log_offset between locked_from and next - 1 loop
      offsets := array_remove(offsets, taken);
    end loop;
  end loop;

  -- Noting a gap that is gone does no harm.
  for k in 1..wanted loop
    exit when gap is not null;
    gap := nullif(after_last + k - 1, offsets[k]);
  end loop;
end $function$;

CREATE OR REPLACE FUNCTION public.set_timers(timings json, failures text[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  timer record;
begin
  for timer in
    select * from json_to_recordset(timings) as w(owner int, id text, "dueAt" bigint, data json)
    where failures[w.owner] is null order by w.id collate "C", w."dueAt" nulls first
  loop
    if timer."dueAt" is null then
      delete from timers where id = timer.id;
    else
      insert into timers (id, due_at, data) values (timer.id, timer."dueAt", timer.data)
      on conflict (id) do update set due_at = excluded.due_at, data = excluded.data;
    end if;
  end loop;
end $function$;

CREATE OR REPLACE FUNCTION public.skip_placed_events()
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  layout text[] := (
    select string_to_array(encode(tgargs, 'escape'), E'\\000') from pg_trigger
    where tgrelid = 'events'::regclass and tgname = 'place_in_log' and tgqual is null);
begin
  if layout is null then return; end if;
  execute format(
    'create or replace trigger place_in_log before insert on events for each row when (new.log_offset is null) execute function place_in_log(%L, %L)',
    layout[1], layout[2]);
end $function$;

CREATE OR REPLACE FUNCTION public.skip_row()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$ begin return null; end $function$;

CREATE OR REPLACE FUNCTION public.step_backlog(q text, step jsonb, ids text[], tasks text[], OUT view jsonb, OUT claimed json)
 RETURNS record
 LANGUAGE plpgsql
 SET enable_bitmapscan TO 'off'
AS $function$
declare
  me text := step #>> '{holder,id}';
  dead_before bigint := count_dead_entries();
  known backlog_queues;
  g bigint;
  at float8;
  keys text[];
  claimed_keys text[] := '{}';
  touched_series text[];
  streams text[];
  lined_up record;
  freed text[] := '{}';
begin
  perform pg_advisory_xact_lock(1650550635, hashtext(q));
  known := (select b from backlog_queues b where b.queue = q order by b.generation desc limit 1);
  if known.queue is null then insert into backlog_queues (queue) values (q) returning * into known; end if;
  g := known.generation;
  at := backlog_now() + known.ahead_ms;
  known.ahead_ms := known.ahead_ms + greatest(0, known.changed_at - at);
  at := greatest(at, known.changed_at);
  select array_agg(distinct series) filter (where series is not null), array_agg(distinct stream) filter (where stream is not null),
    coalesce(array_agg(distinct key), '{}')
  into touched_series, streams, keys from (
    select series, stream, key from backlog where id = any(ids) and queue = q
    union all select a ->> 'series', a ->> 'stream', a ->> 'key' from jsonb_array_elements(step -> 'add') a) touched;
  if touched_series is not null then
    select ids || array_agg(id), keys || array_agg(key) into ids, keys
    from backlog where series = any(touched_series) and generation = g and queue = q;
  end if;
  known.counts := count_backlog(q, known.counts, ids, -1);

  if step ? 'discard' then delete from backlog where id = any(ids) and queue = q; end if;
  if step ? 'remove' then
    delete from backlog
    where id = any(array(select jsonb_array_elements_text(step -> 'remove'))) and queue = q and holder = me and not is_repeated;
  end if;
  if step ?| '{remove,putBack}' then
    freed := array(
      select id from backlog where queue = q and holder = me and is_repeated and id = any(array(
        select jsonb_array_elements_text(step -> 'remove') union all select p ->> 'id' from jsonb_array_elements(step -> 'putBack') p)));
  end if;
  if step ? 'putBack' then
    update backlog b set holder = null, lane = p.lane, due_at = at + p."waitMs", waits_for = p."waitsFor", notes = p.notes
    from jsonb_to_recordset(step -> 'putBack') p(id text, lane int, "waitMs" float8, "waitsFor" text, notes json)
    where b.id = any(ids) and b.id = p.id and b.queue = q and b.holder = me;
  end if;
  if cardinality(freed) > 0 then
    update backlog set holder = null, is_repeated = false, lane = 0, due_at = at, waits_for = 'recheck' where id = any(freed) and queue = q;
  end if;
  if step ? 'release' then
    update backlog b set holder = null, redelivered = true, is_repeated = false
    from jsonb_to_recordset(step -> 'release') r(id text, holder text)
    where b.id = any(ids) and b.id = r.id and b.queue = q and b.holder = r.holder;
  end if;

  if step ? 'add' then perform add_to_backlog(known, me, step -> 'add', tasks, at); end if;
  if touched_series is not null then
    update backlog set series = null, lane = 0, due_at = at, waits_for = 'replaced'
    where queue = q and id = any(array(
      select id from (
        select id, holder, row_number() over (partition by series order by rank desc, tie desc) as age
        from backlog where series = any(touched_series) and generation = g and queue = q) members
      where age > 1 and holder is null));
  end if;

  if step ? 'recheck' then
    update backlog set is_repeated = holder is not null,
      lane = case when holder is null then 0 else lane end,
      due_at = case when holder is null then at else due_at end,
      waits_for = case when holder is null then 'recheck' else waits_for end
    where id = any(array(select jsonb_array_elements_text(step -> 'recheck'))) and queue = q and (lane <> 0 or holder is not null);
  end if;
  if step ? 'hold' then
    delete from backlog_lines where queue = q and generation = g and lane = -1 and turn > 0 and turn <= at;
    insert into backlog_lines as l (key, generation, lane, queue, turn)
    select h.key, g, -1, q, at + max(h."forMs") from jsonb_to_recordset(step -> 'hold') h(key text, "forMs" float8) group by h.key
    on conflict (key, generation, lane, queue) do update set turn = greatest(l.turn, excluded.turn);
    keys := keys || array(select h ->> 'key' from jsonb_array_elements(step -> 'hold') h);
  end if;
  if step ? 'lift' then
    with lifted as (delete from backlog_lines where queue = q and generation = g and lane = -1 and turn > 0 returning key),
    due as (
      update backlog set due_at = at
      where queue = q and generation = g and since > 0 and waits_for = step ->> 'lift' and due_at > at returning key)
    select keys || array(select key from lifted union select key from due) into keys;
  end if;
  if step ? 'state' then
    known.state := jsonb_strip_nulls(known.state || (step -> 'state'));
    known.revision := known.revision + 1;
  end if;
  known.counts := count_backlog(q, known.counts, ids, 1);
  if streams is not null then
    lined_up := line_up_streams(
      q, g, streams, array(select a ->> 'id' from jsonb_array_elements(step -> 'add') a where a ? 'stream'), at, known.counts);
    known.counts := lined_up.counts;
    keys := keys || lined_up.keys;
  end if;

  if (step #>> '{claim,revision}')::bigint = known.revision then
    known.state := jsonb_strip_nulls(known.state || coalesce(step #> '{claim,state}', '{}'));
    known.revision := known.revision + 1;
    with taken as (
      update backlog set holder = me
      where id = any(array(select jsonb_array_elements_text(step #> '{claim,ids}'))) and queue = q
        and coalesce(holder, '') = '' and due_at <= at and (lane = 0 or not is_behind)
      returning *)
    select coalesce(array_agg(key), '{}'), json_agg(json_build_object(
      'id', id, 'key', key, 'lane', lane, 'waitsFor', waits_for, 'notes', notes, 'task', task, 'redelivered', redelivered, 'inOrder', in_order,
      'holdsOthers', case when notes ->> 'failedAt' is null then false else
        exists (select from backlog s where s.stream = t.stream and s.generation = g and s.queue = q and s.is_behind)
        or in_order and exists (select from backlog k where k.queue = q and k.generation = g and k.key = t.key and k.is_listed and k.id <> t.id)
      end))
    into claimed_keys, claimed from taken t;
  end if;
  if cardinality(keys || claimed_keys) > 0 then
    perform line_up_keys(q, g, keys || claimed_keys, backlog_lanes(known.counts), claimed_keys, at);
  end if;

  known.holders := (
    select coalesce(jsonb_object_agg(h.key, h.value), '{}') from jsonb_each(known.holders) h where (h.value ->> 'until')::float8 > at - 60000);
  if me is not null then
    known.holders := known.holders || jsonb_build_object(
      me, jsonb_build_object('until', at + (step #>> '{holder,leaseMs}')::float8, 'share', step #> '{holder,share}'));
  end if;
  -- The view comes after this count, and passes about as many dead entries as the rest of the step.
  known := renew_backlog(known, 2 * (count_dead_entries() - dead_before), cardinality(ids) + cardinality(claimed_keys));
  update backlog_queues set revision = known.revision, changes = known.changes + 1, state = known.state, holders = known.holders,
    counts = known.counts, dead_entries = known.dead_entries, ahead_ms = known.ahead_ms, changed_at = at
  where queue = q and generation = known.generation;
  view := view_backlog(q, coalesce((step ->> 'want')::int, 0));
end $function$;

CREATE OR REPLACE FUNCTION public.take_back(recovered json, amounts json, messages json, replies json, timings json, outgoing json, sent bigint[], now_ms bigint)
 RETURNS text
 LANGUAGE plpgsql
AS $function$
declare
  moved text;
  moves_position boolean;
begin
  -- The relay and all appends wait meanwhile. The locks have the order of follow_leader.
  perform from relay_leases where lane = 'log' for no key update;
  perform pg_advisory_xact_lock(1702260323, 0);

  select r.stream into moved
  from (
    select stream, version, row_number() over (partition by stream order by k) as place
    from rows from (json_to_recordset(recovered) as (stream text, version int)) with ordinality as e(stream, version, k)
  ) r
  where r.version is distinct from
    r.place + coalesce((select version from events e where e.stream = r.stream order by version desc limit 1), 0)
  limit 1;
  if found then return moved; end if;

  select a.name into moved from json_to_recordset(amounts) as a(name text, expected int)
  where a.expected <> coalesce((select revision from levels l where l.name = a.name), 0) limit 1;
  if found then return moved; end if;

  -- The log has these events, so the relay's position moves past them. The events that waited before get rows.
  moves_position := json_array_length(recovered) > 0 and exists (select from relay_position where position is not null);
  if moves_position then
    insert into outbox_log (id, at)
    select w.id, coalesce((select at from events where position = w.id), now())
    from waiting_events((select position from relay_position where single), null) w(id)
    on conflict do nothing;
    delete from published_ahead;
  end if;

  insert into events (stream, version, envelope)
  select e.stream, e.version, e.envelope
  from rows from (json_to_recordset(recovered) as (stream text, version int, envelope json))
    with ordinality as e(stream, version, envelope, k)
  order by e.k;

  if moves_position then
    update relay_position set position = (select max(e.position) from events e), ahead = '{}', awaited = null, writers = '{}'
    where single;
  end if;

  insert into levels (name, revision, free, held, spent, data)
  select * from json_to_recordset(amounts) as a(name text, revision int, free bigint, held bigint, spent bigint, data json)
  on conflict (name) do update
  set revision = excluded.revision, free = excluded.free, held = excluded.held, spent = excluded.spent, data = excluded.data;

  insert into inbox (consumer, message_id, at)
  select m.consumer, m."messageId", now_ms from json_to_recordset(messages) as m(consumer text, "messageId" text)
  on conflict do nothing;

  insert into answers (scope, key, fingerprint, status, headers, body, at)
  select * from json_to_recordset(replies) as r(scope text, key text, fingerprint text, status int, headers json, body json, at bigint)
  on conflict do nothing;

  insert into timers (id, due_at, data)
  select * from json_to_recordset(timings) as t(id text, "dueAt" bigint, data json)
  on conflict (id) do update set due_at = excluded.due_at, data = excluded.data;

  delete from outbox_tasks where id = any(sent);
  insert into outbox_tasks (exchange, routing_key, envelope)
  select o.exchange, o."routingKey", o.envelope
  from rows from (json_to_recordset(outgoing) as (exchange text, "routingKey" text, envelope json))
    with ordinality as o(exchange, "routingKey", envelope, k)
  order by o.k;
  return null;
end $function$;

CREATE OR REPLACE FUNCTION public.tend_log()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  perform close_abandoned_gaps();
  return null;
end $function$;

CREATE OR REPLACE FUNCTION public.tombstone_of(name text)
 RETURNS uuid
 LANGUAGE sql
 STABLE STRICT
AS $function$
  select encode(substr(sha256(convert_to(name, 'UTF8')), 1, 16), 'hex')::uuid
$function$;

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

CREATE OR REPLACE FUNCTION public.try_lock_offset(partition integer, record_offset bigint)
 RETURNS boolean
 LANGUAGE sql
AS $function$
  select pg_try_advisory_xact_lock(hashint8extended(record_offset * 32768 + partition, 'events'::regclass::oid::bigint))
$function$;

CREATE OR REPLACE FUNCTION public.view_backlog(q text, want integer)
 RETURNS jsonb
 LANGUAGE plpgsql
 STABLE
 SET enable_bitmapscan TO 'off'
AS $function$
declare
  known backlog_queues := (select b from backlog_queues b where b.queue = q order by b.generation desc limit 1);
  by_server float8 := backlog_now() + coalesce(known.ahead_ms, 0);
  at float8 := greatest(by_server, known.changed_at);
  lanes int[] := backlog_lanes(coalesce(known.counts, '{}'));
  held jsonb := (
    select coalesce(jsonb_agg(jsonb_build_object('id', id, 'key', key, 'lane', lane, 'holder', holder)), '[]')
    from backlog b where b.queue = q and b.generation = known.generation and length(b.holder) > 0);
begin
  return jsonb_build_object(
    'now', at, 'aheadMs', coalesce(known.ahead_ms, 0), 'isClockSetBack', by_server < at,
    'revision', coalesce(known.revision, 0), 'state', coalesce(known.state, '{}'),
    'size', (select coalesce(sum(value::int), 0) from jsonb_each_text(known.counts)),
    'holders', coalesce(known.holders, '{}'), 'held', held,
    'ready', (
      select coalesce(jsonb_agg(
        jsonb_build_object('id', r.id, 'key', l.key, 'lane', l.lane, 'dueAt', r.due_at, 'turn', l.turn)
        order by l.lane, l.turn, l.key, r.place, r.tie), '[]')
      from (
        select first.*, count(*) over (partition by first.lane) as lines from unnest(lanes) used(lane), lateral (
          select key, lane, row_lane, turn from backlog_lines
          where queue = q and generation = known.generation and lane = used.lane and turn > 0 and turn <= at and want > 0
          order by turn, key limit want + jsonb_array_length(held)) first
      ) l, lateral (
        select id, due_at, place, tie from backlog
        where queue = q and generation = known.generation and key = l.key and lane = l.row_lane and is_listed
        order by place, tie limit ceil(want::float8 / l.lines)) r
      where r.due_at <= at),
    'nextAt', (
      select min(next.turn) from unnest(lanes) used(lane), lateral (
        select turn from backlog_lines
        where queue = q and generation = known.generation and lane = used.lane and turn > 0 and turn > at
        order by turn limit 1) next));
end $function$;

CREATE OR REPLACE FUNCTION public.waiting_events(after bigint, up_to integer)
 RETURNS SETOF bigint
 LANGUAGE plpgsql
 STABLE
 SET enable_seqscan TO 'off'
 SET jit TO 'off'
AS $function$
declare
  relay relay_position;
begin
  select * into relay from relay_position where single;
  return query
    (select id from outbox_log where id > after order by id limit up_to)
    union
    (select e.position from events e
      where relay.position is not null and e.position > greatest(after, relay.position)
        and e.position not in (select unnest(relay.ahead))
        and not exists (select from published_ahead a where a.id = e.position offset 0)
      order by e.position limit up_to)
    union
    select position from events_behind_gaps where position > after
    order by 1 limit up_to;
end $function$;

CREATE OR REPLACE FUNCTION public.withdraw(messages json, replies json, moved integer[], handled integer[], used integer[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  failed int[] := coalesce(moved, '{}') || coalesce(handled, '{}') || coalesce(used, '{}');
begin
  delete from inbox i using json_to_recordset(messages) as m(owner int, consumer text, id text)
  where m.owner = any(failed) and m.owner <> all(coalesce(handled, '{}')) and i.consumer = m.consumer and i.message_id = m.id;

  delete from answers a using json_to_recordset(replies) as r(owner int, scope text, key text)
  where r.owner = any(failed) and a.scope = r.scope and a.key = r.key and a.xmin = pg_current_xact_id()::xid;
end $function$;

CREATE OR REPLACE FUNCTION public.write_appends(failures text[], heads integer[], route text, streams text[], owners integer[], messages json, replies json, changes json, envelopes text, event_writes integer[], event_places integer[], key_hashes integer[], timings json, outgoing json, now_ms bigint)
 RETURNS json
 LANGUAGE plpgsql
AS $function$
declare
  partitions int[];
  offsets bigint[];
  gaps bigint[];
  placed record;
  done boolean;
  stored_at timestamptz := now();
begin
  if array_position(failures, null) is null and failures is not null then return null; end if;

  if messages is not null then
    insert into inbox (consumer, message_id, at)
    select m.consumer, m.id, now_ms from json_to_recordset(messages) as m(owner int, consumer text, id text)
    where failures[m.owner] is null;
  end if;
  if replies is not null then
    insert into answers (scope, key, fingerprint, status, headers, body, at)
    select r.scope, r.key, r.fingerprint, r.status, r.headers, r.body, r.at
    from json_to_recordset(replies) as r(owner int, scope text, key text, fingerprint text, status int, headers json, body json, at bigint)
    where failures[r.owner] is null;
  end if;
  if changes is not null then
    insert into levels as old (name, revision, free, held, spent, data)
    select s.name, coalesce(l.revision, 0) % 2000000000 + s.rise,
      coalesce(l.free, 0) + s.free, coalesce(l.held, 0) + s.held, coalesce(l.spent, 0) + s.spent, s.data
    from (
      select c.name, count(*) as rise, coalesce(sum(c.free), 0) as free, coalesce(sum(c.held), 0) as held,
        coalesce(sum(c.spent), 0) as spent, (array_agg(c.data) filter (where c.data is not null))[1] as data
      from json_to_recordset(changes) as c(owner int, name text collate "C", free int, held int, spent int, data json)
      where failures[c.owner] is null and num_nonnulls(c.free, c.held, c.spent, c.data) > 0 group by c.name) s
    left join lateral (select revision, free, held, spent from levels where name = s.name for no key update) l on true
    on conflict (name) do update set revision = excluded.revision, free = excluded.free, held = excluded.held,
      spent = excluded.spent, data = coalesce(excluded.data, old.data);
  end if;
  if timings is not null then done := write_timers(timings, failures) is null; end if;

  -- The events come late, since readers of their partitions wait for the commit from here on.
  if envelopes is not null then
    if route in ('overlapping', 'alone') then
      for k in 1..cardinality(key_hashes) loop
        exit when failures is null;
        if failures[owners[event_writes[k]]] is not null then key_hashes[k] := null; end if;
      end loop;
      placed := place_events(key_hashes, route = 'overlapping');
      partitions := placed.partitions;
      offsets := placed.offsets;
      gaps := placed.gaps;
      stored_at := clock_timestamp();
    end if;
    insert into events (stream, version, envelope, at, log_partition, log_offset, log_gap)
    select streams[event_writes[e]], heads[event_writes[e]] + event_places[e], line::json, stored_at, partitions[e], offsets[e], gaps[e]
    from string_to_table(envelopes, E'\n') with ordinality as lines(line, e)
    where failures[owners[event_writes[e]]] is null;
    if route = 'rows' then
      insert into outbox_log (id)
      select unnest(array(select position from events e where e.stream = w.name and e.version > w.head))
      from unnest(streams, heads) as w(name, head) on conflict do nothing;
    end if;
  end if;
  if outgoing is not null then
    insert into outbox_tasks (exchange, routing_key, envelope)
    select o.exchange, o."routingKey", o.envelope
    from json_to_recordset(outgoing) as o(owner int, exchange text, "routingKey" text, envelope json) where failures[o.owner] is null;
  end if;

  if offsets is null then return null; end if;
  return json_build_object('at', floor(extract(epoch from stored_at) * 1000), 'partitions', partitions, 'offsets', offsets, 'gaps', gaps);
end $function$;

CREATE OR REPLACE FUNCTION public.write_timers(timings json, failures text[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  ids text[];
  cleared text[];
begin
  select array_agg(t.id), array_agg(t.id) filter (where t."dueAt" is null) into ids, cleared
  from json_to_recordset(timings) as t(owner int, id text, "dueAt" bigint) where failures[t.owner] is null;
  if cardinality(ids) > 1 and cleared is not null then
    perform from timers where id = any(ids) order by id for update;
  end if;
  if cleared is not null then delete from timers where id = any(cleared); end if;
  if cardinality(ids) > coalesce(cardinality(cleared), 0) then
    insert into timers (id, due_at, data)
    select t.id, t."dueAt", t.data from json_to_recordset(timings) as t(owner int, id text, "dueAt" bigint, data json)
    where failures[t.owner] is null and t."dueAt" is not null order by t.id collate "C"
    on conflict (id) do update set due_at = excluded.due_at, data = excluded.data;
  end if;
end $function$;

-- Views

CREATE VIEW log_cuts AS
 SELECT ( SELECT levels.data -> 'firsts'::text
           FROM levels
          WHERE levels.name = 'store:deleted:expiry'::text) AS firsts;

CREATE VIEW log_gaps AS
 SELECT p.partition,
    missing.o AS first_missing
   FROM unnest(ARRAY( SELECT generate_series(0, pinned_partitions.partitions - 1) AS generate_series
           FROM pinned_partitions
          WHERE pinned_partitions.single AND (EXISTS ( SELECT
                   FROM pg_trigger
                  WHERE pg_trigger.tgrelid = 'events'::regclass::oid AND pg_trigger.tgname = 'place_in_log'::name)))) p(partition),
    LATERAL ( SELECT events.log_offset,
            events.log_gap
           FROM events
          WHERE events.log_partition = p.partition AND events.log_offset IS NOT NULL
          ORDER BY events.log_offset DESC
         LIMIT 1) last,
    LATERAL ( SELECT o.o
           FROM log_cuts c,
            LATERAL generate_series(GREATEST(last.log_gap, (c.firsts ->> p.partition)::bigint), last.log_offset - 1) o(o)
          WHERE last.log_gap IS NOT NULL AND (( SELECT true
                   FROM events
                  WHERE events.log_partition = p.partition AND events.log_offset = o.o)) IS NULL
         LIMIT 1) missing;

CREATE VIEW events_behind_gaps AS
 SELECT e."position",
    e.dense_offset
   FROM log_gaps g,
    LATERAL ( SELECT events."position",
            g.first_missing - 1 + row_number() OVER (ORDER BY events.log_offset) AS dense_offset
           FROM events
          WHERE events.log_partition = g.partition AND events.log_offset > g.first_missing) e;

CREATE VIEW log_records AS
 SELECT log_partition AS partition,
    log_offset AS record_offset,
    floor(EXTRACT(epoch FROM at) * 1000::numeric)::bigint AS taken_at,
    octet_length(envelope::text) AS size,
    concat('{"key":', envelope -> 'partitionkey'::text, ',"envelope":', "left"(envelope::text, '-1'::integer), ',"subject":', to_json(stream), ',"streamversion":', version, '}}') AS message
   FROM events
  WHERE log_offset IS NOT NULL AND (log_gap IS NULL OR COALESCE(log_offset < ((( SELECT jsonb_object_agg(log_gaps.partition, log_gaps.first_missing) AS jsonb_object_agg
           FROM log_gaps)) -> log_partition::text)::bigint, true));

-- Triggers

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON answers FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON backlog FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON backlog_lines FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON backlog_queues FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER refuse_expired BEFORE INSERT ON events FOR EACH ROW WHEN (new.version = 1) EXECUTE FUNCTION refuse_expired_stream();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON events FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON inbox FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON levels FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON outbox_log FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON outbox_tasks FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON pinned_partitions FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON published_ahead FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER follow_leader AFTER INSERT OR UPDATE ON relay_leases FOR EACH ROW WHEN (new.lane = 'log'::text AND NOT holds_log()) EXECUTE FUNCTION follow_leader();

CREATE TRIGGER tend_log AFTER INSERT OR UPDATE ON relay_leases FOR EACH ROW WHEN (holds_log()) EXECUTE FUNCTION tend_log();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON relay_leases FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON relay_position FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON snapshots FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON timers FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON tombstones FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

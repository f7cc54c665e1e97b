-- How much there is of something. The names are compared byte by byte; changes leave room for the next version of a row.
create table levels (
  name text collate "C" primary key,
  revision int not null,
  free bigint not null check (free >= 0),
  held bigint not null check (held >= 0),
  spent bigint not null check (spent >= 0),
  data json
) with (fillfactor = 50);

-- What the relay does with the parts of an event: nothing (null); it makes and publishes them ('made'); or it need not, since
-- they are events of their own ('stored').
alter table outbox_log add column parts text;

-- Changes levels for all appends of a group but the failed ones, and leaves none negative. An append that expects another
-- revision, or less than is free, has moved; one that meets a level of which the group takes more than was there is short,
-- and may fit by itself. The caller has locked the names.
create function change_levels(changes json, failed int[], out moved int[], out short int[]) language plpgsql as $$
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
        revision = l.revision + s.rise, data = coalesce(s.data, l.data)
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
end $$;

-- The version before has it without `changes`, and goes on calling that one.
create function append_group(
  locks int[], acts int, streams text[], expected int[], counts int[], owners int[],
  envelopes json, event_writes int[], event_places int[],
  messages json, replies json, timings json, outgoing json, now_ms bigint, changes json,
  out failures text[], out heads int[]
) language plpgsql as $$
declare
  moved int[];    -- acts of which a stream or a level has another version
  handled int[];  -- acts of which the message was handled before
  used int[];     -- acts of which the idempotency key has an answer
  short int[];    -- acts that take more than there is
  stale int[];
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
end $$;

-- Units of products are levels now, which change with the event of an order's reservation. The version before counted them
-- from events of each product, one a line of an order. Its processes may be there at the same time: until the last one has
-- been replaced, or after a return to that version. What follows lets both work on the same products.

-- Appends lock these in the same order. The first one is altered below: taken only then, it would be a deadlock with them.
lock table outbox_log in access exclusive mode;
lock table events in share row exclusive mode;

insert into levels (name, revision, free, held, spent, data)
with recursive products as (
  (select stream from events where stream >= 'product-' order by stream limit 1)
  union all
  select (select stream from events where stream > p.stream order by stream limit 1)
  from products p where starts_with(p.stream, 'product-')
)
select p.stream, coalesce(later.version, s.version),
  coalesce((s.state->>'received')::bigint - (s.state->>'reserved')::bigint - (s.state->>'sold')::bigint, 0) + later.free,
  coalesce((s.state->>'reserved')::bigint, 0) + later.held,
  coalesce((s.state->>'sold')::bigint, 0) + later.spent,
  json_build_object('name', first.envelope->'data'->'name', 'price', first.envelope->'data'->'price')
from products p
join events first on first.stream = p.stream and first.version = 1
left join snapshots s on s.stream = p.stream and s.schema = 'product.1'
cross join lateral (
  select max(version) as version,
    coalesce(sum(case kind when 'stock.received' then units when 'product.quantity-released' then units
      when 'product.quantity-reserved' then -units end), 0) as free,
    coalesce(sum(case kind when 'product.quantity-reserved' then units when 'product.registered' then 0 when 'stock.received' then 0
      else -units end), 0) as held,
    coalesce(sum(units) filter (where kind = 'product.quantity-sold'), 0) as spent
  from (
    select version, split_part(substr(envelope->>'type', 11), '.v', 1) as kind, (envelope->'data'->>'quantity')::bigint as units
    from events where stream = p.stream and version > coalesce(s.version, 0)
  ) as event
) as later
where starts_with(p.stream, 'product-');

-- Who reads an event a line in the log goes on getting them: the relay makes them.
do $$ begin
  if exists (select from levels) then
    alter table outbox_log alter column parts set default 'made';
  end if;
end $$;

-- What the version before reads of a product when it has none of it in memory. It saves none here: it can do without.
delete from snapshots where schema = 'product.1';
alter table snapshots rename to kept_snapshots;
create view snapshots as
  select stream, version, schema, state from kept_snapshots
  union all
  select name, (select version from events e where e.stream = l.name order by version desc limit 1), 'product.1',
    json_build_object('status', 'registered', 'name', data->'name', 'price', data->'price',
      'received', free + held + spent, 'reserved', held, 'sold', spent)
  from levels l;

-- An event of a product by a process of the version before changes its level. If too little is there, that process reads
-- again.
create function follow_product_event() returns trigger language plpgsql as $$
declare
  kind text := split_part(substr(new.envelope->>'type', 11), '.v', 1);
  data json := new.envelope->'data';
  units bigint := coalesce((data->>'quantity')::bigint, 0);
begin
  if kind = 'product.registered' then
    insert into levels values (new.stream, 1, 0, 0, 0, json_build_object('name', data->'name', 'price', data->'price'));
  else
    update levels set revision = revision + 1,
      free = free + case kind when 'product.quantity-reserved' then -units when 'product.quantity-sold' then 0 else units end,
      held = held + case kind when 'product.quantity-reserved' then units when 'stock.received' then 0 else -units end,
      spent = spent + case kind when 'product.quantity-sold' then units else 0 end
    where name = new.stream;
  end if;
  return null;
exception when check_violation then
  raise exception 'too little is left of %', new.stream using errcode = 'serialization_failure';
end $$;
create trigger follow_product_event after insert on events for each row
when (starts_with(new.stream, 'product-') and current_setting('tradewind.keeps_levels', true) is distinct from 'on')
execute function follow_product_event();

-- While a process of the version before is connected (it gives its connections no name), the event of a reservation is
-- followed by those that it knows: one a line, in the stream of the product.
create function tell_version_before() returns trigger language plpgsql as $$
declare
  told events;
  line json;
  part bigint;
begin
  if not exists (select from added where starts_with(stream, 'reservation-')) then return null; end if;
  if current_setting('tradewind.keeps_levels', true) = 'on' and not exists (
    select from pg_stat_get_activity(null)
    where datid = (select oid from pg_database where datname = current_database())
      and application_name = '' and backend_type = 'client backend'
  ) then return null; end if;
  for told in
    select * from added where starts_with(stream, 'reservation-') and envelope->'data'->'lines' is not null order by position
  loop
    if current_setting('tradewind.keeps_levels', true) = 'on' then
      for line in select * from json_array_elements(told.envelope->'data'->'lines') loop
        insert into events (stream, version, envelope)
        select stream, (select version from events e where e.stream = s.stream order by version desc limit 1) + 1,
          (told.envelope::jsonb || jsonb_build_object(
            'id', gen_random_uuid(),
            'type', replace(told.envelope->>'type', 'tradewind.stock.', 'tradewind.product.quantity-'),
            'partitionkey', line->>'productId',
            'data', line::jsonb || jsonb_build_object('orderId', told.envelope->'data'->'orderId')))::json
        from (select 'product-' || (line->>'productId') as stream) s
        returning position into part;
        insert into outbox_log (id, parts) values (part, 'stored');
      end loop;
    end if;
    update outbox_log set parts = 'stored' where id = told.position;
  end loop;
  return null;
end $$;
create trigger tell_version_before after insert on events referencing new table as added for each statement
execute function tell_version_before();

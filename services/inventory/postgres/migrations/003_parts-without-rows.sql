-- Events have no outbox rows while the relay follows a position. If rows say by default that the relay makes the parts of an
-- event, the same holds for events without one.
update relay_mode set parts = 'made' where exists (
  select from pg_attribute where attrelid = 'outbox_log'::regclass and attname = 'parts' and atthasdef);

-- An event whose parts are stored needs a row that says so. The rest is as in 002_returns-stay-whole.sql.
create or replace function tell_version_before() returns trigger language plpgsql as $$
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
    select * from added
    where starts_with(stream, 'reservation-') and starts_with(envelope->>'type', 'tradewind.stock.')
      and envelope->'data'->'lines' is not null
    order by position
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
    insert into outbox_log (id, parts) values (told.position, 'stored') on conflict (id) do update set parts = 'stored';
  end loop;
  return null;
end $$;

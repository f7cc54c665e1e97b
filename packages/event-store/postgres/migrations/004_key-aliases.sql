-- An append may keep its response under two keys. If one of them is used, the other was inserted all the same, and must go:
-- so the rows to withdraw are those of failed appends that this transaction has inserted.
create or replace function withdraw(messages json, replies json, moved int[], handled int[], used int[]) returns void language plpgsql as $$
declare
  failed int[] := coalesce(moved, '{}') || coalesce(handled, '{}') || coalesce(used, '{}');
begin
  delete from inbox i using json_to_recordset(messages) as m(owner int, consumer text, id text)
  where m.owner = any(failed) and m.owner <> all(coalesce(handled, '{}')) and i.consumer = m.consumer and i.message_id = m.id;

  delete from answers a using json_to_recordset(replies) as r(owner int, scope text, key text)
  where r.owner = any(failed) and a.scope = r.scope and a.key = r.key and a.xmin = pg_current_xact_id()::xid;
end $$;

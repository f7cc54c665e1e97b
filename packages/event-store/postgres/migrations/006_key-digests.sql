-- Events carry a digest of their request's idempotency key. This secret keeps readers of the log from testing guesses
-- against it. It never changes, so every backup has it.
create table key_digest_secret as
  select replace(gen_random_uuid()::text || gen_random_uuid()::text, '-', '') as secret;

-- A response that was recovered from the log is stored under the empty scope and the digest of its key: the log has no more.
-- A new row for that key takes the same name, so it meets the primary key as a second response always does. That holds for the
-- statements of earlier releases too. The digest is that of key-digest.ts.
create function meet_recovered_answer() returns trigger language plpgsql as $$
declare
  digest text;
begin
  if not exists (select from answers where scope = '') then return new; end if;
  select a.key into digest from answers a
  where a.scope = '' and a.key = (
    select translate(left(encode(sha256(convert_to(s.secret || E'\n' || new.scope || E'\n' || new.key, 'UTF8')), 'base64'), 12), '+/', '-_')
    from key_digest_secret s
  ) collate "C"
  for key share; -- Pruning must not delete the row before the insert meets it.
  if found then
    new.scope := '';
    new.key := digest;
  end if;
  return new;
end $$;

create trigger meet_recovered before insert on answers
  for each row when (new.scope <> '') execute function meet_recovered_answer();

-- One row for each person, so that its lock orders a new key and an erasure.
create table personal_keys (
  subject text collate "C" primary key,
  secrets text[] not null,
  erased_by text,
  erased_at timestamptz,
  check (erased_at is null or secrets = '{}')
);
create index personal_keys_erased on personal_keys (erased_at) where erased_at is not null;

-- Without a policy only the owner sees rows, and not a role that has pg_read_all_data, such as the ledger's.
alter table personal_keys enable row level security;

-- What the ledger may read. The id of a key is the beginning of its SHA-256 in base64url.
create view personal_key_ids as
select subject, erased_at is not null as erased,
  array(
    select translate(left(encode(sha256(convert_to(secret, 'UTF8')), 'base64'), 8), '+/', '-_') from unnest(secrets) secret
  ) as ids
from personal_keys;
grant select on personal_key_ids to public;

-- Several services share this database as members of the role that owns it, whichever of them came first. In one
-- schema of the system's only database, they all have the same role.
do $$ begin
  if current_setting('tradewind.guest', true) = 'on' then return; end if;
  alter table personal_keys owner to pg_database_owner;
  alter view personal_key_ids owner to pg_database_owner;
  alter table personal_keys_migrations owner to pg_database_owner;
end $$;

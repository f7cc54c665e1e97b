-- Up Migration

create table platform (
  single boolean primary key default true check (single),
  system text not null,
  moved json, -- what `tradewind move` has noted; no process serves while it is set
  acknowledgements text -- the breaches of the ledger that people have acknowledged
);

-- The public keys of the tokens that the command line has issued. Each command signs with a key of its own, and forgets it.
create table issuer_keys (
  kid text primary key,
  key json not null,
  expires_at timestamptz not null
);

-- Requests of the command line to the admin routes of a process, which is known by the backend of its session.
create table admin_calls (
  id uuid primary key default gen_random_uuid(),
  backend int not null,
  request json not null,
  response json,
  at timestamptz not null default now()
);

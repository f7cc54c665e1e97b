-- The tenants that are suspended or deleted. Each service has its own list, since it can read no other database.
create table closed_tenants (
  tenant text collate "C" primary key,
  state text not null,
  closed_by text not null,
  closed_at timestamptz not null
);

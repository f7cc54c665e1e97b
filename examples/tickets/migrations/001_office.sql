-- Events of different services come in any order, so these tables have no foreign keys.
create table people (tenant text, id text, name text, email text, primary key (tenant, id));
create table titles (tenant text, id text, title text not null, primary key (tenant, id));

create table orders (
  tenant text, id text, customer_id text not null, status text not null, decided_at timestamptz not null,
  primary key (tenant, id)
);
create index on orders (decided_at);

create table lines (
  tenant text, order_id text, show_id text, seats int not null, cents bigint not null,
  primary key (tenant, order_id, show_id)
);

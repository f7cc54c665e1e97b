-- A table of its own: a further column of entries would fail the prepared statements of processes that still run.
create table part_refunds (
  charge_key text not null collate "C",
  number integer not null,
  key text not null collate "C",
  amount bigint not null check (amount >= 0),
  outcome json not null,
  at bigint not null,
  primary key (charge_key, number)
);

comment on table part_refunds is 'What the simulated payment provider answered to each refund of a confirmed order';
comment on column part_refunds.amount is 'Minor units that went back; 0 if the refund was refused';

-- Up Migration

alter table platform
  add column home json, -- what identifies the database on which the system has last started; a copy has another
  add column generation int; -- the generation of the PostgreSQL cluster that `tradewind recover` has last admitted

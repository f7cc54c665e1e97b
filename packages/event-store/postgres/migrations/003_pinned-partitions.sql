-- The number of partitions over which the keys of this store's events are spread in the log. It has one row at most.
create table pinned_partitions (
  single boolean primary key default true check (single),
  partitions int not null check (partitions > 0)
);

-- Services that ran before this table existed did not start on any number but four.
insert into pinned_partitions (partitions) select 4 where exists (select from events);

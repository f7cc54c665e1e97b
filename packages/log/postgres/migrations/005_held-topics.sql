-- From the offset `store_from` on, a partition's records are the events of a store: a schema of this database, or another
-- database of this server. `store_end` is its end when that was last asked for. Publishers fail by the check, since they
-- move only `next_offset`.
alter table log.partitions add column store text, add column store_from bigint, add column store_end bigint,
  add constraint held_by_store check (store is null or next_offset = store_end);

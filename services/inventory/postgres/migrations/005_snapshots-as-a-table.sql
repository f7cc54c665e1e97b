-- A load locks this view and the table of events. A transaction that altered both could deadlock with it, so the triggers are
-- dropped by a file of their own.
drop view snapshots;
alter table kept_snapshots rename to snapshots;

-- The principal who asked for the redrive that is `wanted`.
alter table parking.keys add column redriven_by json;

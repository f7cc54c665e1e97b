-- The types of events that some process of the group reads. A process that does not know such a type leaves it to the others.
alter table parking.groups add column reads text[] not null default '{}';

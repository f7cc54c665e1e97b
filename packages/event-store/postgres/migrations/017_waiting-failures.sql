-- Finds the row of a backlog that has failed last.
create index backlog_failures on backlog (queue, ((notes ->> 'failedAt')::float8)) where notes ->> 'failedAt' is not null;

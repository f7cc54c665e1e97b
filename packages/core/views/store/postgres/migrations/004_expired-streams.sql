-- The version 0 means that a stream has expired, and its row goes.
create function views.forget_stream() returns trigger language plpgsql as $$
begin
  delete from views.streams where generation = new.generation and stream = new.stream;
  return null;
end $$;

create trigger forget_stream after update on views.streams for each row when (new.version = 0) execute function views.forget_stream();

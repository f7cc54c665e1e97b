-- As in 002_levels.sql, but a revision begins again before it overflows. A wider column would rewrite the table.
create or replace function change_levels(changes json, failed int[], out moved int[], out short int[]) language plpgsql as $$
declare
  late int[];
  lacking int[];
begin
  loop
    with wanted as materialized (
      select * from json_to_recordset(changes)
        as c(owner int, name text, expected int, below int, free int, held int, spent int, data json)
      where owner <> all(failed)
    ), met as materialized (
      select w.*, l.revision, l.free as had_free, l.held as had_held, l.spent as had_spent,
        num_nonnulls(w.free, w.held, w.spent, w.data) > 0 as has_effect,
        (w.expected <> coalesce(l.revision, 0) or w.below <= coalesce(l.free, 0)) is true as is_outdated
      from wanted w left join levels l on l.name = w.name
    ), sums as materialized (
      select name, min(revision) as revision, count(*) as rise,
        coalesce(sum(free), 0) as free, coalesce(sum(held), 0) as held, coalesce(sum(spent), 0) as spent,
        least(coalesce(min(had_free), 0) + sum(least(free, 0)), coalesce(min(had_held), 0) + sum(least(held, 0)),
          coalesce(min(had_spent), 0) + sum(least(spent, 0))) as lowest,
        (array_agg(data) filter (where data is not null))[1] as data
      from met where has_effect group by name
    ), bad as materialized (
      -- No join: without hash joins, it would compare each change with each level.
      select owner, bool_or(is_outdated) as moved from met
      where is_outdated or has_effect and name in (select name from sums where lowest < 0 or revision is null and data is null)
      group by owner
    ), changed as (
      update levels l set free = l.free + s.free, held = l.held + s.held, spent = l.spent + s.spent,
        revision = l.revision % 2000000000 + s.rise, data = coalesce(s.data, l.data)
      from sums s where l.name = s.name and not exists (select from bad)
    ), made as (
      insert into levels (name, revision, free, held, spent, data)
      select name, rise, free, held, spent, data from sums s where s.revision is null and not exists (select from bad)
    )
    select array_agg(b.owner) filter (where b.moved), array_agg(b.owner) filter (where not b.moved) into late, lacking from bad b;
    exit when late is null and lacking is null;
    moved := moved || late;
    short := short || lacking;
    failed := failed || coalesce(late, '{}') || coalesce(lacking, '{}');
  end loop;
end $$;

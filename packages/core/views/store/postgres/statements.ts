import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import { pageEnd } from '@tradewind/chassis/postgres/page-end.ts';
import { inAnyScope } from './scopes.ts';

/** A statement that each connection prepares once. */
export interface Statement {
  name: string;
  text: string;
}

function statement(name: string, text: string): Statement {
  return { name: `views-${name}`, text };
}

/**
 * Cuts a query with the column `row` after the row that brings them to some bytes, or `extra` rows later. Null bytes cut nothing.
 * @param window the order of the rows, if they have one.
 */
function upToBytes(rows: string, bytes: string, { window = '', extra = 0 } = {}): string {
  return `select * from (
      select *, sum(octet_length(row)) over (${window} rows between unbounded preceding and ${extra + 1} preceding) as before
      from (${rows} offset 0) as candidates
    ) as measured where (before < ${bytes}::int) is not false`;
}

export const CATALOGUES = statement(
  'catalogues',
  'select version, revision, live, writable, notes from views.catalogues where view = $1 order by version desc',
);

export const CREATE_CATALOGUE = statement(
  'create-catalogue',
  'insert into views.catalogues values ($1, $2, $3::int + 1, $4, $5, $6) on conflict do nothing returning revision',
);

export const UPDATE_CATALOGUE = statement(
  'update-catalogue',
  `update views.catalogues set revision = revision + 1, live = $4, writable = $5, notes = $6
  where view = $1 and version = $2 and revision = $3 returning revision`,
);

/** `limit 1` keeps each lookup one probe of the primary key, whatever the statistics say of a new generation. */
function rowsOfKeys(scopes: string, keys: string): string {
  return `select wanted.scope, wanted.key, r.data::text as row from unnest(${scopes}::text[], ${keys}::text[]) as wanted(scope, key),
    lateral (select data from views.rows where generation = wanted.scope and key = wanted.key limit 1) as r`;
}

const OF_WANTED = 'generation = wanted.scope and key = wanted.key';

/** The statement that loads rows, streams and the heads of kept events. */
export const LOAD = statement(
  'load',
  `select scope, key, row, null::float8 as version, null::float8 as until from (${upToBytes(rowsOfKeys('$2', '$3'), '$5')}) as page
  union all
  select null, wanted.key, null, found.version, null from unnest($4::text[]) as wanted(key),
    lateral (select version from views.streams where generation = $1 and stream = wanted.key limit 1) as found
  union all
  select wanted.scope, wanted.key, null, head.number, head.until from unnest($2::text[], $3::text[]) as wanted(scope, key),
    lateral (select number, until from views.kept where ${OF_WANTED} order by number desc limit 1) as head
  where exists (select from views.kept where ${inAnyScope('$1')})`,
);

export const LOAD_KEPT = statement(
  'load-kept',
  `select wanted.scope, wanted.key, number::float8, until::float8, waits, event
  from unnest($1::text[], $2::text[], $3::bigint[]) as wanted(scope, key, since), lateral (
    select * from views.kept where ${OF_WANTED} and number >= coalesce(
      (select number from views.kept where ${OF_WANTED} and until + 0 < wanted.since order by number desc limit 1), 0)
    offset 0
  ) as found order by found.number`,
);

/** The generation is matched in a way that no index serves, so that only the old events are walked. */
const KEPT_BEFORE = `select ctid from views.kept where until < $2 and split_part(generation, '/', 1) = $1 order by until, number`;

export const HAS_KEPT = statement('has-kept', `${KEPT_BEFORE} limit 1`);

export const DROP_KEPT = statement(
  'drop-kept',
  `delete from views.kept where ctid = any (array(${KEPT_BEFORE} limit $3)) returning 1`,
);

export const COMMIT = statement('commit', 'select views.commit_scoped($1, $2, $3, $4, $5, $6, $7, $8)');

export const COMMIT_KEEPING = statement(
  'commit-keeping',
  'select views.commit_keeping($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)',
);

export const COMMIT_ENTRIES = statement(
  'commit-entries',
  'select views.commit_entries($1, $2, $3, $4, $5, $6, $7, $8, $9)',
);

export const PUBLISH = statement('publish', 'select views.publish($1, $2, $3, $4, $5, $6)');

export const POSITIONS = statement(
  'positions',
  'select topic, partition, next::float8 from views.positions where generation = $1 order by topic, partition',
);

export const COUNT_ROWS = statement(
  'count',
  `select count(*)::float8 as rows
  from (select from views.rows where ${inAnyScope('$1')} order by generation, key limit $2) as first`,
);

/** Deletes up to `$2` entries from each table, so that no statement takes long. */
export const PURGE = statement(
  'purge',
  `with ${['rows', 'terms', 'totals', 'streams', 'kept', 'positions']
    .map(
      (table) => `gone_${table} as (delete from views.${table}
        where ctid = any (array(select ctid from views.${table} where ${inAnyScope('$1')} limit $2)) returning 1)`,
    )
    .join(', ')}
  select exists (table gone_rows union all table gone_terms union all table gone_totals union all table gone_streams
    union all table gone_kept) as more`,
);

/** The column `generation` of the scope that a read is for. `$3` is the suffix of that scope. */
const SCOPE = '(c.live || $3)';

/** Finds the live generation and reads it in one snapshot. A live generation without matches gives one row of nulls. */
function ofLive(name: string, rows: string): Statement {
  return statement(
    name,
    `select found.key, found.row from views.catalogues c left join lateral (${rows}) as found on true
    where c.view = $1 and c.version = $2 and c.live is not null order by found.key`,
  );
}

export const READ_KEY = ofLive(
  'key',
  `select key, data::text as row from views.rows where generation = ${SCOPE} and key = $4 limit 1`,
);

const BY_KEY = { window: 'order by key', extra: 1 };

export const READ_ALL = ofLive(
  'all',
  upToBytes(
    `select key, data::text as row from views.rows where generation = ${SCOPE} and key > $4 order by key limit $5`,
    '$6',
    BY_KEY,
  ),
);

export const READ_TERMS = ofLive(
  'terms',
  upToBytes(
    `select t.key, r.data::text as row from views.terms t,
    lateral (select data, terms from views.rows where generation = t.generation and key = t.key limit 1) as r
  where t.generation = ${SCOPE} and t.term = $7 and t.key > $4 and r.terms @> $8::text[] order by t.key limit $5`,
    '$6',
    BY_KEY,
  ),
);

/** The lines of the column `data`. Those that `IS_ENTRY` selects are the entries of a row, as in `unpack`. */
const LINES = `unnest(string_to_array(data::text, E'\\n')) with ordinality as line(row, place)`;
const IS_ENTRY = 'octet_length(line.row) > 1';

/** Reads `$6` entries after the place `$5` of the row `$4`. `rows` selects `key` and `data` from that row on. */
function entriesIn(name: string, rows: string): Statement {
  const found = `select key, line.place::int, line.row from (${rows} order by key limit $6::int + 1) as r, ${LINES}
    where ${IS_ENTRY} and (key, line.place) > ($4, $5) order by key, line.place limit $6`;
  const page = upToBytes(found, '$7', { window: 'order by key, place', extra: 1 });
  return statement(
    name,
    `select c.live as generation, found.key, found.place, found.row
    from views.catalogues c left join lateral (${page}) as found on true
    where c.view = $1 and c.version = $2 and c.live is not null order by found.key, found.place`,
  );
}

export const READ_ALL_ENTRIES = entriesIn(
  'all-entries',
  `select key, data from views.rows where generation = ${SCOPE} and key >= $4`,
);

/** Reads the single entries of the term `$8`, and its packs, whose keys lie between `$9` and `$10`. */
export const READ_ENTRIES = entriesIn(
  'entries',
  `(select t.key, r.data from views.terms t,
      lateral (select data from views.rows where generation = t.generation and key = t.key limit 1) as r
    where t.generation = ${SCOPE} and t.term = $8 and t.key >= $4 order by t.key limit $6::int + 1)
  union all
  (select key, data from views.rows where generation = ${SCOPE} and key >= greatest($4 collate "C", $9) and key < $10
    order by key limit $6::int + 1)`,
);

/** The entry is the row's first in the range, and the row has a term in each of the ranges from `$10` to `$11`. */
const ROW_TESTS = `
  and not exists (select from unnest(terms) as own
    where own collate "C" >= $6 and own collate "C" < t.term and own collate "C" < $7)
  and not exists (select from unnest($10::text[], $11::text[]) as wanted(low, high)
    where not exists (select from unnest(terms) as own where own collate "C" >= low and own collate "C" < high))`;

/**
 * Walks the index from the entry (`$4`, `$5`) on, within the terms from `$6` to `$7`. Only the far end of that range is a
 * condition on the index, since PostgreSQL might otherwise begin at the near end, and skip all earlier pages.
 */
function scan(direction: 'asc' | 'desc', rows: 'tested' | 'all'): Statement {
  const ahead =
    direction === 'asc' ? '(t.term, t.key) > ($4, $5) and t.term < $7' : '(t.term, t.key) < ($4, $5) and t.term >= $6';
  // PostgreSQL must know the type of each parameter, also of the bound that the direction does not use.
  const tests = rows === 'tested' ? ROW_TESTS : 'and $6::text <> $7::text';
  const found = `select t.term, t.key, r.data::text as row from views.terms t,
      lateral (select data from views.rows where generation = t.generation and key = t.key ${tests} limit 1) as r
    where t.generation = ${SCOPE} and ${ahead} order by t.term ${direction}, t.key ${direction} limit $8`;
  const page = upToBytes(found, '$9', { window: `order by term ${direction}, key ${direction}`, extra: 1 });
  return statement(
    `scan-${direction}-${rows}`,
    `select found.term, found.key, found.row from views.catalogues c left join lateral (${page}) as found on true
    where c.view = $1 and c.version = $2 and c.live is not null order by found.term ${direction}, found.key ${direction}`,
  );
}

export const SCAN_UP = { tested: scan('asc', 'tested'), all: scan('asc', 'all') };
export const SCAN_DOWN = { tested: scan('desc', 'tested'), all: scan('desc', 'all') };

export const COUNT_ENTRIES = statement(
  'count-entries',
  `select (
      select count(*)::int from (
        select from views.terms where generation = ${SCOPE} and term >= wanted.low and term < wanted.high limit $6
      ) as first
    ) as entries
  from unnest($4::text[], $5::text[]) with ordinality as wanted(low, high, place)
    left join views.catalogues c on c.view = $1 and c.version = $2
  order by wanted.place`,
);

export const TOTALS = statement(
  'totals',
  `select found.term, found.fields::text, found.count::float8, found.sums::text[] from views.catalogues c left join lateral (
    select * from views.totals where generation = ${SCOPE} and term >= $4 and term < $5 order by term limit $6
  ) as found on true
  where c.view = $1 and c.version = $2 and c.live is not null order by found.term`,
);

export const STREAM_VERSION = statement(
  'stream-version',
  `select version::float8 from views.streams
  where generation = (select live from views.catalogues where view = $1 and version = $2) and stream = $3`,
);

export const ROWS_OF_KEYS = statement('rows-of-keys', upToBytes(rowsOfKeys('$1', '$2'), String(PAGE_BYTES)));

/** The next `$4` rows after the scope `$1` and the key `$2`, in the scopes before `$3`. */
const NEXT_ROWS = `
  select generation as scope, key, data, terms, row_number() over (order by generation, key) as place
  from views.rows where (generation, key) > ($1, $2) and generation < $3 order by generation, key limit $4`;
const PAGE_LENGTH = `coalesce(${pageEnd({ rows: 'table next', key: 'place', size: 'octet_length(data::text)' })}, $4)`;

/** Reads as many of the next rows as fill a page. The last row of a full page is marked. */
export const PAGE = statement(
  'page',
  `with next as (${NEXT_ROWS}), page as materialized (select ${PAGE_LENGTH} as length)
  select scope, key, data::text as row, place = length as is_last from next, page where place <= length order by place`,
);

/** Reads the next `$5` rows that have a term, after the scope `$1`, the term `$2` and the key `$3`, in the scopes before `$4`. */
export const PAGE_BY_TERM = statement(
  'page-by-term',
  upToBytes(
    `select t.generation as scope, t.term, t.key, r.data::text as row from views.terms t,
      lateral (select data from views.rows where generation = t.generation and key = t.key limit 1) as r
    where (t.generation, t.term, t.key) > ($1, $2, $3) and t.generation < $4 order by t.generation, t.term, t.key limit $5`,
    String(PAGE_BYTES),
    { window: 'order by scope, term, key' },
  ),
);

/** Reads `$6` of the single entries and packs of some terms. Each term has its scope, the range of its packs, and a key to begin after. */
export const ROWS_OF_TERMS = statement(
  'rows-of-terms',
  upToBytes(
    `select wanted.place::int, r.key, r.data::text as row
    from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[]) with ordinality as wanted(scope, term, low, high, after, place),
    lateral (
      (select t.key, own.data from views.terms t,
        lateral (select data from views.rows where generation = t.generation and key = t.key limit 1) as own
      where t.generation = wanted.scope and t.term = wanted.term and t.key > wanted.after order by t.key limit $6)
      union all
      (select key, data from views.rows
      where generation = wanted.scope and key > greatest(wanted.after collate "C", wanted.low) and key < wanted.high order by key limit $6)
    ) as r order by wanted.place, r.key limit $6`,
    String(PAGE_BYTES),
    { window: 'order by place, key' },
  ),
);

/**
 * Sums up the next `$4` rows, or fewer large ones, after the scope `$1` and the key `$2`, and gives the last of them. `$5` is the
 * generation, whose name is left out of the hashes.
 * @param sums selects `count` and `sum` from the table `page`.
 */
function digest(name: string, sums: string): Statement {
  return statement(
    name,
    `with page as materialized (
      select scope, key, data, hashtextextended(substr(scope, length($5) + 1), 0) as seed from (
        select generation as scope, key, data,
          sum(pg_column_size(data)) over (order by generation, key rows between unbounded preceding and 1 preceding) as before
        from views.rows where (generation, key) > ($1, $2) and generation < $3 order by generation, key limit $4
      ) as next where (before < ${PAGE_BYTES}) is not false
    )
    select last.scope, last.key, sums.count::float8, coalesce(sums.sum, 0)::text as sum
    from (select scope, key from page order by scope desc, key desc limit 1) as last, (${sums}) as sums`,
  );
}

export const DIGEST = {
  rows: digest(
    'digest-rows',
    'select count(*), sum(hashtextextended(data::text, hashtextextended(key, seed))) from page',
  ),
  entries: digest(
    'digest-entries',
    `select count(*), sum(hashtextextended(line.row, seed)) from page, ${LINES} where ${IS_ENTRY}`,
  ),
};

/** Works like `PAGE`, but gives only the rows without the term `$5`, and the last row of a full page. */
export const PAGE_WITHOUT = statement(
  'page-without',
  `with next as (${NEXT_ROWS}), page as materialized (select ${PAGE_LENGTH} as length)
  select scope, key, case when is_without then data::text end as row, place = length as is_last
  from next, page, lateral (select not terms @> array[$5::text] as is_without) as tested
  where place < length and is_without or place = length order by place`,
);

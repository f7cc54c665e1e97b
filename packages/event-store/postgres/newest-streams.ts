import type { NewestStreams } from '../port.ts';
import type { Database } from './database.ts';

// No index orders streams by age, since each append would pay for it. The two indexes that exist serve instead: that of
// positions for streams that begin often, and that of names for a prefix with few streams.

/** One page looks at this many events before its position. */
const WINDOW = 20_000;
/** A prefix with at most this many streams is read whole. */
const FEW_STREAMS = 2_000;

const RECENT_EVENTS = `from events where position < $1::bigint order by position desc`;
const IN_WINDOW = {
  name: 'newest-streams-in-window',
  text: `
    select stream, recent.position::float8 as position from (select position, stream, version ${RECENT_EVENTS} limit ${WINDOW}) as recent
    where version = 1 and starts_with(stream, $2) order by recent.position desc limit $3`,
};
const END_OF_WINDOW = {
  name: 'end-of-window',
  text: `select events.position::float8 as next ${RECENT_EVENTS} offset ${WINDOW - 1} limit 1`,
};
/** The statement steps from name to name through the index, so the number of events does not matter. */
const BY_NAME = {
  name: 'first-positions',
  text: `
    with recursive firsts as (
      (select stream, position from events where stream >= $1 order by stream, version limit 1)
      union all
      select e.stream, e.position from firsts f,
        lateral (select stream, position from events where stream > f.stream order by stream, version limit 1) e
      where starts_with(f.stream, $1)
    )
    select stream, position::float8 as position from firsts where starts_with(stream, $1) limit ${FEW_STREAMS + 1}`,
};

type Begun = NewestStreams['streams'][number];

export async function listNewestStreams(
  database: Database,
  prefix: string,
  before: number,
  limit: number,
): Promise<NewestStreams> {
  const recent = await database.query<Begun>(IN_WINDOW, [before, prefix, limit]);
  if (recent.length === limit) return { streams: recent, next: recent.at(-1)?.position };
  const [end] = await database.query<{ next: number }>(END_OF_WINDOW, [before]);
  if (!end) return { streams: recent };
  const all = await database.query<Begun>(BY_NAME, [prefix]);
  if (all.length > FEW_STREAMS) return { streams: recent, next: end.next };
  const streams = all
    .filter(({ position }) => position < before)
    .sort((a, b) => b.position - a.position)
    .slice(0, limit);
  return { streams, next: streams.at(limit - 1)?.position };
}

import type { PartKind } from '@tradewind/chassis/clock.ts';
import type { FoundWork, Lookout, WorkByPart } from '@tradewind/chassis/postgres/pending-work.ts';
import { DUE_SOON_MS, QUIET_MS, type Rest } from '@tradewind/chassis/rest.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';

/** The adapters in one database, each with the service that it belongs to, if any. */
export interface WatchedDatabase {
  lookout: Lookout;
  sources: { service: string; work: WorkByPart }[];
}

interface WatchOptions {
  databases: WatchedDatabase[];
  wakeup: Pick<Wakeup, 'listen'>;
  /** The kinds of parts that the caller stirs itself. */
  kinds?: PartKind[];
  /** Is called when a look has found work. */
  onWork?(): void;
}

/** Lets each part of a process rest while it has no work. One statement asks a database which of its parts have some. */
export function watchForWork(rest: Rest, { databases, wakeup, kinds = [], onWork }: WatchOptions): Stoppable {
  const sources = databases.flatMap((each) => each.sources);
  const unlistens = sources.flatMap(({ service: name, work }) =>
    Object.entries(work.hints ?? {}).map(([channel, kind]) =>
      wakeup.listen(channel, () => rest.stirPart({ kind, name })),
    ),
  );
  const looks = databases.map((each) => createLook(rest, each));
  const isAny = async (answers: Promise<boolean>[]) => (await Promise.all(answers)).includes(true);
  const hasWork = async () => {
    const isFound = await isAny(looks.map((look) => look()));
    if (isFound) onWork?.();
    const isAboutToRest = !isFound && !rest.isResting && rest.quietMs >= QUIET_MS;
    return isAboutToRest ? isAny(sources.flatMap(({ work }) => work.hasWorkElsewhere?.() ?? [])) : isFound;
  };
  const found = toQuestion(rest, sources).clauses.flatMap((clause) => clause.kinds);
  const watching = rest.watch(hasWork, [...kinds, ...found]);
  return {
    async stop() {
      for (const unlisten of unlistens) unlisten();
      await watching.stop();
    },
  };
}

/** Creates the look of one database. It stirs the parts that have work, and returns whether it has found any work. */
function createLook(rest: Rest, { lookout, sources }: WatchedDatabase): () => Promise<boolean> {
  const stamps = new Map<number, string>();
  const isNews = ([at, , stamp]: FoundWork) => stamp === null || stamp !== stamps.get(at);
  return async () => {
    const { clauses, ...question } = toQuestion(rest, sources);
    const work = (await lookout.findWork(question)).filter(isNews);
    for (const [at, name, stamp] of work) {
      const { kinds = [], service = '' } = clauses[at] ?? {};
      if (stamp !== null) stamps.set(at, stamp);
      for (const kind of kinds) rest.stirPart({ kind, name: name ?? service });
    }
    return work.length > 0;
  };
}

function toQuestion({ clock }: Rest, sources: WatchedDatabase['sources']) {
  const values: unknown[] = [clock.now() + DUE_SOON_MS];
  const bind = (value: unknown) => `$${values.push(value)}`;
  const context = { soon: '$1::float8', bind, keepsLeases: clock.polling?.keepsLeases };
  const clauses = sources.flatMap(({ service, work }) => work.toClauses(context).map((each) => ({ ...each, service })));
  const selects = clauses.map(
    ({ name = 'null', stamp, source }, at) =>
      `select json_build_array(${at}, ${name}, ${stamp ? `md5(coalesce(${stamp}, ''))` : 'null'}) ${source}`,
  );
  // The server refuses a parameter that a statement does not mention.
  const all = ['select null::json where $1::float8 is null', ...selects].join('\n union all ');
  return { clauses, found: `to_json(array(${all}))`, values };
}

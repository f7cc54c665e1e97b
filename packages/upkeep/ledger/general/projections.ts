import { databaseName } from '@tradewind/core/services/access.ts';
import { progressSchemaOf } from '@tradewind/core/tables/postgres/progress.ts';
import { isProjection, type Projection } from '@tradewind/core/tables/projection/definition.ts';
import type { ProjectionState } from '@tradewind/core/tables/projection/state.ts';
import { countBehind, readEnds } from '@tradewind/core/views/life-cycle/positions.ts';
import { groupOf } from '@tradewind/core/views/declared-view.ts';
import type { AuditContext, AuditRun } from '../audit.ts';
import type { Breaches } from '../breaches.ts';
import { firstRow, standardSnapshot } from '../postgres/snapshot.ts';
import type { OwnSource } from '../sources.ts';

interface Stored {
  state: ProjectionState;
  /** The columns in which an erasure has found a person's data, by the person. */
  remnants: Record<string, string[]> | null;
}

/** A simulation plays no projections, so it has nothing to read. */
const progress: OwnSource<((service: string, name: string) => Promise<Stored | undefined>) | undefined> = {
  postgres: (urlOf) => (service, name) => readStored(urlOf(databaseName(service)), name),
  memory: () => undefined,
};

/**
 * Checks that each projection stands at the end of the log, and has kept nothing that an erasure has found. Only the
 * user's SQL could tell what its rows must be, so those are not compared.
 */
export function projectionsFollowLog(context: AuditContext): AuditRun {
  const all = context.system.services.flatMap(({ name: service, parts }) =>
    parts.filter(isProjection).map((each) => ({ service, ...each })),
  );
  return {
    async findings() {
      const read = all.length > 0 && context.open(progress);
      if (!read) return [];
      const breaches = context.breaches();
      let inFlight = 0;
      for (const { service, name, topics } of all) {
        const { state, remnants } = { ...(await read(service, name)) };
        const ends = await readEnds(context.log, topics);
        const positions = (state?.positions ?? []).filter(({ topic }) => topics.includes(topic));
        inFlight += Math.max(countBehind(positions, ends), Number(state?.phase.type !== 'whole'));
        if (countBehind(ends, positions) > 0)
          breaches.add(`${service}.${name}`, 'it has folded records that the log has lost');
        for (const [subject, columns] of Object.entries({ ...remnants }))
          breaches.add(
            subject,
            `this person is erased, and still in ${columns.join(', ')}: rebuild ${service}.${name}`,
          );
      }
      inFlight += await judgeSetAside(context, all, breaches);
      const says = 'each projection has read the log, and keeps nothing that an erasure has found';
      return [
        {
          name: 'projections-follow-the-log',
          says,
          kind: 'settled',
          judged: all.length,
          of: 'projections',
          inFlight,
          breaches,
        },
      ];
    },
  };
}

/** An event that was dropped is missing from its projection's tables. @returns the number of those that are parked */
async function judgeSetAside(
  context: AuditContext,
  all: (Projection & { service: string })[],
  breaches: Breaches,
): Promise<number> {
  const names = new Map(all.map((each) => [groupOf(each.service, each), `${each.service}.${each.name}`]));
  let parked = 0;
  for await (const { group, state, key } of context.setAside()) {
    if (!names.has(group)) continue;
    if (state === 'parked') parked += 1;
    else breaches.add(`${names.get(group)} ${key}`, 'its tables lack an event that was dropped');
  }
  return parked;
}

async function readStored(url: string, name: string): Promise<Stored | undefined> {
  const schema = progressSchemaOf(url);
  const query = `
    select state, (select json_object_agg(subject, remnants) from ${schema}.erasures where projection = $1 and remnants is not null) as remnants
    from ${schema}.states where projection = $1`;
  const found = standardSnapshot(url, async function* (from) {
    const isMigrated = await firstRow(from, 'select 1 where to_regclass($1) is not null', [`${schema}.states`]);
    if (isMigrated) yield* from.rows<Stored>(query, [name]);
  });
  for await (const stored of found) return stored;
  return undefined;
}

import { asRecord } from '@tradewind/messages/as-record.ts';
import { HintedWaiters } from '@tradewind/chassis/hints/waiters.ts';
import { unlessThrown } from '@tradewind/chassis/unless-thrown.ts';
import { z } from 'zod';
import type { TrackedSource } from '../../http/runtime/live/change-source.ts';
import { dependOn } from '../../http/runtime/live/live-route.ts';
import type { PartContext } from '../../parts/part.ts';
import { storedNameOf } from '../../parts/stored-names.ts';
import { commitsChannel } from '../../views/reading/arrivals.ts';
import { storeOf, type Tables } from '../definition.ts';
import type { ChangePosition } from '../port.ts';
import { isProjection } from '../projection/definition.ts';
import type { Reading } from '../query/rows.ts';
import { slotOf } from './slots.ts';

/** The source of changes for queries. */
export const TABLES = 'tables';

/** Changes with each write to the tables. */
const ANY_WRITE = 'tables:any';
/** Changes with each write that does not say what it is about. */
const UNNAMED_WRITE = 'tables:unnamed';
const slotName = (slot: number) => (slot < 0 ? UNNAMED_WRITE : `tables:slot:${slot}`);
const projectionName = (name: string) => `tables:projection:${name}`;

const positionSchema = z.object({
  run: z.string(),
  snapshot: z.string().regex(/^\d+:\d+:[\d,]*$/),
  revisions: z.record(z.string(), z.number()),
});

/** Notes which writes can change the rows of a query. */
export function dependOnRows({ query, input, caller }: Reading): void {
  dependOn(() => {
    const id = query.about === undefined ? undefined : asRecord(input)[query.about];
    if (typeof id !== 'string' && typeof id !== 'number') return [ANY_WRITE];
    const projections = query.projections.map(({ name }) => projectionName(name));
    return [slotName(slotOf(caller.tenant, String(id))), UNNAMED_WRITE, ...projections];
  });
}

/** Returns the channel that is hinted after each write of a route or a step. */
export function writesChannel(service: string): string {
  return `tables:${service}`;
}

/** Tells what has changed in a service's tables. In a simulation, which runs no SQL, nothing ever does. */
export function changesOfTables(tables: Tables, context: PartContext): TrackedSource {
  const { contract, parts, runtime, wakeup } = context;
  const waiters = wakeup && new HintedWaiters(contract.service, runtime.clock, wakeup);
  const folded = parts.filter(isProjection).map((each) => commitsChannel(`${contract.service}.${storedNameOf(each)}`));
  return {
    name: TABLES,
    async namesSince(cursor) {
      const store = storeOf(context, tables);
      if (!store) return { cursor: '-', names: [], channels: [] };
      const since = cursor === undefined ? undefined : decode(cursor);
      const { position, slots } = await store.readChanges(since);
      const projections = since ? foldedSince(since, position) : [];
      // An open stream asks after each commit of a projection, and waits for the next.
      if (projections.length > 0) waiters?.announce();
      const names = since && slots && [...slots.map(slotName), ...projections];
      return {
        cursor: Buffer.from(JSON.stringify(position)).toString('base64url'),
        names: names?.length ? [ANY_WRITE, ...names] : names,
        channels: [writesChannel(contract.service), ...folded],
      };
    },
  };
}

function foldedSince(before: ChangePosition, now: ChangePosition): string[] {
  return Object.keys(now.revisions)
    .filter((name) => now.revisions[name] !== before.revisions[name])
    .map(projectionName);
}

function decode(cursor: string): ChangePosition | undefined {
  return unlessThrown(() => positionSchema.parse(JSON.parse(Buffer.from(cursor, 'base64url').toString())));
}

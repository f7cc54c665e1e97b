import { taskTopologyOf, topicsOf } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { OldDatabase } from './ends.ts';
import type { QueueCount } from './queues/old-queues.ts';
import { hasEventStore, readCatalog, type SchemaLayout } from './tables/catalog.ts';
import { countChanges } from './tables/count-changes.ts';
import { EVENTS } from './tables/pair.ts';

/** What the old database holds. */
export interface Inventory {
  /** `rows` counts all tables but that of the events. */
  databases: { name: string; events: number; timers: number; answers: number; rows: number }[];
  topics: { name: string; partitions: number; records: number }[];
  queues: QueueCount[];
  /** The number of people with keys in the old database; null if the keys are kept elsewhere. */
  personalKeys: number | null;
  acknowledgements: number;
  /** The schemas that stay behind, since none of the system's services owns them. */
  strays: string[];
}

/** The ending of the queue in which an application's own transactions leave their saga starts. */
const STARTS = '.starts';

/**
 * Counts what a move would copy.
 * @throws Error in one line if something has no place on the new servers
 */
export async function takeInventory(system: System, old: OldDatabase): Promise<Inventory> {
  const databases: Inventory['databases'] = [];
  for (const [name, place] of old.places) databases.push(await countDatabase(old, name, place));
  const topics: Inventory['topics'] = [];
  for (const name of topicNamesOf(system)) {
    const ends = await old.log.ends(name);
    const records = ends.reduce((sum, { first, next }) => sum + next - first, 0);
    if (ends.length === 0) throw notServed(`the topic ${name}`);
    topics.push({ name, partitions: ends.length, records });
  }
  const queues = await old.queues.counts();
  const stuck = findHomeless(system, queues).find(({ queue, dead }) => dead > 0 || !queue.endsWith(STARTS));
  if (stuck) throw new Error(describeHomeless(stuck));
  const keys = old.keysTable && (await old.session.row<{ count: string }>(`select count(*) from ${old.keysTable}`));
  const { length: acknowledgements } = await old.readAcknowledgements();
  const personalKeys = keys ? Number(keys.count) : null;
  return { databases, topics, queues, personalKeys, acknowledgements, strays: old.strays };
}

export function topicNamesOf({ services }: System): string[] {
  return [...new Set(services.flatMap((each) => topicsOf(each).map(({ name }) => name)))];
}

/** Returns the queues that hold tasks, and do not exist on RabbitMQ. */
export function findHomeless({ services }: System, counts: QueueCount[]): QueueCount[] {
  const declared = services.flatMap((each) => taskTopologyOf(each).queues.map(({ name }) => name));
  return counts.filter(({ queue, waiting, dead }) => waiting + dead > 0 && !declared.includes(queue));
}

export function describeHomeless({ queue, waiting, dead }: QueueCount): string {
  if (!queue.endsWith(STARTS)) return `the queue ${queue} has ${waiting + dead} tasks, but no service declares it`;
  return dead > 0
    ? `the queue ${queue} has dead letters, and separate services have no such queue: redrive them first`
    : `saga starts keep arriving in the queue ${queue}: stop starting sagas in your own transactions`;
}

async function countDatabase({ session }: OldDatabase, name: string, place: SchemaLayout) {
  const catalog = await readCatalog(session, place);
  if (catalog.tables.length + catalog.migrations.length === 0) throw notServed(`tables of ${name}`);
  const tables = catalog.tables.map((table) => ({ table, condition: 'false' }));
  const counts = await session.transaction(() => countChanges(session, tables));
  const ofStore = (wanted: string) =>
    hasEventStore(catalog) ? (counts[tables.findIndex(({ table }) => table.name === wanted)]?.total ?? 0) : 0;
  const [events, all] = [ofStore(EVENTS), counts.reduce((sum, { total }) => sum + total, 0)];
  return { name, events, timers: ofStore('public.timers'), answers: ofStore('public.answers'), rows: all - events };
}

function notServed(what: string): Error {
  return new Error(`the old database lacks ${what}: move with the code that \`serve\` runs`);
}

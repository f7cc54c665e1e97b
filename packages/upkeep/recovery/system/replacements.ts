import { lostReceiptsLevel } from '@tradewind/core/commands/runtime/lost-receipts.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import { changeCheckpoint, findReplacement } from '@tradewind/event-store/continuity/recovery.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { Publisher } from '../log/survey.ts';
import type { RecoveryOptions } from '../options.ts';
import { countWaiting } from '../sagas/waiting-commands.ts';
import type { Members } from './members.ts';
import type { SystemReport } from './report.ts';

/** The time of the last replacement of a database for which consumers were rewound. */
type Replacement = { at?: number | undefined };

const replacementLevel = new TypedLevels<Replacement>('replacement', {});

/** Returns when each database was replaced, in epoch milliseconds, unless a recovery has repaired since. */
export async function findNewReplacements(publishers: Publisher[]): Promise<Map<string, number>> {
  const found = new Map<string, number>();
  for (const { service, store } of publishers) {
    const at = await findReplacement(store);
    if (at !== undefined && (await replacementLevel.read(store)).data.at !== at) found.set(service, at);
  }
  return found;
}

/** Notes that the consumers are rewound for these replacements, as `findNewReplacements` returned them. */
export async function noteReplacements(publishers: Publisher[], replaced = new Map<string, number>()): Promise<void> {
  for (const { service, store } of publishers.filter((each) => replaced.has(each.service)))
    await replacementLevel.replace(store, { at: replaced.get(service) });
}

/**
 * Notes a replacement, which a service that refuses work does not do itself. So a later run still tells of it, also if this one is
 * killed before its report.
 */
export async function dateReplacement({ store }: Publisher, at: number): Promise<void> {
  await replacementLevel.replace(store, { at });
  await changeCheckpoint(store, (checkpoint) => ({ ...checkpoint, replacedAt: at }));
}

/**
 * Lists the replaced services whose sagas send to a queue that is not known to be empty. A command there may be the only
 * trace of a lost saga.
 */
export async function listQueued(options: RecoveryOptions, replaced: Map<string, number>): Promise<string[]> {
  const queued: string[] = [];
  for (const name of replaced.keys()) {
    const counts = await Promise.all(
      queuesOfSagas(options, [name]).map(({ tasks, queue }) => countWaiting(tasks, queue)),
    );
    if (counts.some((count) => count !== 0)) queued.push(name);
  }
  return queued;
}

/** Lists the queues of this release to which the sagas of these services send. */
export function queuesOfSagas({ system: { services }, portsOf }: RecoveryOptions, senders: string[]) {
  return services
    .filter(({ name }) => senders.includes(name))
    .flatMap(({ parts, contract }) => parts.filter(isSaga).flatMap((saga) => saga.needs?.(contract).sends ?? []))
    .flatMap(({ service, queue }) => {
      const receiver = services.find(({ name }) => name === service);
      const tasks = receiver && portsOf(receiver).tasks;
      return tasks ? [{ tasks, queue }] : [];
    });
}

export async function listReplaced(publishers: Publisher[]): Promise<SystemReport['replaced']> {
  const replaced: SystemReport['replaced'] = [];
  for (const { service, store } of publishers) {
    const at = await findReplacement(store);
    if (at !== undefined) replaced.push({ service, at: new Date(at).toISOString() });
  }
  return replaced;
}

/** Lists the services whose databases would give new events the positions of stored ones. */
export async function listLagging(publishers: Members['publishers']): Promise<string[]> {
  const lagging: string[] = [];
  for (const { service, continuity } of publishers)
    if ((await continuity?.identify())?.reusesPositions) lagging.push(service);
  return lagging;
}

export async function advancePositions(publishers: Members['publishers'], lagging: string[]): Promise<void> {
  for (const { service, continuity } of publishers)
    if (lagging.includes(service)) await continuity?.advancePositions?.();
}

/** Tells the workers of restored services that they may have run commands of other releases, and lost the receipts. */
export async function noteLostReceipts(
  restored: Publisher[],
  { system, runtime }: Pick<RecoveryOptions, 'system' | 'runtime'>,
): Promise<void> {
  const except = system.services.map(({ name }) => name);
  for (const { store } of restored) await lostReceiptsLevel.replace(store, { at: runtime.clock.now(), except });
}

import { findReplacement } from '@tradewind/event-store/continuity/recovery.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { isSaga } from '@tradewind/sagas/saga.ts';
import type { Publisher } from '../log/survey.ts';
import type { RecoveryOptions } from '../options.ts';
import { countWaiting } from '../sagas/waiting-commands.ts';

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
 * Lists the replaced services whose sagas send to a queue that is not known to be empty. A command there may be the only
 * trace of a lost saga.
 */
export async function listQueued(
  { system: { services }, portsOf }: RecoveryOptions,
  replaced: Map<string, number>,
): Promise<string[]> {
  const mayWait = async ({ service, queue }: { service: string; queue: string }) => {
    const receiver = services.find(({ name }) => name === service);
    const tasks = receiver && portsOf(receiver).tasks;
    return tasks !== undefined && (await countWaiting(tasks, queue)) !== 0;
  };
  const queued: string[] = [];
  for (const { name, parts, contract } of services.filter((each) => replaced.has(each.name))) {
    const commands = parts.filter(isSaga).flatMap((saga) => saga.needs?.(contract).sends ?? []);
    if ((await Promise.all(commands.map(mayWait))).includes(true)) queued.push(name);
  }
  return queued;
}

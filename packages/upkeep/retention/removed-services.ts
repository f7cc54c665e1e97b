import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { expiryIn } from '@tradewind/core/retention/notice.ts';
import { listRunning } from '@tradewind/core/retention/runtime/processes.ts';
import { readOldestTime } from '@tradewind/core/retention/runtime/progress.ts';
import { findMismatch } from '@tradewind/event-store/continuity/recovery.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Blocker } from './blockers.ts';
import type { Keeper, Removed, RetentionJob } from './job.ts';
import { openKeeper } from './keepers.ts';
import { ownerOf } from './removed-parts.ts';

const MAX_KINDS = 200;

/** Adds the stores of abandoned services to the keepers, and says why each other undeclared store stays as it is. */
export async function addRemovedServices(
  job: RetentionJob,
  keepers: Keeper[],
  stores: Removed['stores'],
  { now, horizon }: { now: number; horizon: number },
): Promise<{ blockers: Blocker[]; left: string[] }> {
  const [blockers, left]: [Blocker[], string[]] = [[], []];
  const { log, closures } = keepers[0] ? job.portsOf(keepers[0].declared) : {};
  for (const { declared, store, isAbandoned } of stores) {
    const { name } = declared;
    const [running] = await listRunning(store, now);
    // The open sagas of a service that is not loaded would not keep the aggregates that they have changed.
    if (running)
      blockers.push({
        since: 0,
        why: `The service ${name} runs, and this system lacks it: run the pass with a file that has all services. If its process was killed, it counts until ${new Date(running.until).toISOString()}.`,
      });
    if (running) continue;
    const keeper = await openKeeper(job, declared, { store, log, closures }, keepers);
    const obstacle = isAbandoned
      ? await findObstacle(keeper).catch(
          (error: unknown) => `they cannot be compared with its topic (${errorMessage(error)})`,
        )
      : 'the system neither has their store nor lists the service as abandoned';
    if (!obstacle) keepers.push({ ...keeper, isAbandoned, givenUp: await listOwners(store) });
    else if ((await readOldestTime(store, now)) < horizon)
      left.push(`The old events of ${name} stay, since ${obstacle}.`);
  }
  return { blockers, left };
}

async function findObstacle(keeper: Keeper): Promise<string | undefined> {
  await keeper.log.ends(topicOf(keeper.service));
  const waiting = await keeper.store.scan('log', 0, 1);
  const isUnfinished = waiting.some(({ envelope }) => !expiryIn(envelope)) || (await findMismatch(keeper));
  return isUnfinished ? 'its database and the log differ: run that service once more, or drop its database' : undefined;
}

/** Lists the names of the parts that have streams in a store. It steps from kind to kind, so the store's size does not matter. */
async function listOwners(store: EventStore): Promise<string[]> {
  const names: string[] = [];
  for (let [after, kinds] = ['', 0]; kinds < MAX_KINDS; kinds += 1) {
    const [next] = await store.listStreams('', after, 1);
    if (!next) break;
    const last = (await store.load([{ stream: next.stream, after: next.version - 1 }]))[0]?.events[0];
    const owner = last && ownerOf(last);
    if (owner) names.push(owner.name);
    after = `${owner ? owner.name + owner.separator : next.stream.replace(/(?<=[-:]).*/s, '')}\u{10ffff}`;
  }
  return names;
}

import type { Clock } from '@tradewind/chassis/clock.ts';
import { FREE_LANE, type Backlogs, type ListedCommand } from '@tradewind/event-store/backlog.ts';
import type { Holder } from './holder.ts';

// A release can change how a worker finds its keys. A row that kept its old key could be overtaken by a later command, and only
// the handler can read a command's data. So all rows are sent through the handler, without a call, and wait again under new keys.

const PAGE = 500;
const POLL_MS = 250;
/** Calls go on after this time if the process dies meanwhile. Each further row then gets its key when it next waits. */
const LONGEST_MS = 300_000;

interface Rekeying {
  queue: string;
  keying: string;
  holder: Holder;
  store: Backlogs;
  clock: Clock;
  signal: AbortSignal;
}

/** Makes this process's keying that of the backlog. The holder must have a view, and claims no call from now until the end. */
export async function rekey(given: Rekeying): Promise<void> {
  const { keying, holder } = given;
  if (holder.size === 0) return holder.changeState({ keying });
  const rekeyingUntil = holder.now + LONGEST_MS;
  holder.changeState({ keying, rekeyingUntil });
  await holder.steps.untilIdle();
  const goesOn = () => !given.signal.aborted && holder.now < rekeyingUntil;
  for (let isDone = false; !isDone && goesOn();) isDone = await passAll(given, goesOn).catch(() => false);
  holder.changeState({ rekeyingUntil: null });
}

async function passAll({ queue, store, clock, signal }: Rekeying, goesOn: () => boolean): Promise<true> {
  await clock.sleep(POLL_MS, signal);
  const { now: begunAt } = await store.stepBacklog(queue, {});
  for (let page: ListedCommand[] | undefined; page?.length !== 0 && goesOn();) {
    // A row that has got its key is a new one, and would be listed again.
    page = (await store.listBacklog(queue, page?.at(-1), PAGE)).filter(({ since }) => since <= begunAt);
    await store.stepBacklog(queue, { recheck: page.map(({ id }) => id) });
  }
  for (; goesOn(); await clock.sleep(POLL_MS, signal)) {
    const { ready, held } = await store.stepBacklog(queue, { want: 1 });
    // A call that runs under its old key must end first, too.
    if (held.length === 0 && ready.every(({ lane }) => lane !== FREE_LANE)) break;
  }
  return true;
}

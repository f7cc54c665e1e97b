import type { Clock } from '@tradewind/chassis/clock.ts';
import { FREE_LANE, readBacklog, type Backlogs } from '@tradewind/event-store/backlog.ts';
import type { Holder } from './holder.ts';
import { isRekeying } from './state.ts';

// A release can change how a worker finds its keys. A row that kept its old key could be overtaken by a later command, and only
// the handler can read a command's data. So all rows are sent through the handler, without a call, and wait again under new keys.

const POLL_MS = 250;
/** Calls go on after this time, even if one under an old key still runs. Each further row then gets its key when it next waits. */
const LONGEST_MS = 300_000;

/** A row with a key of another release is tried within this time, and gets its key then. */
const MIXED_FOR_MS = 600_000;

interface Rekeying {
  queue: string;
  keying: string | undefined;
  holder: Holder;
  store: Backlogs;
  clock: Clock;
  signal: AbortSignal;
}

/**
 * Makes this process's keying that of the backlog. The holder must have a view, and claims no call from now until the end. If the
 * process stops midway, calls stay held back, and each process of its release that finds them so does the work too.
 */
export async function rekey(given: Rekeying): Promise<void> {
  const { keying, holder, signal } = given;
  if (holder.size === 0) return holder.changeState({ keying: keying ?? null, rekeyingUntil: null });
  // A process that joins the work keeps its deadline, so restarts do not hold the calls back for longer.
  if (holder.state?.keying !== keying)
    holder.changeState({ keying: keying ?? null, rekeyingUntil: holder.now + LONGEST_MS });
  await holder.steps.untilIdle();
  const isInCharge = () => !signal.aborted && holder.state?.keying === keying;
  const goesOn = () => isInCharge() && isRekeying(holder.state ?? {}, holder.now);
  for (let isDone = false; !isDone && goesOn();) isDone = await passAll(given, goesOn).catch(() => false);
  if (isInCharge()) holder.changeState({ rekeyingUntil: null });
}

/**
 * Is called before a process writes rows. If it finds keys in another way than the backlog does, it tells the other processes.
 * @returns whether the backlog may have keys of both kinds
 */
export function noteMixedKeys(holder: Holder, keying: string | undefined): boolean {
  const { state = {}, now } = holder;
  const leftMs = (state.mixedUntil ?? 0) - now;
  if (state.keying === keying) return leftMs > 0;
  if (leftMs < MIXED_FOR_MS) holder.changeState({ mixedUntil: now + 2 * MIXED_FOR_MS });
  return true;
}

async function passAll({ queue, store, clock, signal }: Rekeying, goesOn: () => boolean): Promise<true> {
  await clock.sleep(POLL_MS, signal);
  const { now: begunAt } = await store.stepBacklog(queue, {});
  for await (const page of readBacklog(store, queue)) {
    // A row that has got its key is a new one, and would be listed again.
    const recheck = page.flatMap(({ id, since }) => (since <= begunAt ? id : []));
    if (recheck.length === 0 || !goesOn()) break;
    await store.stepBacklog(queue, { recheck });
  }
  for (; goesOn(); await clock.sleep(POLL_MS, signal)) {
    const { ready, held } = await store.stepBacklog(queue, { want: 1 });
    // A call that runs under its old key must end first, too.
    if (held.length === 0 && ready.every(({ lane }) => lane !== FREE_LANE)) break;
  }
  return true;
}

import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { Embedded, Handle } from './types.ts';

/** The one running instance of a system that the calls of `embed` with `again` share. */
interface Slot {
  /** Runs the starts and stops one after another. */
  turns: KeyedQueue;
  /** The last instance that has started. It gets all calls, and refuses them once it is stopped. */
  latest?: Embedded;
  isRunning: boolean;
}

/** A development server may load this module again too, so the slots belong to the process. */
const SLOTS = Symbol.for('tradewind.embedded');
const METHODS = ['start', 'cancel', 'progress', 'send', 'get', 'list', 'totals'] as const satisfies (keyof Handle)[];

/**
 * Starts a system unless it runs in this process already, or in the place of the instance that does. As in a rollout, the
 * new instance starts before the old one stops, since the old one's last steps may call a handle.
 * @param key tells systems and their databases apart.
 * @returns an instance that follows each later replacement, since some modules of the application may not be loaded again
 */
export async function embedOnce(
  key: string,
  again: 'reuse' | 'replace',
  open: () => Promise<Embedded>,
): Promise<Embedded> {
  const slots = ((globalThis as { [SLOTS]?: Map<string, Slot> })[SLOTS] ??= new Map<string, Slot>());
  const slot = slots.get(key) ?? { turns: new KeyedQueue(), isRunning: false };
  slots.set(key, slot);
  const first = await slot.turns.run([key], async () => {
    const running = slot.isRunning ? slot.latest : undefined;
    if (running && again === 'reuse') return running;
    slot.latest = await open();
    slot.isRunning = true;
    await running?.stop();
    return slot.latest;
  });
  return follow(key, slot, first);
}

function follow(key: string, slot: Slot, first: Embedded): Embedded {
  const current = () => slot.latest ?? first;
  /** Makes a handler for each instance in turn. The first is made at once, so that wrong options throw here. */
  function following<Args extends unknown[], Result>(create: (instance: Embedded) => (...args: Args) => Result) {
    let made = { of: current(), handler: create(current()) };
    return (...args: Args) => {
      if (made.of !== current()) made = { of: current(), handler: create(current()) };
      return made.handler(...args);
    };
  }
  return {
    as(caller) {
      const call = following((instance) => {
        const handle = instance.as(caller);
        return (name: keyof Handle, args: unknown[]) => (handle[name] as (...all: unknown[]) => unknown)(...args);
      });
      return Object.fromEntries(
        METHODS.map((name) => [name, async (...args: unknown[]) => call(name, args)]),
      ) as object as Handle;
    },
    handler: (options) => following((instance) => instance.handler(options)),
    fetchHandler: (options) => following((instance) => instance.fetchHandler(options)),
    unreadyReasons: () => current().unreadyReasons(),
    metrics: () => current().metrics(),
    stop: () =>
      slot.turns.run([key], () => {
        slot.isRunning = false;
        return current().stop();
      }),
  };
}

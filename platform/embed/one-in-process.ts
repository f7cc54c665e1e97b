import type { Embedded, Handle } from './types.ts';

/** The one running instance of a system that the calls of `embed` with `again` share. */
interface Slot {
  /** Resolves to the instance that serves, once no replacement is under way. It is undefined if none has started. */
  current: Promise<Embedded | undefined>;
  /** The last instance that has started. It checks what must be checked at once. */
  latest?: Embedded;
  isRunning: boolean;
}

/** A development server may load this module again too, so the slots belong to the process. */
const SLOTS = Symbol.for('tradewind.embedded');
const METHODS = ['start', 'cancel', 'progress', 'send', 'get', 'list', 'totals'] as const satisfies (keyof Handle)[];

/**
 * Starts a system unless it runs in this process already, or in the place of the instance that does.
 * @param key tells systems and their databases apart.
 * @returns an instance that follows each later replacement, since some modules of the application may not be loaded again
 */
export async function embedOnce(
  key: string,
  again: 'reuse' | 'replace',
  open: () => Promise<Embedded>,
): Promise<Embedded> {
  const slots = ((globalThis as { [SLOTS]?: Map<string, Slot> })[SLOTS] ??= new Map<string, Slot>());
  const slot = slots.get(key) ?? { current: Promise.resolve(undefined), isRunning: false };
  slots.set(key, slot);
  const opening = slot.current.then(async (running) => {
    if (running && slot.isRunning && again === 'reuse') return running;
    slot.isRunning = false;
    await running?.stop();
    slot.latest = await open();
    slot.isRunning = true;
    return slot.latest;
  });
  // After a failed start, the stopped instance answers 503 until the next call.
  slot.current = opening.catch(() => slot.latest);
  return follow(slot, await opening);
}

function follow(slot: Slot, first: Embedded): Embedded {
  const current = async () => (await slot.current) ?? first;
  /** Makes a handler for each instance in turn. The first is made at once, so that wrong options throw here. */
  function following<Args extends unknown[], Result>(
    create: (instance: Embedded) => (...args: Args) => Promise<Result>,
  ) {
    let made = { of: slot.latest, handler: create(slot.latest ?? first) };
    return async (...args: Args) => {
      const instance = await current();
      if (made.of !== instance) made = { of: instance, handler: create(instance) };
      return made.handler(...args);
    };
  }
  return {
    as(caller) {
      (slot.latest ?? first).as(caller);
      const call = async (name: keyof Handle, args: unknown[]) =>
        ((await current()).as(caller)[name] as (...all: unknown[]) => unknown)(...args);
      return Object.fromEntries(
        METHODS.map((name) => [name, (...args: unknown[]) => call(name, args)]),
      ) as object as Handle;
    },
    handler: (options) => following((instance) => instance.handler(options)),
    fetchHandler: (options) => following((instance) => instance.fetchHandler(options)),
    unreadyReasons: async () => (await current()).unreadyReasons(),
    metrics: async () => (await current()).metrics(),
    async stop() {
      const instance = await current();
      slot.isRunning = false;
      await instance.stop();
    },
  };
}

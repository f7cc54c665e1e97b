import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { EventWriter } from '../commands/own-events.ts';
import type { PartContext } from '../part.ts';

export const { PartAdded } = contract('engine', {
  events: {
    PartAdded: {
      summary: 'A reaction or a schedule has started for the first time. It does not act on the time before.',
      schema: z.object({ part: z.string() }),
    },
  },
});

/**
 * Finds when a part first started in any process, in epoch milliseconds. The time is stored as an event, so that a
 * recovery brings it back.
 * @param part its kind and name, such as `reaction.receipt`.
 */
export async function findFirstStart(context: PartContext, part: string): Promise<{ at: number; isNow: boolean }> {
  const { store, runtime } = context;
  const stream = `engine.added:${part}`;
  const found = { at: 0, isNow: false };
  await retryOnConflict(runtime, async () => {
    const stored = (await store.load([{ stream }]))[0]?.events[0];
    const writer = new EventWriter(context, part, { correlationid: part, causationid: stream });
    const event = stored ?? writer.message(PartAdded, { part });
    if (!stored) await store.append([{ stream, expected: 0, events: [event] }]);
    Object.assign(found, { at: Date.parse(event.time), isNow: !stored });
  });
  return found;
}

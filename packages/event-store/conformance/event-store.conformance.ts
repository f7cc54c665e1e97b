import { describe } from '@jest/globals';
import { appendEffects } from './append-effects.ts';
import { appends } from './appends.ts';
import { backlog } from './backlog.ts';
import { concurrency } from './concurrency.ts';
import type { OpenStore } from './harness.ts';
import { levels } from './levels.ts';
import { outboxes } from './outboxes.ts';
import { reads } from './reads.ts';
import { refusals } from './refusals.ts';
import { removals } from './removals.ts';
import { takingBack } from './taking-back.ts';
import { timers } from './timers.ts';

/** The conformance suite that every adapter of `EventStore` and `Outbox` must pass unchanged. */
export function eventStoreConformance(name: string, open: OpenStore): void {
  describe(`event store: ${name}`, () => {
    for (const part of [
      appends,
      concurrency,
      appendEffects,
      levels,
      timers,
      reads,
      refusals,
      outboxes,
      takingBack,
      removals,
      backlog,
    ])
      part(open);
  });
}

import { z } from 'zod';
import { engine } from '../engine.ts';
import type { Part } from '../part.ts';
import { commandSettings } from '../parts/handler.ts';
import { settings } from '../parts/settings.ts';
import { CommandAnswered } from './engine-events.ts';

export const receiptSettings = settings({
  RECEIPTS: z
    .enum(['copy', 'refer'])
    .default('copy')
    .describe(
      "Whether a command's receipt copies its events, or refers to them. Release 0.3.0 cannot read a reference",
    ),
});

/** The part that all aggregates, workers and webhooks of a service share. It gives each command one effect. */
export const dispatcher: Part<unknown, never> = {
  kind: 'guard', // Releases have this name.
  uses: [commandSettings, receiptSettings],
  needs: () => ({ store: true, publishes: [CommandAnswered] }),
  create: (context) => engine().createDispatcher(context),
};

import { z } from 'zod';
import { engine } from '../engine.ts';
import type { Part, PartContext } from '../part.ts';
import { commandSettings } from '../parts/handler.ts';
import { settings } from '../parts/settings.ts';
import { CommandAnswered } from './engine-events.ts';

export const receiptSettings = settings({
  RECEIPTS: z
    .enum(['copy', 'refer'])
    .optional()
    .describe(
      "Whether a command's receipt copies its events, or refers to them. Release 0.3.0 cannot read a reference. Default: `refer` with the defaults 0.8, or else `copy`",
    ),
});

/** Returns the form in which a service's new receipts keep events. */
export function receiptFormOf({ use, defaults }: Pick<PartContext, 'use' | 'defaults'>): 'copy' | 'refer' {
  return use(receiptSettings).RECEIPTS ?? (defaults === '0.8' ? 'refer' : 'copy');
}

/** The part that all aggregates, workers and webhooks of a service share. It gives each command one effect. */
export const dispatcher: Part<unknown, never> = {
  kind: 'guard', // Releases have this name.
  uses: [commandSettings, receiptSettings],
  needs: () => ({ store: true, publishes: [CommandAnswered] }),
  create: (context) => engine().createDispatcher(context),
};

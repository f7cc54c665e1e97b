import type { Part } from '../parts/part.ts';
import { CommandAnswered } from './engine-events.ts';
import { commandSettings } from './handler.ts';

/** The part that all aggregates, workers and webhooks of a service share. It gives each command one effect. */
export const dispatcher: Part<unknown, never> = {
  kind: 'guard',
  uses: [commandSettings],
  needs: () => ({ store: true, publishes: [CommandAnswered] }),
};

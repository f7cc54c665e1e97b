import { count } from '@tradewind/chassis/config.ts';
import { settings } from '../parts/settings.ts';
import { DEFAULT_STEP_TIMEOUT_MS } from './outages.ts';

export const sagaSettings = settings({
  STEP_TIMEOUT_MS: count
    .default(DEFAULT_STEP_TIMEOUT_MS)
    .describe(
      'How long a saga waits for an answer before it sends the command again; up to six times as long while answers are slow',
    ),
  REMINDER_MS: count.default(900_000).describe('Interval at which the log repeats that a saga is compensation-failed'),
  NEEDS_OPERATOR_MS: count
    .default(120_000)
    .describe(
      'A saga that sends a command again after this long without an answer [needs an operator](/docs/operate/stuck-sagas.md)',
    ),
  SAGA_BYTES: count
    .default(16 * 1024 * 1024)
    .describe(
      'Bytes of the commands that one request may make a saga [send for its lists](/docs/build/flows.md#limits)',
    ),
  WIDTH: count.default(32).describe('Sagas whose messages are handled at the same time, in each partition'),
});

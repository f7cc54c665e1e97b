import { hash } from 'node:crypto';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Sending } from '../../parts/part-added.ts';
import type { Start } from '../../parts/runtime/first-start.ts';

/** A release from which on a reaction may decide otherwise about an event. `at` is in epoch milliseconds. */
export interface ReactionChange {
  /**
   * - `receiver`: it sends to another service, which has no receipts of the earlier commands.
   * - `function`: the text of the function that makes its data is another.
   * - `unknown`: the release before noted neither, nor which events it left out.
   */
  of: 'receiver' | 'function' | 'unknown';
  at: number;
}

export function toSending({ service }: CommandType, toData: (...args: never[]) => unknown): Sending {
  return { to: service, digest: hash('sha256', String(toData).replaceAll(/\s/g, ''), 'hex').slice(0, 16) };
}

/**
 * Lists the changes between the noted starts of a reaction.
 * @param today what the present code sends. A release that has only met a held service has not noted its start.
 */
export function listChanges(starts: Start[], today: Sending): ReactionChange[] {
  const noted = starts[0]?.ranBefore ? [undefined, ...starts] : starts;
  return noted.flatMap((start, index): ReactionChange[] => {
    const { sends: after, at } = noted[index + 1] ?? { sends: today, at: Infinity };
    const before = start?.sends;
    if (!before) return [{ of: 'unknown', at }];
    if (after && after.to !== before.to) return [{ of: 'receiver', at }];
    return after && after.digest !== before.digest ? [{ of: 'function', at }] : [];
  });
}

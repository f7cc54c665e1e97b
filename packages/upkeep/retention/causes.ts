import { parseCommandId } from '@tradewind/core/sagas/runtime/commands.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { findEndedSagas } from './ended-sagas.ts';
import type { Pass, Keeper } from './job.ts';

type Caused = Pick<Envelope, 'causationid'>;

/** Returns the saga that has sent a command, with its service if that is one of ours; undefined if no saga has. */
export function senderOf(
  { keepers }: Pass,
  commandId: string,
): { keeper: Keeper | undefined; stream: string } | undefined {
  const named = parseCommandId(commandId);
  const [service, saga] = named?.saga.split('.') ?? [];
  return named && { keeper: keepers.find((each) => each.service === service), stream: `${saga}-${named.id}` };
}

/** Returns the commands among the causes of these events whose saga is one of ours, and is still stored. A dry run leaves out the sagas that would go. */
export async function findCausesInUse(pass: Pass, events: Caused[]): Promise<Set<string>> {
  const sent = [...new Set(events.map(({ causationid }) => causationid))].map((id) => ({
    id,
    stream: '',
    ...senderOf(pass, id),
    version: 1,
  }));
  const inUse = new Set<string>();
  for (const [keeper, own] of Map.groupBy(sent, (each) => each.keeper)) {
    const found = (await keeper?.store.findEventIds(own)) ?? [];
    const stored = own.filter((_, at) => found[at] !== undefined);
    const going =
      keeper && pass.dryRun
        ? await findEndedSagas(
            pass,
            keeper,
            stored.map(({ stream }) => stream),
          )
        : [];
    const gone = new Set(going.map(({ doomed }) => doomed?.stream));
    for (const { id, stream } of stored) if (!gone.has(stream)) inUse.add(id);
  }
  return inUse;
}

/**
 * Returns the causes of old events whose receipts can go: the commands of our reactions and schedules, and of our sagas that are
 * gone. Another team's saga may still be open, and a webhook's or a source's repeat has no age that we can trust.
 */
export async function findSpentCommands(pass: Pass, events: Caused[]): Promise<string[]> {
  const inUse = await findCausesInUse(pass, events);
  const prefixes = pass.keepers.flatMap(({ service }) => [`${service}.on.`, `schedule:${service}:`]);
  return events
    .map(({ causationid }) => causationid)
    .filter((id) => (senderOf(pass, id)?.keeper ? !inUse.has(id) : prefixes.some((prefix) => id.startsWith(prefix))));
}

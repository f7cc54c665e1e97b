import type { EventType } from '@tradewind/messages/contract.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import type { Review } from '../../parts/recovery.ts';
import { timesOf } from '../../retention/period.ts';

/** Only the effects of this many days are compared, which bounds the memory. */
const DAYS = 7;

interface Reviewed {
  group: string;
  event: EventType;
  /** The service that handles the reaction's command. */
  receiver: string;
  retention?: Duration | undefined;
}

/** Reports the effects of a reaction whose events both their database and the log have lost. */
export async function reportLostCauses(review: Review, { group, event, receiver, retention }: Reviewed): Promise<void> {
  const since = review.settledBefore - Math.min(DAYS * 86_400_000, timesOf(retention).periodMs / 2);
  /** The correlation id of each effect, by the id of the event that caused it. */
  const effects = new Map<string, string>();
  for await (const page of review.events(receiver, since))
    for (const { causationid, correlationid, time } of page)
      if (causationid.startsWith(`${group}:`) && Date.parse(time) >= since)
        effects.set(causationid.slice(group.length + 1), correlationid);
  if (effects.size === 0) return;
  // A service of another system shows no events, so nothing can be said of it.
  let isKnown = false;
  for await (const page of review.events(event.service)) {
    isKnown = true;
    for (const { id } of page) effects.delete(id);
  }
  for (const subject of isKnown ? effects.values() : [])
    review.disagrees(
      subject,
      `The reaction ${group} has acted on an event ${event.type} that ${event.service} has lost.`,
    );
}

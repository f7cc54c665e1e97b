import type { StoredPositions } from '@tradewind/core/parts/part.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { sourcesOf } from '@tradewind/core/sources/source.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { endsOf } from '../log/pages.ts';

/** A consumer group of the system, with the ports of its service. */
export interface GroupConsumer {
  service: string;
  group: string;
  topics: string[];
  /**
   * For a reaction or a schedule, the services that store the effects of its events. Only reading those events again
   * brings a lost effect back.
   */
  effectsIn?: string[];
  log: Log;
  store: EventStore | undefined;
  lot: ParkingLot | undefined;
  /**
   * Set if the consumer stores its log offsets in its own database, as a view does. Otherwise the broker's group
   * offsets apply.
   */
  positions: StoredPositions | undefined;
  /**
   * Whether this group is known to have handled every message that an event of the service names as its cause, so that
   * its inbox can be rebuilt from those events. That holds for a hand-written consumer that is the only one of its
   * service with offsets at the broker.
   */
  ownsCauses: boolean;
}

/** Lists the consumer groups of a service. A group reads the topics of the part that declares it. */
export function consumersOf(
  { name: service, contract, parts, needs }: DeclaredService,
  { log, store, lot }: ServicePorts,
  stored: StoredPositions[],
): GroupConsumer[] {
  if (!log) return [];
  const withPositions = [...stored, ...sourcesOf({ parts })];
  const byOffsets = needs.groups.filter(({ name }) => !withPositions.some(({ group }) => group === name));
  return parts.flatMap((part) => {
    // A source reads no topic of the log, and finds its own position after a restore.
    if (part.kind === 'source') return [];
    const { groups = [], reads = needs.reads, sends = [] } = part.needs?.(contract) ?? {};
    const topics = [...new Set(reads.map((event) => topicOf(event.service)))];
    const receivers = part.kind === 'reaction' ? sends.map((command) => command.service) : [];
    const effectsIn = part.kind === 'schedule' ? [service] : receivers;
    return groups.map(({ name: group, parks }) => {
      const positions = stored.find((each) => each.group === group);
      const ownsCauses = part.kind === 'custom' && !positions && byOffsets.length === 1;
      return { service, group, topics, effectsIn, log, store, lot: parks ? lot : undefined, positions, ownsCauses };
    });
  });
}

/** Whether a consumer's offset is beyond the end of a partition, so that it has read records that the log has lost. */
export async function isAhead({ group, log, positions }: GroupConsumer): Promise<boolean> {
  if (!positions) return (await log.lag(group)).some(({ committed, next }) => committed > next);
  const stored = await positions.list();
  for (const [topic, own] of Map.groupBy(stored, (each) => each.topic)) {
    const ends = new Map((await endsOf(log, topic)).map(({ partition, next }) => [partition, next]));
    if (own.some(({ partition, next }) => next > (ends.get(partition) ?? 0))) return true;
  }
  return false;
}

import { isAggregate, type Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { warningsIn } from '@tradewind/core/services/service.ts';
import { describeUnstorable } from '@tradewind/core/state/warnings.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { MOST_TICKS } from '../runtime/schedules.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { foldStored } from './fold-stored.ts';

/**
 * Lists what is no breach, but probably a mistake: what each start warns of, and states that cannot be stored. A
 * running service meets such a state only at a snapshot, which a seed has too few events for.
 */
export function findWarnings({ system, durable, schedules }: Simulation): string[] {
  const ofServices = system.services.flatMap((service) => {
    const ofStates = service.parts.filter(isAggregate).flatMap((aggregate) => {
      const stored = durable.of(service.name).store.events.map(({ event }) => event);
      return findUnstorable(aggregate, stored) ?? [];
    });
    return [...warningsIn(service), ...ofStates].map((warning) => `${service.name}: ${warning}`);
  });
  const stopped = `a run has stopped its schedules after ${MOST_TICKS} ticks, before all its waits had ended`;
  return [...(system.warnings ?? []), ...ofServices, ...(schedules.isExhausted ? [stopped] : [])];
}

function findUnstorable(aggregate: Aggregate, stored: Envelope[]): string | undefined {
  const own = stored.filter(({ subject }) => subject.startsWith(`${storedNameOf(aggregate)}-`));
  const describe = (events: Envelope[]) => {
    const state = foldStored(aggregate, events);
    return state === undefined ? undefined : describeUnstorable(aggregate.rules, state);
  };
  return [...Map.groupBy(own, ({ subject }) => subject).values()].map(describe).find(Boolean);
}

import { isAggregate, type Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { warningsIn } from '@tradewind/core/services/service.ts';
import { foldOf } from '@tradewind/core/state/fold.ts';
import { describeUnstorable } from '@tradewind/core/state/warnings.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { fold } from '@tradewind/messages/decider.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { MOST_TICKS } from '../runtime/schedules.ts';
import type { Simulation } from '../runtime/simulation.ts';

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
  const { contract, rules } = aggregate;
  const decoder = new Decoder(Object.values(contract.events));
  const own = stored.filter(({ subject }) => subject.startsWith(`${storedNameOf(aggregate)}-`));
  const describe = (events: Envelope[]) => {
    try {
      return describeUnstorable(
        rules,
        fold(
          foldOf(rules),
          events.map((event) => decoder.decode(event)),
        ),
      );
    } catch {
      return undefined; // `evolve` may fail on personal fields, which are sealed here.
    }
  };
  return [...Map.groupBy(own, ({ subject }) => subject).values()].map(describe).find(Boolean);
}

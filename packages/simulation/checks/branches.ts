import { engine, type EngineEvent, type Plan, type Trait } from '@tradewind/core/sagas/domain/events.ts';
import { baseOf, roundOf } from '@tradewind/core/sagas/domain/instance.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** The ways that a saga can take at a step, by the step's trait. */
const WAYS: Partial<Record<Trait, string[]>> = {
  when: ['runs', 'skipped'],
  branch: ['then', 'otherwise'],
  repeat: ['again'],
  check: ['cancels'],
  tolerated: ['tolerated'],
};

const decoder = new Decoder(Object.values<EventType>(engine.events));

/** Counts how often sagas took each way, as `SAGA.STEP:WAY`, including the ways that none took. */
export function countBranches({ system, durable }: Simulation): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { name: service, parts } of system.services)
    for (const { name, storedAs, definition } of parts.filter(isSaga)) {
      if (!definition.plan.flow) continue;
      const taken = durable
        .of(service)
        .store.events.filter(({ event }) => event.subject.startsWith(`${storedAs}-`) && decoder.find(event))
        .flatMap(({ event }) => waysIn(decoder.decode(event) as EngineEvent, definition.plan));
      for (const way of waysOf(definition.plan)) counts[`${name}.${way}`] = taken.filter((each) => each === way).length;
    }
  return counts;
}

function waysOf({ flow = {} }: Plan): string[] {
  return Object.entries(flow).flatMap(([step, { traits }]) =>
    traits.flatMap((trait) => WAYS[trait] ?? []).map((way) => `${step}:${way}`),
  );
}

/** Returns the ways that an event may stand for. Those that its step does not have are not counted. */
function waysIn(event: EngineEvent, { flow }: Plan): string[] {
  if (event.type === 'SagaCompensating') return [`${event.data.reason}:cancels`];
  if (event.type === 'SagaStepTolerated') return [`${baseOf(event.data.step)}:tolerated`];
  if (event.type !== 'SagaStepDecided') return [];
  const step = baseOf(event.data.step);
  const { atMost } = flow?.[step] ?? {};
  if (event.data.holds) return [`${step}:runs`, `${step}:then`];
  if (atMost === undefined) return [`${step}:skipped`, `${step}:otherwise`];
  return [`${step}:${roundOf(event.data.step) < atMost ? 'again' : 'tolerated'}`];
}

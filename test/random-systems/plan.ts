import type { Dice } from './dice.ts';
import { FIELDS, type Field } from './fields.ts';

/** A random system as data. The name of a part is unique in the system, and is in the names of its messages and routes. */
export interface Plan {
  services: string[];
  /** The fields of every command, besides those that all systems have. */
  fields: Field[];
  aggregates: AggregatePlan[];
  workers: WorkerPlan[];
  sagas: SagaPlan[];
  views: ViewPlan[];
}

interface Placed {
  name: string;
  service: string;
}

/** An aggregate that takes amounts up to a limit, and gives them back. */
export interface AggregatePlan extends Placed {
  id: 'thingId' | 'customerId';
  limit: number;
  refuses: 'by-refusal' | 'by-event' | 'in-silence';
  /** What the state keeps the labels in that it has seen. */
  keeps: 'list' | 'set' | 'map' | 'record';
  /** The events of one decision. Many of them bring a snapshot about. */
  events: number;
  snapshots: boolean;
  /** The fields that its events keep. */
  fields: Field[];
  owned: boolean;
}

export interface WorkerPlan extends Placed {
  /** The amount that the worker does not take. */
  dislikes: number;
  refuses: 'by-refusal' | 'by-event';
  answers: boolean;
}

export type StepPlan =
  | { kind: 'aggregate' | 'worker'; of: string; undone: boolean }
  /** Waits for the saga's own signal, which only a request gives. */
  | { kind: 'signal' }
  | { kind: 'time' };

export interface SagaPlan extends Placed {
  steps: StepPlan[];
  /** What the saga's own signal does besides ending a wait. */
  signal: 'nothing' | 'starts' | 'cancels';
  owned: boolean;
}

export interface ViewPlan extends Placed {
  /** The aggregates whose events it folds. */
  from: AggregatePlan[];
  /** Only a row of one stream gets its events in order, so only such a row keeps the last event, and is deleted. */
  key: 'stream' | 'label' | 'amount';
  owned: boolean;
}

export function drawPlan(dice: Dice): Plan {
  const services = ['north', 'south-east', 'west'].slice(0, dice.between(1, 3));
  const fields = dice.some(Object.keys(FIELDS) as Field[]);
  const place = (name: string): Placed => ({ name, service: dice.pick(services) });
  const aggregates = dice.times(dice.between(1, 3), (at): AggregatePlan => ({
    ...place(`stock${at}`),
    id: dice.pick(['thingId', 'thingId', 'customerId']),
    limit: dice.between(3, 12),
    refuses: dice.pick(['by-refusal', 'by-event', 'in-silence']),
    keeps: dice.pick(['list', 'set', 'map', 'record']),
    events: dice.pick([1, 1, 2, 110]),
    snapshots: dice.chance(0.7),
    fields: dice.some(fields),
    owned: dice.chance(0.4),
  }));
  const workers = dice.times(dice.between(0, 2), (at): WorkerPlan => ({
    ...place(`job${at}`),
    dislikes: dice.between(1, 4),
    refuses: dice.pick(['by-refusal', 'by-event']),
    answers: dice.chance(0.7),
  }));
  const drawStep = (): StepPlan => {
    const kind = dice.pick(['aggregate', 'aggregate', 'worker', 'worker', 'signal', 'time'] as const);
    if (kind === 'signal' || kind === 'time') return { kind };
    const undone = dice.chance(0.8);
    return kind === 'worker' && workers.length > 0
      ? { kind, of: dice.pick(workers).name, undone }
      : { kind: 'aggregate', of: dice.pick(aggregates).name, undone };
  };
  const sagas = dice.times(dice.between(1, 2), (at): SagaPlan => {
    const steps = dice.times(dice.between(1, 4), drawStep);
    const waits = steps.some(({ kind }) => kind === 'signal');
    return {
      ...place(`flow${at}`),
      steps,
      signal: waits ? 'nothing' : dice.pick(['starts', 'cancels']),
      owned: dice.chance(0.4),
    };
  });
  const views = dice.times(dice.between(1, 3), (at): ViewPlan => {
    const key = dice.pick(['stream', 'label', 'amount'] as const);
    const from = [...new Set([dice.pick(aggregates), ...dice.some(aggregates)])];
    return { ...place(`list${at}`), from, key, owned: key === 'stream' && dice.chance(0.5) };
  });
  const used = [...aggregates, ...workers, ...sagas, ...views].map(({ service }) => service);
  return { services: services.filter((name) => used.includes(name)), fields, aggregates, workers, sagas, views };
}

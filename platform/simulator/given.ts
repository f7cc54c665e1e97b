import type { Named } from '@tradewind/messages/contract.ts';
import { isProjection, type Projection } from '@tradewind/tables/projection/definition.ts';
import { given as givenInMemory } from '@tradewind/testing/given.ts';
import { ProjectionScenario } from './projections/scenario.ts';

interface GivenProjection {
  /** Begins a scenario of a projection that has folded these events. Its assertions run on a real PostgreSQL. */
  (projection: Projection, ...events: Named[]): ProjectionScenario;
}

/** Begins a given-when-then test of an aggregate, a saga, a view or a projection. */
export const given = ((part: { kind: string }, ...history: Named[]): unknown =>
  isProjection(part)
    ? history.reduce((each, event) => each.when(event), ProjectionScenario.of(part))
    : givenInMemory(part as never, ...history)) as GivenProjection & typeof givenInMemory;

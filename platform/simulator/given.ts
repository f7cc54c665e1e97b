import { isIdentify, type Identify } from '@tradewind/core/identify/identify.ts';
import type { Part } from '@tradewind/core/parts/part.ts';
import { isOwnRoute } from '@tradewind/core/routes/own-route.ts';
import { isProjection, type Projection } from '@tradewind/core/tables/projection/definition.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { given as givenInMemory } from '@tradewind/simulation/given/given.ts';
import { EffectScenario, hasEffects } from './effects/scenario.ts';
import { IdentifyScenario } from './identify-scenario.ts';
import { ProjectionScenario } from './projections/scenario.ts';
import { RouteScenario } from './route-scenario.ts';

interface GivenProjection {
  /** Begins a scenario of a projection that has folded these events. Its assertions run on a real PostgreSQL. */
  (projection: Projection, ...events: Named[]): ProjectionScenario;
}

interface GivenRoute {
  /** Begins a test of a `route`, whose aggregates and views have had these events. */
  (route: { readonly kind: 'route' }, ...events: Named[]): RouteScenario;
  (identify: Identify, ...events: Named[]): IdentifyScenario;
}

interface GivenEffects {
  /** Begins a test of a worker, a reaction or a schedule. The events are those of the parts that it uses, or start the schedule. */
  (part: Part<undefined>, ...events: Named[]): EffectScenario;
}

/** Begins a given-when-then test of one part. */
export const given = ((part: { kind: string }, ...history: Named[]): unknown => {
  if (part && isOwnRoute(part)) return new RouteScenario(part, history);
  if (part && isIdentify(part)) return new IdentifyScenario(part, history);
  if (part && hasEffects(part)) return new EffectScenario(part as Part, history);
  return isProjection(part)
    ? history.reduce((each, event) => each.when(event), ProjectionScenario.of(part))
    : givenInMemory(part as never, ...history);
}) as GivenProjection & GivenRoute & typeof givenInMemory & GivenEffects;

import { Problem, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import type { z } from 'zod';
import { groupOf } from '../../views/declared-view.ts';
import { conditionOf } from '../../views/rebuild/condition.ts';
import { rebuildErrors } from '../../views/rebuild/errors.ts';
import { rebuildQuery, toRebuildBody } from '../../views/rebuild/routes.ts';
import { neverRebuilt, type RebuildState } from '../../views/rebuild/state.ts';
import { rebuildSchema, statusSchema, viewQuery, viewSchema } from '../../views/rebuild/view-routes.ts';
import type { Projection } from './definition.ts';
import { findLoss } from './expiry.ts';
import { findProjectionGaps } from './gaps.ts';
import { readEnds } from './log-ends.ts';
import { askRebuild, countBehind, type ProjectionState } from './state.ts';
import { commitChange, type RunningProjection } from './writer.ts';

export const projectionProblems: ProblemKinds = {
  'log-incomplete': {
    status: 409,
    title: 'The log has deleted its oldest records',
    help: 'A rebuild would lose the rows of those events. Accept the differences if that is meant.',
  },
};

interface RouteParts {
  service: string;
  projection: Projection;
  /** Part of the operation ids. */
  operation: string;
  /** Undefined in a simulation. */
  running: RunningProjection | undefined;
  onAsked(): void;
}

/** Creates the routes by which an operator sees a projection's state, and rebuilds it. They answer as those of a view do. */
export function projectionRoutes({ service, projection, operation, running, onAsked }: RouteParts): Route[] {
  const { name, version } = projection;
  const base = `/views/${service}.${name}`;
  const path = `${base}/rebuild`;
  const shared = {
    method: 'GET' as const,
    audience: 'public' as const,
    roles: ['operator'],
    tag: 'Views',
    problems: [],
  };
  return [
    defineRoute({
      ...shared,
      path: base,
      operationId: `get${operation}`,
      summary: `How far the projection ${name} is behind the log, and its last rebuild.`,
      responses: { 200: { description: 'Its state.', schema: viewSchema } },
      query: viewQuery,
      handle: async ({ query }) => ({
        status: 200,
        body: {
          service,
          name,
          version,
          group: groupOf(service, projection),
          ...(await describe(running, query.brief === 'true')),
        },
      }),
    }),
    defineRoute({
      ...shared,
      path,
      operationId: `get${operation}Rebuild`,
      summary: `Progress of the last rebuild of the projection ${name}.`,
      responses: { 200: { description: 'Its state.', schema: statusSchema } },
      async handle() {
        const { rebuild, generations } = await describe(running);
        return { status: 200, body: { ...rebuild, version, generations } };
      },
    }),
    defineRoute({
      ...shared,
      method: 'POST',
      path,
      operationId: `rebuild${operation}`,
      summary: `Empty the tables of the projection ${name}, and fill them again from the log.`,
      query: rebuildQuery,
      responses: { 202: { description: 'Started, or in progress already.', schema: rebuildSchema } },
      problems: ['nothing-retired', 'log-incomplete'],
      async handle({ query }) {
        const state = running && (await requestRebuild(running, query));
        onAsked();
        return { status: 202, headers: { location: path }, body: toRebuildBody(toRebuildState(state)) };
      },
    }),
  ];
}

/** Returns a projection's phase in the form of a view's rebuild. */
export function toRebuildState(stored: ProjectionState | undefined): RebuildState<never> {
  if (!stored) return neverRebuilt;
  const { phase, positions } = stored;
  const begun = { ...neverRebuilt, startedAt: phase.startedAt };
  if (phase.type === 'whole')
    return { ...begun, state: 'done', records: phase.records, total: phase.records, endedAt: phase.endedAt };
  const ends = phase.type === 'filling' ? phase.ends : [];
  const total = countBehind([], ends);
  return { ...begun, state: 'running', records: total - countBehind(positions, ends), total };
}

async function requestRebuild(running: RunningProjection, { from, acceptDifferences }: z.infer<typeof rebuildQuery>) {
  const { projection, runtime } = running;
  if (from === 'retired')
    throw rebuildErrors.error('nothing-retired', 'a projection is rebuilt in place, and keeps no earlier rows');
  const cut = await findLoss(running);
  if (cut && acceptDifferences !== 'true') throw new Problem('log-incomplete', cut);
  const stored = await commitChange(running, async (state) => {
    const goesOn = state.phase.type !== 'whole' && state.version === projection.version && from === 'candidate';
    // The request counts as a build, so that a new projection does not wait for another.
    const asked = cut ? { ...state, build: Math.max(1, state.build) } : state;
    return { state: goesOn ? asked : askRebuild(asked, projection.version, runtime.clock.now()) };
  });
  return stored.state;
}

async function describe(running: RunningProjection | undefined, isBrief = false) {
  const state = (await running?.store.progressOf(running.projection.name).read())?.state;
  if (!running || !state)
    return { behind: 0, condition: 'being-built' as const, rebuild: toRebuildBody(neverRebuilt), generations: [] };
  return describeStored(running, state, isBrief);
}

async function describeStored(running: RunningProjection, state: ProjectionState, isBrief: boolean) {
  const rebuild = toRebuildBody(toRebuildState(state));
  const { log, projection, parking } = running;
  const { records: parked } = await parking.lot.standing(parking.group);
  if (parked > 0)
    rebuild.error = { code: 'events-parked', detail: `The tables lack parked events: ${parked}. See \`parked list\`.` };
  const ends = await readEnds(log, projection.topics);
  const cut = state.version !== projection.version && (await findLoss(running));
  if (cut) rebuild.error = { code: 'log-incomplete', detail: cut };
  const gaps = await findProjectionGaps(running, state, Boolean(cut));
  const generations = isBrief ? [] : [await describeRows(running, state)];
  const behind = countBehind(state.positions, ends);
  const condition = conditionOf({ isBuilt: state.phase.type === 'whole', gaps, parked, behind });
  return { behind, condition, rebuild, generations, ...(gaps.length > 0 && { gaps }) };
}

async function describeRows({ store, projection }: RunningProjection, { version, positions }: ProjectionState) {
  const rows = await store.transact('read', (transaction) =>
    store.contentsIn(transaction).count(projection.definition.fills),
  );
  return { version, name: 'live', rows, records: countBehind([], positions) };
}

import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { parkingRoutes } from '@tradewind/log/parking/routes.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import type { RebuildState } from '../rebuild/state.ts';
import type { ReadModel, ReadModelWriter } from './read-model.ts';
import { rebuildQuery, rebuildSchema, statusQuery, statusSchema, viewQuery, viewSchema } from './schemas.ts';
import { describeRebuild, describeStatus, toRebuildBody } from './status.ts';

/** What the documentation of the routes says for each kind of read model. */
const DOCUMENTED = {
  view: {
    status: (name: string) => `How far ${name} is behind the log, its generations and its last rebuild.`,
    rebuild: (name: string) =>
      `Fold the log into a new generation of ${name} beside the live one, compare the two, and switch.`,
    progress: (name: string) => `Progress of the last rebuild of ${name}, and its generations.`,
    problems: ['view-unavailable'],
    refusals: ['rebuild-running', 'rebuild-waits', 'nothing-retired'],
  },
  projection: {
    status: (name: string) => `How far the projection ${name} is behind the log, and its last rebuild.`,
    rebuild: (name: string) => `Empty the tables of the projection ${name}, and fill them again from the log.`,
    progress: (name: string) => `Progress of the last rebuild of the projection ${name}.`,
    problems: [],
    refusals: ['nothing-retired', 'log-incomplete'],
  },
};

/** Creates the routes by which an operator sees the state of a view or a projection, rebuilds it, and handles its parked records. */
export function readModelRoutes(model: ReadModel, writer: Pick<ReadModelWriter, 'load' | 'requestRebuild'>): Route[] {
  const { kind, name, version } = model.declared;
  const { lot, group } = model.parking;
  const { base, operation, options } = routeBasicsOf(model);
  const documented = DOCUMENTED[kind];
  const accepted = acceptedRebuild(base, 'Started, or in progress already.');
  return [
    defineRoute({
      ...options,
      method: 'GET',
      path: base,
      operationId: `get${operation}`,
      summary: documented.status(name),
      responses: { 200: { description: 'Its state.', schema: viewSchema } },
      query: viewQuery,
      handle: async ({ query }) => ({ status: 200, body: await describeStatus(model, await writer.load(), query) }),
    }),
    defineRoute({
      ...options,
      method: 'POST',
      path: `${base}/rebuild`,
      operationId: `rebuild${operation}`,
      summary: documented.rebuild(name),
      query: rebuildQuery,
      responses: accepted.responses,
      problems: [...documented.refusals, ...documented.problems],
      handle: async ({ query: { from, acceptDifferences } }) =>
        accepted.answer(await writer.requestRebuild({ from, acceptDifferences: acceptDifferences === 'true' })),
    }),
    defineRoute({
      ...options,
      method: 'GET',
      path: `${base}/rebuild`,
      operationId: `get${operation}Rebuild`,
      summary: documented.progress(name),
      responses: { 200: { description: 'Its state.', schema: statusSchema } },
      query: statusQuery,
      async handle({ query }) {
        const stored = await writer.load();
        const rebuild = await describeRebuild(stored);
        return {
          status: 200,
          body: { ...rebuild, version, generations: await stored.listGenerations(query.countUpTo) },
        };
      },
    }),
    ...parkingRoutes({ lot, group, operation, ...model.runtime }),
  ];
}

/** Returns what all routes of a read model share. `operation` is a part of their operation ids. */
export function routeBasicsOf({ service, declared: { kind, name } }: ReadModel) {
  return {
    base: `/views/${service}.${name}`,
    operation: pascalCase(`${service}-${name}-${kind}`),
    options: { tag: 'Views', audience: 'public' as const, roles: ['operator'], problems: DOCUMENTED[kind].problems },
  };
}

/** Describes and makes the answer to a request that is stored, and carried out in the background. */
export function acceptedRebuild(base: string, description: string) {
  return {
    responses: { 202: { description, schema: rebuildSchema, headers: { location: 'Where its state is.' } } },
    answer: (state: RebuildState) => ({
      status: 202,
      headers: { location: `${base}/rebuild` },
      body: toRebuildBody(state),
    }),
  };
}

import { encodeCaller } from '@tradewind/chassis/http/caller.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import { describeRoute } from '@tradewind/declaration/routes/aggregate-routes.ts';
import { toRouteSpec } from '@tradewind/declaration/routes/route.ts';
import { streamId, toLineage } from '@tradewind/declaration/routes/write-request.ts';
import { z } from 'zod';
import type { SagaState } from '../domain/state.ts';
import type { Sagas } from '../runtime/sagas.ts';
import { createReadRoute } from './saga-routes.ts';

const failedSchema = z.strictObject({
  sagas: z.array(z.strictObject({ id: z.string(), step: z.string(), detail: z.string(), since: z.iso.datetime() })),
  complete: z.boolean().meta({ description: 'False where there may be more than are listed.' }),
});

/** For operators: show a saga, list those that need a person, and resume them. */
export function operatorRoutes(context: PartContext, sagas: Sagas): Route[] {
  const { name } = sagas.definition;
  const path = `/sagas/${name}`;
  const list = defineRoute({
    ...describeRoute(context, toRouteSpec('get', path, {}), `Each ${name} that waits because a compensation failed.`),
    method: 'GET',
    responses: { 200: { description: 'Longest first.', schema: failedSchema } },
    problems: [],
    async handle() {
      const { failed, complete } = await sagas.listFailed();
      const listed = failed.map(({ since, ...rest }) => ({ ...rest, since: new Date(since).toISOString() }));
      return { status: 200, body: { sagas: listed, complete } };
    },
  });
  const check = ({ status }: SagaState): void => {
    if (status === 'absent') throw new Problem('saga-unknown', `There is no such ${name}.`);
    if (status !== 'compensation-failed') throw new Problem('saga-not-failed', `This ${name} is ${status}.`);
  };
  const resume = defineRoute({
    ...describeRoute(context, toRouteSpec('post', `${path}/{id}/resume`, {}), 'Try the failed compensation again.'),
    method: 'POST',
    params: z.strictObject({ id: streamId }),
    responses: { 202: { description: 'Resumed.', schema: z.strictObject({ id: z.string() }) } },
    problems: ['saga-unknown', 'saga-not-failed'],
    async handle(request) {
      const { id } = request.params;
      await sagas.resume(id, encodeCaller(request.caller) ?? 'anonymous', { cause: toLineage(id, request), check });
      return { status: 202, body: { id } };
    },
  });
  return [list, createReadRoute(context, sagas, toRouteSpec('get', `${path}/{id}`, {})), resume];
}

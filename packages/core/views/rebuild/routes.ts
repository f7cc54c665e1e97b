import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import type { ReadModel } from '../life-cycle/read-model.ts';
import { acceptedRebuild, routeBasicsOf } from '../life-cycle/routes.ts';
import type { ViewReconciler } from './reconciler.ts';

/** Creates the routes by which an operator drops a view's generations. A projection has none beside its live tables. */
export function generationRoutes(model: ReadModel, reconciler: ViewReconciler): Route[] {
  const { name } = model.declared;
  const { base, operation, options } = routeBasicsOf(model);
  const accepted = acceptedRebuild(base, 'It will be dropped soon, or there is none.');
  return [
    defineRoute({
      ...options,
      method: 'DELETE',
      path: `${base}/rebuild`,
      operationId: `discard${operation}Rebuild`,
      summary: `Stop a rebuild of ${name} and drop its generation.`,
      responses: accepted.responses,
      handle: async () => accepted.answer(await reconciler.discard()),
    }),
    defineRoute({
      ...options,
      method: 'DELETE',
      path: `${base}/retired`,
      operationId: `dropRetired${operation}`,
      summary: `Drop the retired generation of ${name}, and those of versions that no longer run.`,
      responses: { 204: { description: 'They are dropped, or there were none.' } },
      handle: () => reconciler.dropRetired().then(() => ({ status: 204 })),
    }),
  ];
}

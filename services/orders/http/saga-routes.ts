import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { orderId } from '@tradewind/contracts/ids.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type { SagaState } from '@tradewind/sagas/domain/state.ts';
import type { Sagas } from '@tradewind/sagas/runtime/sagas.ts';
import { z } from 'zod';
import { toCause } from './views.ts';

const failedSagasSchema = z
  .strictObject({
    sagas: z.array(
      z.strictObject({
        orderId,
        step: z.string(),
        detail: z.string(),
        since: z.iso.datetime().meta({ description: 'When it was parked.' }),
      }),
    ),
    complete: z.boolean().meta({ description: 'False where there may be more than are listed.' }),
  })
  .meta({ id: 'ParkedSagas' });

/** Creates the operators' routes that list and resume the sagas whose compensation failed. */
export function sagaRoutes(sagas: Sagas): Route[] {
  return [
    defineRoute({
      method: 'GET',
      path: '/sagas',
      operationId: 'listParkedSagas',
      summary: 'Sagas that wait because a compensation failed permanently.',
      tag: 'Sagas',
      audience: 'public',
      roles: ['operator'],
      problems: [],
      responses: { 200: { description: 'The parked ones, longest first.', schema: failedSagasSchema } },
      async handle() {
        const { failed, complete } = await sagas.listFailed();
        const listed = failed.map(({ id, since, ...rest }) => ({
          orderId: id,
          ...rest,
          since: new Date(since).toISOString(),
        }));
        return { status: 200, body: { sagas: listed, complete } };
      },
    }),
    defineRoute({
      method: 'POST',
      path: '/sagas/{orderId}/resume',
      operationId: 'resumeSaga',
      summary: 'Try the failed compensation of a saga again.',
      tag: 'Sagas',
      audience: 'public',
      roles: ['operator'],
      params: z.strictObject({ orderId }),
      responses: { 202: { description: 'Resumed.', schema: z.strictObject({ orderId }) } },
      problems: ['order-unknown', 'saga-not-parked'],
      async handle(request) {
        const {
          params: { orderId },
          caller,
        } = request;
        await sagas.resume(orderId, formatCaller(caller), { cause: toCause(request), check: checkResumable });
        return { status: 202, body: { orderId } };
      },
    }),
  ];
}

function checkResumable({ status }: SagaState): void {
  if (status === 'absent') throw new Refusal('order-unknown', 'There is no such order.');
  if (status !== 'compensation-failed') throw new Refusal('saga-not-parked', 'The saga of this order is not parked.');
}

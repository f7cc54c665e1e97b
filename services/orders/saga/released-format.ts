import { streamName } from '@tradewind/contracts/ids.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { compensationStep, everyStep } from '@tradewind/contracts/saga-events.ts';
import type { DataOf, EventIn, SagaFormat } from 'tradewind';
import { toReleasedReason } from '../domain/cancel-reason.ts';

type Terms = DataOf<typeof orders.SagaStarted>;
type Stored = EventIn<typeof orders>;
type SagaEvent = Parameters<SagaFormat['write']>[0];
type Plan = Extract<SagaEvent, { type: 'SagaStarted' }>['data']['plan'];

/** The steps assumed for a saga that was stored without a plan. */
const releasedPlan: Plan = {
  steps: [['reserve-credit'], ['reserve-stock'], ['take-payment']],
  afterwards: [['use-credit', 'sell-stock']],
  undo: { 'reserve-credit': 'release-credit', 'reserve-stock': 'release-stock', 'take-payment': 'refund-payment' },
};
const releasedPlanJson = JSON.stringify(releasedPlan);

/**
 * The form in which every order's saga is stored and sent. Its published messages have closed lists of steps, so any other
 * step is stored in the engine's own events.
 */
export const releasedFormat: SagaFormat<Stored> = {
  write,
  read,
  timerId: (orderId) => orderId,
  command(name, terms: Terms, resumed) {
    const step = findReleased(name);
    if (!step) return undefined;
    const id = resumed === 0 ? `${terms.orderId}:${step}` : `${terms.orderId}:${step}:resumed-${resumed}`;
    if (step.endsWith('-credit')) return { id, subject: streamName.customer(terms.customerId) };
    return { id, subject: streamName[step.endsWith('-stock') ? 'reservation' : 'payment'](terms.orderId) };
  },
  parseCommandId(commandId) {
    const [, id, name = '', resumed = 0] = /^([^:]+):([a-z-]+)(?::resumed-(\d+))?$/.exec(commandId) ?? [];
    const step = findReleased(name);
    return id && step ? { id, step, resumed: Number(resumed) } : undefined;
  },
};

function write(event: SagaEvent, orderId: string): (Stored | SagaEvent)[] {
  switch (event.type) {
    case 'SagaStarted': {
      const released = orders.SagaStarted(event.data.input.data as Terms);
      return JSON.stringify(event.data.plan) === releasedPlanJson ? [released] : [released, event];
    }
    case 'SagaCompensating': {
      const steps = event.data.steps.flatMap((step) => compensationStep.options.find((each) => each === step) ?? []);
      const released = orders.SagaCompensating({ orderId, reason: toReleasedReason(event.data).reason, steps });
      return steps.length === event.data.steps.length ? [released] : [released, event];
    }
    case 'SagaEnded':
      return [orders.SagaEnded({ orderId, ...event.data })];
    default:
      return [writeStepEvent(event, orderId)];
  }
}

function writeStepEvent(event: Extract<SagaEvent, { data: { step: string } }>, orderId: string): Stored | SagaEvent {
  const step = findReleased(event.data.step);
  if (!step) return event;
  switch (event.type) {
    case 'SagaStepDone':
      return orders.SagaStepDone({ orderId, step });
    case 'SagaStepResent':
      return orders.SagaStepResent({ orderId, step, attempt: event.data.attempt });
    case 'SagaCompensationFailed':
      return orders.SagaParked({ orderId, step, detail: event.data.detail });
    case 'SagaResumed':
      return orders.SagaResumed({ orderId, step, by: event.data.by.slice(0, 64) });
  }
}

function read({ type, data }: Stored): SagaEvent | undefined {
  switch (type) {
    case 'SagaStarted':
      return {
        type: 'SagaStarted',
        data: { input: { type: 'tradewind.engine.saga-input.v1', data }, plan: releasedPlan },
      };
    case 'SagaStepDone':
      return { type: 'SagaStepDone', data: { step: data.step } };
    case 'SagaStepResent':
      return { type: 'SagaStepResent', data: { step: data.step, attempt: data.attempt } };
    case 'SagaCompensating':
      return { type: 'SagaCompensating', data: { reason: data.reason, steps: data.steps } };
    case 'SagaParked':
      return { type: 'SagaCompensationFailed', data: { step: data.step, detail: data.detail } };
    case 'SagaResumed':
      return { type: 'SagaResumed', data: { step: data.step, by: data.by } };
    case 'SagaEnded':
      return { type: 'SagaEnded', data: { outcome: data.outcome } };
    default:
      return undefined;
  }
}

function findReleased(step: string) {
  return everyStep.find((each) => each === step);
}

import { streamName } from '@tradewind/contracts/ids.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { compensationStep, everyStep } from '@tradewind/contracts/saga-events.ts';
import type { EventIn } from '@tradewind/messages/contract.ts';
import type { SagaFormat } from '@tradewind/sagas/definition.ts';
import { engine, firstInput, type Plan, type SagaEvent } from '@tradewind/sagas/domain/events.ts';
import type { DataOf } from 'tradewind';
import { toReleasedReason } from '../domain/cancel-reason.ts';

type Terms = DataOf<typeof orders.SagaStarted>;
type Stored = EventIn<typeof orders>;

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
      return engine.SagaStarted({ input: firstInput(data), plan: releasedPlan });
    case 'SagaStepDone':
      return engine.SagaStepDone({ step: data.step });
    case 'SagaStepResent':
      return engine.SagaStepResent({ step: data.step, attempt: data.attempt });
    case 'SagaCompensating':
      return engine.SagaCompensating({ reason: data.reason, steps: data.steps });
    case 'SagaParked':
      return engine.SagaCompensationFailed({ step: data.step, detail: data.detail });
    case 'SagaResumed':
      return engine.SagaResumed({ step: data.step, by: data.by });
    case 'SagaEnded':
      return engine.SagaEnded({ outcome: data.outcome });
    default:
      return undefined;
  }
}

function findReleased(step: string) {
  return everyStep.find((each) => each === step);
}

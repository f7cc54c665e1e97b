import type { DomainEvent, EventName } from '@tradewind/contracts/catalogue.ts';
import type { CancelReason, Order } from './order.ts';
import type { PendingCommand } from './saga-state.ts';
import { steps, type SagaOrder, type Step } from './steps.ts';

/** What the saga reacts to. `order` is the order as loaded: see `needsOrder`. */
export type SagaInput =
  | { type: 'order-placed'; terms: SagaOrder }
  | { type: 'order-cancelled'; reason: CancelReason }
  | Answer
  /** No answer came in time to these commands. */
  | { type: 'timeout'; awaited: PendingCommand[]; order: Order }
  /** An operator has a failed compensation tried again. */
  | { type: 'resume'; by: string };

/** A participant's answer to a command. */
export interface Answer {
  type: 'answer';
  step: Step;
  outcome: AnswerOutcome;
  detail?: string;
  order: Order;
}

export type AnswerOutcome = 'done' | 'rejected';

/** An input as an event of the log gives it; the order is loaded later. */
export type SagaEventInput = Extract<SagaInput, { type: 'order-placed' | 'order-cancelled' }> | Omit<Answer, 'order'>;

const answers = new Map<EventName, { step: Step; outcome: AnswerOutcome }>();
for (const [step, { done, rejected }] of Object.entries(steps) as [Step, (typeof steps)[Step]][]) {
  answers.set(done, { step, outcome: 'done' });
  if (rejected) answers.set(rejected, { step, outcome: 'rejected' });
}

/** Events that may concern a saga; the consumer skips all others unread. */
export const sagaInputEvents: ReadonlySet<EventName> = new Set(['OrderPlaced', 'OrderCancelled', ...answers.keys()]);

/**
 * The saga that an event concerns, and its input; undefined where there is none, as for a cancellation by the saga
 * itself.
 */
export function toSagaInput(event: DomainEvent): { orderId: string; input: SagaEventInput } | undefined {
  if (event.type === 'OrderPlaced') {
    const { orderId, customerId, paymentMethod, total, lines } = event.data;
    const ordered = lines.map(({ productId, quantity }) => ({ productId, quantity }));
    return {
      orderId,
      input: { type: 'order-placed', terms: { orderId, customerId, paymentMethod, total, lines: ordered } },
    };
  }
  if (event.type === 'OrderCancelled') {
    const { orderId, reason } = event.data;
    return reason === 'requested-by-customer' ? { orderId, input: { type: 'order-cancelled', reason } } : undefined;
  }
  const answer = answers.get(event.type);
  return answer && toAnswer(event.data as AnswerData, answer);
}

interface AnswerData {
  orderId: string;
  reason?: string;
  productIds?: string[];
  detail?: string;
}

function toAnswer(
  { orderId, reason, productIds, detail = reason }: AnswerData,
  answer: { step: Step; outcome: AnswerOutcome },
) {
  const cause = productIds ? `${reason}: ${productIds.join(', ')}`.slice(0, 500) : detail;
  return { orderId, input: { type: 'answer' as const, ...answer, ...(cause !== undefined && { detail: cause }) } };
}

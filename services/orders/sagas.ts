import type { Clock } from '@tradewind/chassis/clock.ts';
import type { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { AppendEffects, EventStore, Timer } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { decodeEvent } from '@tradewind/contracts/codec.ts';
import type { SagaEvent } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import type { SagaEventInput, SagaInput } from './domain/saga-input.ts';
import { order } from './domain/order.ts';
import { orderEvents, transition, type SagaTransition } from './domain/saga.ts';
import { pendingCommands, sagaState, type Saga } from './domain/saga-state.ts';
import { needsOrder } from './domain/saga-trigger.ts';
import { AnswerTimes } from './messaging/answer-times.ts';
import { MessageFactory } from './messaging/message-factory.ts';
import { toTimerEffects, type FailedSaga, type TimerData } from './messaging/saga-timer.ts';
import type { Cause, LoadedOrder, Orders } from './orders.ts';

interface Parts {
  store: EventStore;
  orders: Orders;
  queue: KeyedQueue;
  clock: Clock;
  random: Random;
  logger: Logger;
  /** Called with events after their commit. */
  count(events: SagaEvent[]): void;
  stepTimeoutMs: number;
  reminderMs: number;
}

/** Timers read at a time: every saga in progress has one. */
const MAX_TIMERS = 10_000;

/** An input before its order is loaded. */
type InputWithoutOrder =
  SagaEventInput | Omit<Extract<SagaInput, { type: 'timeout' }>, 'order'> | Extract<SagaInput, { type: 'resume' }>;

interface InputContext {
  cause: Cause;
  inbox?: AppendEffects['inbox'];
  fresh?: boolean;
  timer?: TimerData;
}

/** Runs the sagas. Each transition is one commit: events of saga and order, commands, timer and inbox row. */
export class Sagas {
  readonly #parts: Parts;
  readonly #sagas: Aggregates<Saga, SagaEvent>;
  readonly #answerTimes: AnswerTimes;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#answerTimes = new AnswerTimes(parts.stepTimeoutMs);
    this.#sagas = new Aggregates({
      ...parts,
      decider: sagaState,
      decode: decodeEvent<SagaEvent['type']>,
      snapshotSchema: 'order-saga.1',
      cacheSize: 3_000,
    });
  }

  /** Handles an event from the log. It takes effect once, however often it is delivered. */
  async handleEvent(
    orderId: string,
    input: SagaEventInput,
    cause: Cause,
    inbox: AppendEffects['inbox'],
  ): Promise<void> {
    await this.#handle(orderId, input, { cause, inbox });
  }

  /** Handles a due timer. If several replicas do, one succeeds and the others find it replaced. */
  async handleTimer({ id: orderId, data }: Timer): Promise<void> {
    const timer = data as TimerData;
    const { awaited = [], traceparent } = timer;
    const cause = { causationid: `${orderId}:timeout`, ...(traceparent !== undefined && { traceparent }) };
    await this.#handle(orderId, { type: 'timeout', awaited }, { cause, fresh: true, timer });
  }

  /** Tries the failed compensation of a saga again. @throws Refusal `order-unknown` · `saga-not-parked` */
  async resume(orderId: string, by: string, cause: Cause): Promise<void> {
    await this.#handle(orderId, { type: 'resume', by }, { cause, fresh: true });
  }

  /** Sagas that wait for an operator, longest first. `complete` is false if there may be more. */
  async listFailed(now: number): Promise<{ parked: FailedSaga[]; complete: boolean }> {
    const timers = await this.#parts.store.dueTimers(now + this.#parts.reminderMs, MAX_TIMERS);
    const parked = timers.flatMap(({ data }) => (data as TimerData).parked ?? []).sort((a, b) => a.since - b.since);
    return { parked, complete: timers.length < MAX_TIMERS };
  }

  #handle(orderId: string, input: InputWithoutOrder, context: InputContext): Promise<unknown> {
    const stream = streamName.saga(orderId);
    return this.#parts.queue.run([orderId], () =>
      retryOnConflict(this.#parts, async (again) => {
        const before =
          input.type === 'order-placed' && !again
            ? this.#sagas.cachedOrInitial(stream)
            : await this.#sagas.loadOne(stream, again || context.fresh === true);
        const loadedOrder = needsOrder(input, before.state) ? await this.#parts.orders.load(orderId, again) : undefined;
        const completeInput = { ...input, order: loadedOrder?.state ?? order.initial };
        const result = transition(completeInput, before.state);
        if (!context.inbox && result.events.length === 0 && !result.timer) return;
        await this.#commit(orderId, { before, loadedOrder, result }, context);
        this.#timeAnswers(input, before.state, result);
        this.#report(orderId, result, context.cause);
      }),
    );
  }

  async #commit(
    orderId: string,
    {
      before,
      loadedOrder,
      result,
    }: { before: VersionedState<Saga>; loadedOrder: LoadedOrder | undefined; result: SagaTransition },
    context: InputContext,
  ): Promise<void> {
    const { store, orders, clock, reminderMs } = this.#parts;
    const messages = new MessageFactory(this.#parts, orderId, context.cause);
    const newOrderEvents = loadedOrder ? orderEvents(result.order, loadedOrder.state) : [];
    const timers =
      result.timer &&
      toTimerEffects(result.timer, result.after, {
        orderId,
        now: clock.now(),
        stepTimeoutOf: (awaited) => this.#answerTimes.timeoutOf(awaited),
        reminderMs,
        traceparent: context.cause.traceparent,
        before: context.timer,
      });
    await store.append(
      [
        { stream: before.stream, expected: before.version, events: messages.events(result.events) },
        ...(loadedOrder
          ? [{ stream: loadedOrder.stream, expected: loadedOrder.version, events: messages.events(newOrderEvents) }]
          : []),
      ],
      {
        ...(context.inbox && { inbox: context.inbox }),
        ...(timers && { timers }),
        tasks: [...messages.commands(result.commands), ...messages.notifications(newOrderEvents)],
      },
    );
    this.#sagas.cacheAppended(before, result.events);
    if (loadedOrder) orders.cacheAppended(loadedOrder, newOrderEvents);
  }

  #timeAnswers(input: InputWithoutOrder, before: Saga, { timer }: SagaTransition): void {
    const now = this.#parts.clock.now();
    const answered = input.type === 'answer' && pendingCommands(before).find(({ step }) => step === input.step);
    if (answered) this.#answerTimes.answered(answered, now);
    if (timer?.type === 'await') this.#answerTimes.sent(timer.awaited, now);
  }

  #report(orderId: string, { events, after, timer }: SagaTransition, { traceparent }: Cause): void {
    this.#parts.count(events);
    if (after.status === 'parked' && timer?.type === 'remind')
      this.#parts.logger.error(
        {
          code: 'compensation-failed',
          orderId,
          step: after.steps[0],
          detail: after.detail,
          ...messageFields({ traceparent, correlationid: orderId }),
        },
        'a compensation failed: look into it, then resume the saga',
      );
  }
}

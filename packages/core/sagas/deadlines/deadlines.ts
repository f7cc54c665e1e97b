import { logErrors } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicsOfEvents } from '@tradewind/messages/names.ts';
import type { PartContext } from '../../parts/part.ts';
import type { SagaDefinition, StepDefinition } from '../definition.ts';
import { eventsReadBy, eventsReadFor, qualifiedName } from '../needs.ts';
import type { SagaInputs } from '../runtime/inputs.ts';
import { mayPassCancellation } from './limits.ts';
import { UnreadEvents, type HasUnread } from './unread-events.ts';

/** After an outage, the relays of other databases get this long to publish what they have stored in time. */
const RELAYS_CATCH_UP_MS = 30_000;
/** A deadline that nobody has looked at for this long was hidden by an outage of the log or of this service. */
const UNSEEN_MS = 2_000;
/** Other timers wait this long at most for a check that does not return. */
const POLL_WITHIN_MS = 2_000;
const POLL_AGAIN_MS = 1_000;

/** What may still reach the sagas of one kind. Times are in epoch milliseconds. */
interface Check {
  /** When the check began. */
  at: number;
  /** For each service whose outbox can be seen here: the time before which it has published all its events. */
  publishedUntil: Map<string, number>;
  hasUnread: HasUnread;
}

/** The steps of one saga that are about to give up, and the time up to which an answer counts. */
export interface Deadline {
  id: string;
  at: number;
  steps: StepDefinition[];
}

type Context = Pick<PartContext, 'log' | 'lot' | 'storeOf' | 'runtime'>;

/** Holds a deadline or the end of a wait back while an answer or a cancellation that came in time may not have been handled. */
export class Deadlines {
  readonly #definition: SagaDefinition;
  readonly #context: Context;
  readonly #group: string;
  readonly #sources: string[];
  readonly #unread: UnreadEvents;
  #last: Check | undefined;
  /** Resolves when the current look has ended, or has taken too long. */
  #checking: Promise<void> | undefined;
  #failedAt: number | undefined;
  /** When the log was first read again after an outage. */
  #backAt = -Infinity;

  constructor(definition: SagaDefinition, inputs: SagaInputs, context: Context) {
    this.#definition = definition;
    this.#context = context;
    this.#group = qualifiedName(definition);
    this.#sources = sourcesOf(definition, [...definition.steps.values()]);
    const topics = topicsOfEvents(eventsReadBy(definition));
    const sagasOf = (envelope: Envelope) => inputs.sagasOf(envelope);
    this.#unread = new UnreadEvents({ context, group: this.#group, topics, sagasOf });
  }

  /** Whether steps must wait before they give up. They also wait while the log cannot be read. */
  async mustWait({ id, at, steps }: Deadline): Promise<boolean> {
    const now = this.#context.runtime.clock.now();
    // After the clock has been set back, a check of before would seem to cover later deadlines.
    if (this.#last && this.#last.at > now) this.#last = undefined;
    if (this.#backAt > now || (now - at > UNSEEN_MS && !this.#hasPolledSince(at))) this.#backAt = now;
    const isOpen = (check: Check | undefined) =>
      !check ||
      check.at < at ||
      check.hasUnread(id, at) ||
      sourcesOf(this.#definition, steps).some((each) => this.#mayHold(check, each, at));
    if (!isOpen(this.#last)) return false;
    if (this.#isTimeToPoll(at)) this.#check();
    await this.#checking;
    return isOpen(this.#last);
  }

  /**
   * Whether a saga has an unhandled event for a step, which is stamped up to this time.
   * @throws CodedError `log-unavailable`
   */
  async hasUnread(id: string, until: number, step: string): Promise<boolean> {
    await this.#checking;
    if (this.#isTimeToPoll(until)) this.#check();
    await this.#checking;
    if (!this.#last || this.#last.at < until)
      throw logErrors.error('log-unavailable', `the unread events of ${this.#group} are unknown`);
    return this.#last.hasUnread(id, until, step);
  }

  /** Whether the outbox of a service may hold an event of before a deadline. */
  #mayHold({ at: polledAt, publishedUntil }: Check, service: string, deadline: number): boolean {
    const until = publishedUntil.get(service);
    return until === undefined ? polledAt < this.#backAt + RELAYS_CATCH_UP_MS : until < deadline;
  }

  #hasPolledSince(time: number): boolean {
    return this.#last !== undefined && this.#last.at >= time;
  }

  #isTimeToPoll(deadline: number): boolean {
    const isStale = (at: number) => Math.abs(this.#context.runtime.clock.now() - at) >= POLL_AGAIN_MS;
    if (this.#failedAt !== undefined) return isStale(this.#failedAt);
    return !this.#last || this.#last.at < deadline || isStale(this.#last.at);
  }

  #check(): void {
    if (this.#checking) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = this.#context.runtime.clock.after(POLL_WITHIN_MS, resolve);
    this.#checking = promise;
    void this.#pollNow().finally(() => {
      this.#checking = undefined;
      cancel();
      resolve();
    });
  }

  async #pollNow(): Promise<void> {
    const { clock, logger } = this.#context.runtime;
    const at = clock.now();
    try {
      // An event goes from its outbox to the log, so the outboxes are read first.
      const publishedUntil = await this.#readOutboxes(at);
      this.#last = { at, publishedUntil, hasUnread: await this.#unread.check() };
      if (this.#failedAt !== undefined) this.#backAt = clock.now();
      this.#failedAt = undefined;
    } catch (err) {
      if (this.#failedAt === undefined)
        logger.warn({ err, group: this.#group }, 'deadlines wait, since the unread events of their sagas are unknown');
      this.#failedAt = clock.now();
    }
  }

  async #readOutboxes(now: number): Promise<Map<string, number>> {
    const publishedUntil = new Map<string, number>();
    for (const service of this.#sources) {
      const backlog = await this.#context.storeOf?.(service)?.backlog('log');
      if (backlog) publishedUntil.set(service, now - backlog.oldestMs);
    }
    return publishedUntil;
  }
}

/** Lists the services whose events may change what the timer of these steps does. */
function sourcesOf(definition: SagaDefinition, steps: StepDefinition[]): string[] {
  const mayPass = steps.some((step) => mayPassCancellation(definition, step));
  const cancelling = definition.triggers.filter(({ type }) => mayPass && type === 'cancel').map(({ event }) => event);
  return [...new Set([...steps.flatMap(eventsReadFor), ...cancelling].map(({ service }) => service))];
}

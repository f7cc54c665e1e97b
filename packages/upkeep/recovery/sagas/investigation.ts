import { BloomFilter } from '@tradewind/chassis/bloom-filter.ts';
import { CommandAnswered } from '@tradewind/core/commands/engine-events.ts';
import type { Plan } from '@tradewind/core/sagas/domain/events.ts';
import { compensationOf } from '@tradewind/core/sagas/domain/transition.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { SagaKind } from './kind.ts';
import { wasSent, type Evidence, type Trace } from './trace.ts';

/**
 * Collects the commands and answers that show how far the sagas of one kind got. It keeps them for open and lost sagas.
 * For all others it only notes which steps have an answer, in a Bloom filter.
 */
export class Investigation {
  readonly kind: SagaKind;
  /** The evidence by the saga's id. */
  readonly cases = new Map<string, Evidence>();
  readonly #answered = new BloomFilter();
  /** The steps whose commands wait in an outbox or a queue, by the saga's id. */
  readonly #waiting = new Map<string, Set<string>>();
  /** The plans that those sagas have started with. */
  readonly #plans = new Map<string, Plan>();
  readonly #followsUndone: boolean;

  /** @param followsUndone whether to keep the evidence on ended sagas too, if they have sent a compensation. */
  constructor(kind: SagaKind, followsUndone: boolean) {
    this.kind = kind;
    this.#followsUndone = followsUndone;
  }

  /** Returns the evidence on a saga, which is kept from now on. */
  follow(id: string): Evidence {
    const evidence = this.cases.get(id) ?? { traces: [], lostSteps: [] };
    this.cases.set(id, evidence);
    return evidence;
  }

  /** Notes commands that wait in an outbox or a queue. */
  async noteCommands(envelopes: Envelope[]): Promise<void> {
    const { kind } = this;
    const opened = await kind.open(envelopes.filter(({ id }) => kind.findCommand(id)));
    const traces = opened.flatMap((envelope): Trace[] => {
      const named = kind.findCommand(envelope.id);
      return named ? [{ id: named.id, step: named.instance, type: 'command', commandId: envelope.id, envelope }] : [];
    });
    for (const { id, step } of traces) this.#waiting.set(id, (this.#waiting.get(id) ?? new Set<string>()).add(step));
    await this.#keep(traces);
  }

  /** Notes the answers among the events of any service. */
  async noteAnswers(events: Envelope[]): Promise<void> {
    const { kind } = this;
    const opened = await kind.open(
      events.filter((event) => kind.parts.inputs.concerns(event) || kind.findCause(event)),
    );
    const traces = opened.flatMap((event) => kind.tracesIn(event));
    for (const { id, step, envelope } of traces) if (!repeatsEvents(envelope)) this.#answered.add(`${step} ${id}`);
    await this.#keep(traces);
  }

  /**
   * Notes the events that start sagas which the store does not have.
   * @param from an event before this time counts only if its saga has sent a command. Otherwise it is left to the
   *   saga's consumer.
   */
  async noteTriggers(events: Envelope[], from: number): Promise<void> {
    const { kind } = this;
    const types = kind.definition.triggers.flatMap(({ type, event }) =>
      type === 'start' ? event.definition.type : [],
    );
    const triggers = events.filter(({ type }) => types.some((each) => type.startsWith(`${each}.v`)));
    const opened = await kind.open(await kind.parts.leftOut.without(await kind.parts.beginnings.since(triggers)));
    const starts = opened
      .flatMap((envelope) => kind.startsIn(envelope).map((start) => ({ ...start, envelope })))
      .filter(({ id, envelope }) => Date.parse(envelope.time) >= from || this.cases.get(id)?.traces.some(wasSent));
    const absent = await kind.findAbsent(starts.map(({ id }) => id));
    for (const { id, ...trigger } of starts) if (absent.has(id)) this.follow(id).trigger ??= trigger;
  }

  /** Notes the plan and the tolerated steps of a saga whose commands wait. It must get that saga's events in their order. */
  noteSagaEvent(id: string, envelope: Envelope): void {
    const evidence = this.cases.get(id);
    if (evidence) evidence.isRecent = true;
    const event = this.#waiting.has(id) ? this.kind.journalEvent(envelope) : undefined;
    if (event?.type === 'SagaStarted') this.#plans.set(id, event.data.plan);
    if (event?.type === 'SagaStepTolerated') this.#waiting.get(id)?.delete(event.data.step);
  }

  hasAnswer(id: string, step: string): boolean {
    return this.#answered.has(`${step} ${id}`);
  }

  /**
   * Returns the steps that an event of a saga takes for rejected, although their commands still wait and have no answer.
   * The saga's earlier events must have been noted, and this one not yet.
   */
  findLostRejections(id: string, envelope: Envelope): string[] {
    const waiting = this.#waiting.get(id);
    const event = waiting && this.kind.journalEvent(envelope);
    if (!event) return [];
    const steps = [...waiting].filter((step) => !this.hasAnswer(id, step));
    if (event.type === 'SagaStepTolerated') {
      // A step that an operator has answered is withdrawn, so its command has no effect.
      return steps.filter((step) => step === event.data.step && event.data.answer && !event.data.byHand);
    }
    const plan = this.#plans.get(id);
    if (!plan || event.type !== 'SagaCompensating') return [];
    // Of the steps that were sent, a cancellation leaves out the undo of the rejected one.
    const isLeftOut = (undo: string | undefined) => undo !== undefined && !event.data.steps.includes(undo);
    return steps.filter((step) => isLeftOut(compensationOf(plan, step)));
  }

  async #keep(traces: Trace[]): Promise<void> {
    if (this.#followsUndone) for (const trace of traces) if (this.kind.isCompensation(trace)) this.follow(trace.id);
    const unknown = traces.filter(({ id, step }) => !this.cases.has(id) && this.kind.commandStep(step));
    const absent = await this.kind.findAbsent(unknown.map(({ id }) => id));
    for (const trace of traces)
      if (this.cases.has(trace.id) || absent.has(trace.id)) this.follow(trace.id).traces.push(trace);
  }
}

/** The answer to a repeated command only quotes events. It is in another partition, and can outlast their loss. */
function repeatsEvents({ type, data }: Envelope): boolean {
  return type.startsWith(CommandAnswered.definition.type) && asRecord(data).outcome === 'events';
}

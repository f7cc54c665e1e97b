import { actAs } from '@tradewind/chassis/acting.ts';
import { listArchivedByHand } from '@tradewind/core/commands/dead-letters/archive.ts';
import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import type { CreatedReaction } from '@tradewind/core/reactions/runtime/create.ts';
import { AWAITS_PERSON } from '@tradewind/log/parking/port.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import type { GroupConsumer } from '../consumers/consumer.ts';
import type { Loss } from '../report.ts';
import type { OpenService } from '../run.ts';
import { readDeadLetters } from '../sagas/waiting-commands.ts';
import { judgeEvent, judgeUnmade, type CommandTrace, type ReactionFacts, type Verdict } from './judge.ts';

type Judged = { record: LogRecord; verdict: Verdict; trace: CommandTrace };

/** Compares the events of one reaction with what its receiver knows of their commands. */
export class ReactionReview {
  /** The events that wait for a person. */
  readonly losses: Loss[] = [];
  readonly #consumer: GroupConsumer;
  readonly #reaction: CreatedReaction;
  /** Undefined for a service of another release. */
  readonly #receiver: OpenService | undefined;
  readonly #times: Pick<ReactionFacts, 'now' | 'forgottenSince'>;
  #known: Promise<{ facts: ReactionFacts; traces: Map<string, CommandTrace> }> | undefined;

  constructor(
    consumer: GroupConsumer,
    reaction: CreatedReaction,
    services: OpenService[],
    times: Pick<ReactionFacts, 'now' | 'forgottenSince'>,
  ) {
    this.#consumer = consumer;
    this.#reaction = reaction;
    this.#receiver = services.find(({ name }) => name === reaction.command.service);
    this.#times = times;
  }

  /** Sends the lost commands for records that the group has passed. @returns their number */
  async resend(records: LogRecord[]): Promise<number> {
    // A dead letter is not lost, and nothing else is going to send its command.
    const judged = (await this.#judge(records)).filter(({ trace }) => trace === 'none');
    await this.#park(judged);
    const lost = judged.filter(({ verdict }) => verdict.type === 'send').map(({ record }) => record);
    return actAs(SYSTEM, () => this.#reaction.resend(lost));
  }

  /** Keeps the group from acting on those of these records whose commands are not simply lost. */
  async setAside(records: LogRecord[]): Promise<void> {
    const judged = await this.#judge(records);
    await this.#park(judged);
    const givenUp = judged.filter(({ verdict }) => verdict.type === 'leave-out');
    await Promise.all(givenUp.map(({ record }) => this.#reaction.leftOut.add(record.envelope)));
  }

  async #judge(records: LogRecord[]): Promise<Judged[]> {
    const idOf = ({ envelope }: LogRecord) => `${this.#consumer.group}:${envelope.id}`;
    const store = this.#receiver?.ports.store;
    const receipts = store ? await receiptLevels.readAll(store, records.map(idOf)) : [];
    const answers = new Map(records.map((record, at) => [record, receipts[at]?.data.answer]));
    const unanswered = records.filter((record) => !answers.get(record) || answers.get(record)?.withdrawn);
    const due = await this.#reaction.findDue(unanswered);
    if (due.length === 0) return [];
    const { facts, traces } = await (this.#known ??= this.#gather());
    return due.flatMap(({ record, hasCommand }) => {
      const trace = answers.get(record) ? 'given-up' : (traces.get(idOf(record)) ?? 'none');
      const verdict = (hasCommand ? judgeEvent : judgeUnmade)(Date.parse(record.envelope.time), trace, facts);
      return verdict ? [{ record, trace, verdict }] : [];
    });
  }

  async #gather(): Promise<{ facts: ReactionFacts; traces: Map<string, CommandTrace> }> {
    const { queue } = this.#reaction.command;
    const { ports: { store, tasks } = {}, declared } = this.#receiver ?? {};
    const traces = new Map<string, CommandTrace>();
    for (const id of store ? await listArchivedByHand(store) : []) traces.set(id, 'given-up');
    for (const { id } of tasks ? await readDeadLetters(tasks, queue) : []) traces.set(id, 'dead-letter');
    const isHandWritten = declared?.parts.some(
      (part) =>
        ['handler', 'custom'].includes(part.kind) &&
        part.needs?.(declared.contract).handles?.some((each) => each.queue === queue),
    );
    const hasReceipts = store !== undefined && !isHandWritten;
    return { facts: { ...this.#times, changes: await this.#reaction.listChanges(), hasReceipts }, traces };
  }

  async #park(judged: Judged[]): Promise<void> {
    const { service, group, lot } = this.#consumer;
    const { now } = this.#times;
    for (const { record, verdict } of judged) {
      if (verdict.type !== 'ask') continue;
      const reason = `${verdict.why}. ${verdict.cure}.`;
      const failure = { code: AWAITS_PERSON, reason, attempts: 0, firstAt: now, lastAt: now };
      const { id, correlationid } = record.envelope;
      if ((await lot?.park(group, { record, key: this.#reaction.keyOf(record), failure, at: now })) !== 'parked')
        continue;
      const detail = `The event ${id} is parked for ${group}. ${reason} After a drop, redrive the later events of its key.`;
      this.losses.push({ kind: 'outside', service, subject: correlationid, detail });
    }
  }
}

import { withLevels } from '@tradewind/event-store/joint-append.ts';
import type { StreamWrite } from '@tradewind/event-store/port.ts';
import { EventWriter } from '../../parts/own-events.ts';
import { CommandAnswered, toDetail, type UndidAttribute } from '../engine-events.ts';
import type { Execution } from '../execution.ts';
import type { Delivered, DispatchContext } from './delivered.ts';
import type { StoredReceipt } from './receipt-store.ts';
import { recordAnswer, type Answer, type RecordedAnswer } from './receipt.ts';
import { withoutEndedCalls } from './runners.ts';
import type { Step } from './shared-commits/draft.ts';

type Answered = Pick<Delivered, 'wire' | 'executor' | 'lineage' | 'receiptId' | 'compensation' | 'handling' | 'inbox'>;

/** The receipt that an answer replaces, and whether the message has its inbox row already. */
interface Before {
  stored: StoredReceipt;
  isInInbox?: boolean;
}

/** Returns the step that gives an answer which follows from the receipt, such as that to a repeated command. */
export async function toRecordedStep(
  service: DispatchContext,
  answered: Answered,
  before: Before,
  answer: RecordedAnswer,
): Promise<Step> {
  const whole = await service.receipts.toAnswer(answered.lineage.causationid, answer);
  return toStep(service, answered, before, { answer, writes: [answerWrite(service, answered, whole)] });
}

/** Returns the step that stores the events of an execution. One without events is answered by an event of the engine. */
export function toExecutedStep(
  service: DispatchContext,
  answered: Answered,
  { stored: found, isInInbox = false }: Before,
  execution: Execution,
): Step {
  const { compensation, handling: by } = answered;
  const stored = compensation ? found : { ...found, receipt: { ...found.receipt, by } };
  const { write, levels, committed, transaction } = execution;
  const before = { stored, isInInbox };
  const complete = (step: Step): Step => ({
    ...step,
    ...(transaction && { effects: { ...step.effects, transaction } }),
    committed,
  });
  if (write?.events.length) {
    const step = toStep(service, answered, before, { answer: service.receipts.toRecorded(write), writes: [write] });
    return complete(withLevels(step, levels));
  }
  const answer = toEventlessAnswer(service, answered, execution);
  const writes = [...(write ? [write] : []), answerWrite(service, answered, answer)];
  return complete(toStep(service, answered, before, { answer, writes }));
}

function toStep(
  service: DispatchContext,
  { receiptId, compensation, inbox }: Answered,
  { stored, isInInbox }: Before,
  { answer, writes }: { answer: RecordedAnswer; writes: StreamWrite[] },
): Step {
  const receipt = withoutEndedCalls(service, receiptId, recordAnswer(stored.receipt, answer, compensation));
  const append = service.receipts.toAppend(
    receiptId,
    stored,
    receipt,
    compensation ? withAttribute(writes, { undid: receiptId }) : writes,
  );
  return inbox && !isInInbox ? { ...append, effects: { ...append.effects, inbox } } : append;
}

function withAttribute(writes: StreamWrite[], attribute: UndidAttribute): StreamWrite[] {
  return writes.map((write) => ({ ...write, events: write.events.map((event) => ({ ...event, ...attribute })) }));
}

function answerWrite({ context }: DispatchContext, { lineage }: Answered, answer: Answer): StreamWrite {
  const event = new EventWriter(context, lineage.correlationid, lineage).message(CommandAnswered, answer);
  return { stream: `answers:${lineage.correlationid}`, expected: 'any', events: [event] };
}

function toEventlessAnswer({ context }: DispatchContext, { executor, wire }: Answered, { refusal }: Execution): Answer {
  if (!refusal) return { outcome: executor.actsOutside ? 'accepted' : 'done' };
  // The detail is stored in clear, so no erasure would reach a personal value that it quotes.
  const message = context.personal?.hideIn(refusal.message, wire) ?? refusal.message;
  return { outcome: 'rejected', detail: toDetail(`${refusal.code}: ${message}`) };
}

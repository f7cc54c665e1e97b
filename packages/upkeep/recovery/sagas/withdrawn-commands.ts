import { dispatcher } from '@tradewind/core/commands/dispatcher.ts';
import type { CommandDispatcher } from '@tradewind/core/commands/runtime/dispatcher.ts';
import { Withdrawals } from '@tradewind/core/commands/runtime/withdrawals.ts';
import type { Withdrawal } from '@tradewind/core/commands/withdrawal.ts';
import { EventWriter } from '@tradewind/core/parts/own-events.ts';
import { endedByHand, type EngineEvent } from '@tradewind/core/sagas/domain/events.ts';
import { absent, underway } from '@tradewind/core/sagas/domain/state.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { SKEW_MS } from '../log/by-time.ts';
import type { Run, StoringService } from '../run.ts';
import { attempt } from './attempt.ts';
import { listKinds, RECOVERY, type SagaKind } from './kind.ts';

/** A notice that takes a command back may wait in its queue for this long. */
const NOTICE_LAG_MS = 5_000;

/**
 * Withdraws again the commands whose steps an operator has ended since a participant's backup. The participant has lost
 * that with its receipts, and a copy of the command may still wait for its retry.
 * @param restored the time to which each participant's database went back
 */
export async function redoWithdrawals(run: Run, restored: Map<string, number>): Promise<void> {
  for (const kind of listKinds(run)) {
    const times = [...kind.definition.steps.keys()].map((step) => restored.get(participantOf(kind, step)) ?? Infinity);
    const since = Math.min(...times);
    if (since === Infinity) continue;
    // `events` allows for clocks that are a minute apart, which would make each recovery read that much more.
    for await (const page of run.events(kind.service.name, since + SKEW_MS - NOTICE_LAG_MS))
      for (const ending of page.flatMap((envelope) => findEnding(kind, envelope, restored) ?? []))
        await attempt(kind, ending.id, () => redo(run, kind, ending));
  }
}

/** The event by which an operator has ended a step of the saga `id`, and its version in the saga's stream. */
interface Ending {
  id: string;
  event: EngineEvent;
  version: number;
  participant: string;
}

function findEnding(kind: SagaKind, envelope: Envelope, restored: Map<string, number>): Ending | undefined {
  const id = asRecord(envelope.data)['byHand'] ? kind.idIn(envelope.subject) : undefined;
  const event = id !== undefined && kind.journalEvent(envelope);
  if (!event) return undefined;
  const participant = participantOf(kind, endedByHand(event)?.step ?? '');
  return restored.has(participant) ? { id, event, version: Number(envelope.streamversion), participant } : undefined;
}

async function redo(run: Run, kind: SagaKind, { id, event, version, participant }: Ending): Promise<void> {
  const { journal, parts } = kind;
  const earlier = (await kind.load(id)).events.slice(0, version - 1);
  const saga = underway(earlier.reduce((state, each) => journal.evolve(state, journal.decode(each)), absent));
  const service = run.storeOf(participant);
  if (!saga || !service) return;
  const writer = new EventWriter(parts.context, id, { correlationid: id, causationid: RECOVERY });
  for (const notice of parts.commands.withdrawalsFor(id, saga, [event], writer))
    await withdrawalsOf(run, service).record(notice.envelope.data as Withdrawal);
}

function participantOf(kind: SagaKind, step: string): string {
  return kind.commandStep(step)?.send.service ?? '';
}

/** A service whose commands all go to hand-written handlers has no dispatcher. */
function withdrawalsOf({ options: { runtime } }: Run, { parts, store }: StoringService): Withdrawals {
  const running = parts.get(dispatcher)?.value as CommandDispatcher | undefined;
  return running?.withdrawals ?? new Withdrawals({ store, runtime });
}

import { settleAll } from '@tradewind/chassis/settle-all.ts';
import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import { pendingSteps, underway, type PendingStep, type Underway } from '@tradewind/core/sagas/domain/state.ts';
import type { TimerData } from '@tradewind/core/sagas/timer.ts';
import type { Timer } from '@tradewind/event-store/port.ts';
import type { Run } from '../run.ts';
import { attempt } from './attempt.ts';
import { mayHaveRun } from './catch-up.ts';
import { listKinds, type SagaKind } from './kind.ts';

/** A saga that is due within this time sends its commands again by itself. */
const SOON_MS = 60_000;

/**
 * Tells the held services of a short recovery which commands they may have handled in a lost commit: those for which any
 * saga of the release still waits. The sagas themselves do not change, so their services may run.
 */
export async function doubtAwaited(run: Run): Promise<void> {
  const held = run.options.scope?.held ?? [];
  for (const kind of listKinds(run)) {
    const isForHeld = (step: string) => held.includes(kind.commandStep(step)?.send.service ?? '');
    if (![...kind.definition.steps.keys()].some(isForHeld)) continue;
    const isConcerned = ({ data }: Timer) =>
      (data as TimerData).awaited?.some(({ step }) => isForHeld(step) || kind.commandStep(step)?.undoes) ?? true;
    const visit = (timer: Timer) => {
      const { id = timer.id } = timer.data as TimerData;
      return attempt(kind, id, () => doubt(run, kind, id, timer));
    };
    for await (const page of kind.timers()) await settleAll(page.filter(isConcerned).map(visit));
  }
}

async function doubt(run: Run, kind: SagaKind, id: string, { dueAt }: Timer): Promise<void> {
  const { state, stream, version } = await kind.load(id);
  const saga = underway(state);
  if (!saga) return;
  for (const step of mayHaveRun(kind, saga)) await kind.markInDoubt(id, saga, step);
  if (dueAt < run.options.runtime.clock.now() + SOON_MS) return;
  const unanswered: PendingStep[] = [];
  for (const each of pendingSteps(state)) if (await isUnanswered(run, kind, { id, saga }, each)) unanswered.push(each);
  if (unanswered.length === 0) return;
  await kind.append([{ stream, expected: version, events: [] }], { tasks: kind.commandsFor(id, saga, unanswered) });
  kind.repaired(
    id,
    'asked-again',
    unanswered.map(({ step }) => step),
  );
}

async function isUnanswered(
  run: Run,
  kind: SagaKind,
  { id, saga }: { id: string; saga: Underway },
  pending: PendingStep,
) {
  const participant = run.storeOf(kind.commandStep(pending.step)?.send.service ?? '');
  if (!participant || !run.has('held', participant.name)) return false;
  return !(await receiptLevels.read(participant.store, kind.parts.commands.idOf(id, saga, pending))).data.answer;
}

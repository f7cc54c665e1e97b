import type { Outline } from '@tradewind/declaration/outline-types.ts';
import { nameOfMessage } from '../message-name.ts';

/** The fields of the engine's events that say what happened. */
interface EngineData {
  step?: string;
  attempt?: number;
  answer?: { type: string };
  reason?: string;
  detail?: string;
  steps?: string[];
  by?: string;
  outcome?: string;
}

/** Summarises an event of the saga engine, with the names that the user declared. Other events get no summary. */
export function describeEvent({ name, data }: { name: string; data: unknown }, system: Outline): string {
  // A saga that defines its own stored format has its contract's event names instead of `Saga…`, and gets no summary.
  if (!name.startsWith('Saga')) return '';
  const { step, attempt, answer, reason, detail, steps = [], by, outcome } = Object(data) as EngineData;
  return [
    step,
    answer?.type && `answered by ${nameOfMessage(answer.type, system)}`,
    attempt && `attempt ${attempt}`,
    reason,
    detail,
    steps.length > 0 && `next ${steps.join(', ')}`,
    by && `by ${by}`,
    outcome,
  ]
    .filter(Boolean)
    .join(' · ');
}

import type { Outline } from '@tradewind/core/parts/outline-types.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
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
  holds?: boolean;
  items?: string[];
  children?: string[];
  dueAt?: number;
  byHand?: { action: string; reason: string };
}

const MAX_SHOWN = 8;

/** Summarises an event of the saga engine, with the names that the user declared. Other events get no summary. */
export function describeEvent({ name, data }: { name: string; data: unknown }, system: Outline): string {
  // A saga that defines its own stored format has its contract's event names instead of `Saga…`, and gets no summary.
  if (!name.startsWith('Saga')) return '';
  const { step, attempt, answer, reason, detail, steps = [], by, outcome } = asRecord(data) as EngineData;
  return [
    step,
    answer?.type && `answered by ${nameOfMessage(answer.type, system)}`,
    attempt && `attempt ${attempt}`,
    describeDecision(asRecord(data) as EngineData),
    describeByHand(asRecord(data) as EngineData),
    reason,
    detail,
    steps.length > 0 && `${answer ? 'for' : 'next'} ${firstOf(steps)}`,
    by && `by ${describePrincipal(String(by))}`,
    outcome,
  ]
    .filter(Boolean)
    .join(' · ');
}

function describeByHand({ byHand }: EngineData): string | undefined {
  return byHand && `${byHand.action} by hand: ${byHand.reason}`;
}

function describeDecision({ holds, items, children, dueAt }: EngineData): string | undefined {
  if (dueAt !== undefined) return `until ${new Date(dueAt).toISOString()}`;
  const chosen = items ?? children;
  if (chosen) return `for ${firstOf(chosen) || 'no item'}`;
  return holds === undefined ? undefined : `its condition is ${holds}`;
}

function firstOf(names: string[]): string {
  return names.length > MAX_SHOWN
    ? `${names.slice(0, MAX_SHOWN).join(', ')} and ${names.length - MAX_SHOWN} more`
    : names.join(', ');
}

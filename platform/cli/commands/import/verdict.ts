import type { ClientReply } from '@tradewind/client/client.ts';
import { fieldAt, refusalFrom } from '../../api.ts';
import type { Past } from './journal/history.ts';
import type { Outcome } from './report.ts';

export type Verdict =
  | Outcome
  /** The route has stored an earlier refusal under the key, so only a new key gets a new decision. */
  | { type: 'key-spent' }
  /** The answer is not about this row, and the other rows would get it too. */
  | { type: 'stop'; reason: string };

/** A key follows from its request, so these codes mean that an erasure or a restore has taken the first answer. */
const ANSWER_LOST = ['idempotency-key-reused', 'request-already-done'];
const STOPPING_CODES = ['tenant-missing', 'tenant-suspended', 'tenant-deleted', 'route-unknown', 'method-not-allowed'];
const STOPPING_STATUSES = [401, 408, 429, 499, 502, 503, 504];

/** Says what the last answer to a row means. */
export function judgeReply(reply: ClientReply): Verdict {
  const { status, headers, tries } = reply;
  const isReplay = headers['idempotent-replay'] === 'true';
  if (status < 300) return { type: isReplay && tries === 1 ? 'importedBefore' : 'imported' };
  const { code, message: reason } = refusalFrom(reply, fieldAt);
  if (ANSWER_LOST.includes(code)) return { type: 'importedBefore' };
  if (stopsAllRows(reply, code)) return { type: 'stop', reason };
  if (status >= 500) return { type: 'unknown', code, reason };
  return isReplay ? { type: 'key-spent' } : { type: 'refused', code, reason };
}

function stopsAllRows({ status, headers }: ClientReply, code: string): boolean {
  const lacksRole = 'www-authenticate' in headers;
  return status < 400 || lacksRole || STOPPING_STATUSES.includes(status) || STOPPING_CODES.includes(code);
}

/**
 * Says what to report of a row, and what to record. Without a new record, the row stays `sent`.
 * @param isInDoubt whether any request under the row's key has ended without a clear answer
 */
export function conclude(
  verdict: Exclude<Verdict, { type: 'key-spent' }>,
  isInDoubt: boolean,
  attempt: number,
): { outcome?: Outcome; next?: Past } {
  const refused: Past = { state: 'refused', attempt };
  switch (verdict.type) {
    case 'imported':
    case 'importedBefore':
      return { outcome: verdict, next: { state: 'done' } };
    case 'refused':
      return { outcome: verdict, next: { ...refused, code: verdict.code } };
    case 'unknown':
      return { outcome: verdict };
    case 'stop':
      return isInDoubt ? { outcome: { type: 'unknown', reason: verdict.reason } } : { next: refused };
  }
}

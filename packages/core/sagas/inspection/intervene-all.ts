import type { Share } from '@tradewind/chassis/share.ts';
import type { InterventionResult } from './schemas.ts';

/** The last segment of the route of each action. */
export const INTERVENTION_PATHS = { resume: 'resumptions', cancel: 'cancellations' } as const;
export type InterventionAction = keyof typeof INTERVENTION_PATHS;

/** The most ids that one request may name. */
export const MAX_IDS = 100;

/** Sends an intervention page by page, and joins the results. A browser can import this file. */
export async function interveneAll(
  send: (cursor: string | undefined) => Promise<InterventionResult>,
  onProgress?: (share: Share) => void,
): Promise<InterventionResult> {
  const all: InterventionResult = { sagas: [], skipped: [] };
  let cursor: string | undefined;
  let share = { done: 0, of: 0 };
  do {
    const page = await send(cursor);
    all.sagas.push(...page.sagas);
    all.skipped.push(...page.skipped);
    cursor = page.nextCursor;
    if (!page.progress) continue;
    share = { done: share.done + page.progress.searched, of: page.progress.of ?? share.of };
    onProgress?.(share);
  } while (cursor !== undefined);
  return all;
}

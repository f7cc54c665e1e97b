import type { Past } from './journal/history.ts';
import type { Effect } from './journal/match-rows.ts';
import type { Outcome } from './report.ts';
import type { RowProblem } from './rows/row.ts';

/** A row that has had no effect yet. */
export interface Unsent {
  line: number;
  past: Past | undefined;
}

export interface OrderReview {
  /** The outcomes of the lines that must not be sent. */
  withheld: Map<number, Outcome>;
  /** The rows that have taken effect, but not at their place in the file. */
  outOfOrder: RowProblem[];
}

const OVERTAKEN =
  'the row got no clear answer, and another row of its aggregate was sent after it; remove the row, and send it in a new --batch if it had no effect';
const NOT_LAST =
  'the row took effect before a row of its aggregate that the file no longer has; put that row back below it, or repeat this row to let it take effect again';

/** Adds to a review whatever keeps the rows of one aggregate from having their effects in the order of the file. */
export function reviewOrder(effects: Effect[], unsent: Unsent[], { withheld, outOfOrder }: OrderReview): void {
  const last = effects.at(-1);
  let reached = 0;
  for (const effect of effects) {
    const { line, past } = effect;
    if (line === undefined) continue;
    if (past.state === 'sent' && effect !== last) withheld.set(line, { type: 'unknown', reason: OVERTAKEN });
    else if (line < reached)
      outOfOrder.push({
        line,
        reason: `the row was sent after line ${reached} of the same aggregate; move it back below that line`,
      });
    reached = Math.max(reached, line);
  }
  const late = unsent.filter(({ line }) => line < reached);
  for (const { line, past } of late) withheld.set(line, refuseLate(past, reached));
  if (late.length === unsent.length && endsWithMissing(effects)) outOfOrder.push({ line: reached, reason: NOT_LAST });
}

/** Whether the file has some of the effects, but not the last. */
function endsWithMissing(effects: Effect[]): boolean {
  return effects.at(-1)?.line === undefined && effects.some(({ line }) => line !== undefined);
}

/** An unchanged row keeps the code with which the platform has refused it. */
function refuseLate(past: Past | undefined, reached: number): Outcome {
  const code = past?.state === 'refused' ? past.code : undefined;
  const before = code === undefined ? '' : `the row was refused (${code}), and `;
  return {
    type: 'refused',
    code: code ?? 'out-of-order',
    reason: `${before}line ${reached} of the same aggregate was sent already; move this row below that line to let it take effect last, or remove it`,
  };
}

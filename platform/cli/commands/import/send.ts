import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { OperatorApi } from '../../api.ts';
import { firstLine } from '../../terminal.ts';
import type { Past } from './journal/history.ts';
import type { IdentifiedRow } from './journal/identify-rows.ts';
import type { Journal } from './journal/journal.ts';
import type { Outcome } from './report.ts';
import type { ImportRoute } from './route/route.ts';
import { conclude, judgeReply, type Verdict } from './verdict.ts';

interface Sending {
  api: OperatorApi;
  route: ImportRoute;
  journal: Journal;
  batch: string;
  /** Once this signal aborts, no further row is sent. The rows in flight still get their answers. */
  stopping: AbortSignal;
  stop(error: unknown): void;
}

/** Sends rows, those of one aggregate in the order of the file, and records each in the journal before and after. */
export class Sender {
  readonly #sending: Sending;
  readonly #turns = new KeyedQueue();

  constructor(sending: Sending) {
    this.#sending = sending;
  }

  /** @returns undefined if the import has stopped before the row could take effect */
  send(row: IdentifiedRow, past: Past | undefined): Promise<Outcome | undefined> {
    const { route, stopping, stop } = this.#sending;
    return this.#turns.run(subjectsOf(row, route), async () => {
      if (stopping.aborted) return undefined;
      return this.#attempt(row, past).catch((error: unknown): Outcome => {
        const reason = `the journal cannot be written: ${firstLine(error)}`;
        stop(new Error(reason));
        return { type: 'unknown', reason };
      });
    });
  }

  async #attempt(row: IdentifiedRow, past: Past | undefined): Promise<Outcome | undefined> {
    const { api, route, journal, batch, stop } = this.#sending;
    const record = (next: Past) => journal.record([batch, row.id, next]);
    const attempt = past && 'attempt' in past ? past.attempt : 0;
    let isInDoubt = past?.state === 'sent';
    if (!isInDoubt) record({ state: 'sent', attempt, at: Date.now() });
    const key = `import-${journal.digest(`${batch}\n${row.id}\n${attempt}`)}`;
    const verdict = await api
      .send({ method: route.method, path: row.path, body: row.body, key, onUncertain: () => (isInDoubt = true) })
      .then(judgeReply, (error: unknown): Verdict => ({ type: 'stop', reason: firstLine(error) }));
    if (verdict.type === 'key-spent') return this.#attempt(row, { state: 'refused', attempt: attempt + 1 });
    if (verdict.type === 'stop') stop(new Error(verdict.reason));
    const { outcome, next } = conclude(verdict, isInDoubt, attempt);
    if (next) record(next);
    return outcome;
  }
}

/** Names the thing that a row changes: by the route's id field, or else by the parameters of its path. */
function subjectsOf({ values, path }: IdentifiedRow, { idField, template }: ImportRoute): string[] {
  const id = idField === undefined ? undefined : values[idField];
  if (id !== undefined) return [JSON.stringify(id)];
  return template.includes(idField === undefined ? '{' : `{${idField}}`) ? [path] : [];
}

import type { OperatorApi } from '../../api.ts';
import { firstLine } from '../../terminal.ts';
import type { Past } from './journal/history.ts';
import type { IdentifiedRow } from './journal/identify-rows.ts';
import type { Journal } from './journal/journal.ts';
import type { Outcome } from './report.ts';
import type { ImportRoute } from './route/route.ts';
import { conclude, judgeReply, type Verdict } from './verdict.ts';

interface Sending {
  api: Pick<OperatorApi, 'send'>;
  route: Pick<ImportRoute, 'method'>;
  journal: Journal;
  batch: string;
  stop(error: unknown): void;
}

/** Sends rows, and records each in the journal before and after. */
export class Sender {
  readonly #sending: Sending;

  constructor(sending: Sending) {
    this.#sending = sending;
  }

  /** @returns undefined if the import has stopped before the row could take effect */
  send(row: IdentifiedRow, past: Past | undefined): Promise<Outcome | undefined> {
    return this.#attempt(row, past).catch((error: unknown): Outcome => {
      const reason = `the journal cannot be written: ${firstLine(error)}`;
      this.#sending.stop(new Error(reason));
      return { type: 'unknown', reason };
    });
  }

  async #attempt(row: IdentifiedRow, past: Past | undefined): Promise<Outcome | undefined> {
    const { api, route, journal, batch, stop } = this.#sending;
    const record = (next: Past) => journal.record([batch, row.id, { ...next, line: row.line, subject: row.subject }]);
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

import { randomBytes } from 'node:crypto';
import { storeErrors } from '../port.ts';
import type { Database } from './database.ts';

/** An append that has taken this long counts as failed, since its request has had its deadline by then. */
const OVERDUE_MS = 10_000;
/** A trial writes this many events, which fill more than a page, and one large event, which is stored apart. */
const TRIAL = { events: 12, bytes: 1_000, largeBytes: 16_000 };

/**
 * Writes events as an append does, and takes them back. It needs the locks, the rights and the room that an append
 * needs. The texts are random, so that the server cannot compress them.
 */
function toTrial(): string {
  const sizes = [TRIAL.largeBytes, ...Array<number>(TRIAL.events).fill(TRIAL.bytes)];
  const rows = sizes.map((bytes, at) => {
    const envelope = { partitionkey: 'trial', data: randomBytes(bytes).toString('base64') };
    return `('trial/${randomBytes(8).toString('hex')}', ${at + 1}, '${JSON.stringify(envelope)}')`;
  });
  return `
    do $$ begin
      set local lock_timeout = '1s';
      perform begin_append('{null}');
      insert into events (stream, version, envelope) values ${rows.join(', ')};
      raise sqlstate 'TW002';
    exception when sqlstate 'TW002' then
    end $$`;
}

/**
 * Knows whether a store takes writes. A server can answer every read while appends fail: its disk is full, or somebody
 * holds a lock. A process that is not ready gets no requests, so only a trial can find that appends work again.
 */
export class WriteHealth {
  readonly #running = new Set<{ since: number }>();
  #hasFailed = false;
  #trial: Promise<void> | undefined;

  /** @returns the promise that it was given */
  watch<Result>(append: Promise<Result>): Promise<Result> {
    const running = { since: performance.now() };
    this.#running.add(running);
    const end = () => void this.#running.delete(running);
    append.then(end, (error: unknown) => {
      end();
      if (storeErrors.is(error, 'store-unavailable')) this.#hasFailed = true;
    });
    return append;
  }

  /** @throws CodedError `store-unavailable` */
  async check(database: Database): Promise<void> {
    const [oldest] = this.#running;
    if (oldest && performance.now() - oldest.since >= OVERDUE_MS)
      throw storeErrors.error('store-unavailable', `an append has waited for more than ${OVERDUE_MS} ms`);
    await database.ping();
    if (this.#hasFailed) await (this.#trial ??= this.#try(database).finally(() => (this.#trial = undefined)));
  }

  async #try(database: Database): Promise<void> {
    await database.query({ name: '', text: toTrial() });
    this.#hasFailed = false;
  }
}

import { PassThrough } from 'node:stream';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { BYTE_ORDER_MARK, toCsvLine } from './csv.ts';
import type { Query } from './definition.ts';
import type { Row } from './rows.ts';
import type { InSnapshot, Snapshot } from './snapshot.ts';

/** A list of fewer rows is sent whole. */
const STREAMED_FROM_ROWS = 1_000;
/** An export reads this far ahead of its client, so that a slow client seldom keeps a transaction open. */
const BUFFER_BYTES = 16 * 2 ** 20;
const MAX_STREAMS = 2;
const MAX_DURATION_MS = 600_000;
const UNREAD_MS = 10_000;
const PAUSE_MS = 100;

/** Sends lists as CSV files. All queries of a service share it, since it limits how many connections their exports hold. */
export class Exports {
  readonly #runtime: ServiceRuntime;
  readonly #streams = new Set<PassThrough>();

  constructor(runtime: ServiceRuntime) {
    this.#runtime = runtime;
  }

  /**
   * Answers with all rows of one snapshot. A failure after the first page breaks the response off.
   * @throws Problem `service-unavailable`, or what the first page throws
   */
  async answer({ name, row }: Query, inSnapshot: InSnapshot): Promise<RouteResponse> {
    const fields = Object.keys(row.shape);
    const toLines = (rows: Row[]) => rows.map((each) => toCsvLine(fields.map((field) => each[field]))).join('');
    const headers = {
      'content-type': 'text/csv; charset=utf-8',
      'content-disposition': `attachment; filename="${name}.csv"`,
      vary: 'accept',
    };
    const streaming = Promise.withResolvers<RouteResponse>();
    let rest: PassThrough | undefined;
    const whole = inSnapshot(async (snapshot) => {
      const first = await snapshot.readMore(STREAMED_FROM_ROWS);
      const response = { status: 200, headers, body: BYTE_ORDER_MARK + toCsvLine(fields) + toLines(first) };
      if (first.length < STREAMED_FROM_ROWS) return response;
      streaming.resolve({ ...response, rest: (rest = this.#open()) });
      await this.#stream(snapshot, rest, toLines);
      return response;
    });
    whole.then(
      () => rest?.end(),
      (err: Error) => {
        if (rest?.destroyed === false) this.#runtime.logger.warn({ err, query: name }, 'an export was broken off');
        rest?.destroy(err);
      },
    );
    return Promise.race([streaming.promise, whole]);
  }

  async stop(): Promise<void> {
    for (const stream of this.#streams) stream.destroy(new Error('the service stops'));
  }

  #open(): PassThrough {
    if (this.#streams.size >= MAX_STREAMS)
      throw new Problem(
        'service-unavailable',
        `${MAX_STREAMS} long exports are running. Try again when one has ended.`,
      );
    const stream = new PassThrough().on('error', () => undefined);
    const { clock } = this.#runtime;
    const timers = [
      clock.after(MAX_DURATION_MS, () => stream.destroy(new Error('the export took too long'))),
      // Nobody reads or closes the answer to a request that was given up during its first page.
      clock.after(UNREAD_MS, () => void (stream.readableFlowing === null && stream.destroy())),
    ];
    this.#streams.add(stream);
    return stream.once('close', () => (timers.forEach((cancel) => cancel()), this.#streams.delete(stream)));
  }

  async #stream(snapshot: Snapshot, to: PassThrough, toLines: (rows: Row[]) => string): Promise<void> {
    const { clock } = this.#runtime;
    for (let aliveAt = clock.now(); !to.destroyed;) {
      // Rows that `run` has returned all at once need no statement, so the server and other requests get a turn here.
      if (clock.now() - aliveAt >= PAUSE_MS) {
        await snapshot.keepAlive();
        aliveAt = clock.now();
      }
      if (to.writableLength > BUFFER_BYTES) {
        await clock.sleep(PAUSE_MS);
        continue;
      }
      const rows = await snapshot.readMore(1);
      if (rows.length === 0) return;
      to.write(toLines(rows));
    }
  }
}

export function createExports({ runtime }: PartContext): CreatedPart<Exports> {
  const value = new Exports(runtime);
  return { value, start: () => [value] };
}

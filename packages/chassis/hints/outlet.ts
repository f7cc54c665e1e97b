import { PassThrough } from 'node:stream';
import { z } from 'zod';
import type { Clock } from '../clock.ts';
import { defineRoute } from '../http/route.ts';
import type { Wakeup } from '../wakeup.ts';
import { familyOf, HINTS_PATH } from './channels.ts';
import { isWaitersChannel } from './waiters.ts';

/** An empty line at this interval keeps a stream from being closed as silent. */
const HEARTBEAT_MS = 20_000;
/** A gateway that has not read this much is cut off. It then looks for itself. */
const MAX_UNREAD_BYTES = 1_000_000;

/** Passes a hint to the other replicas of a service. It may get lost. */
export type TellReplicas = (channel: string) => void;

/**
 * The `Wakeup` of a service in a process of its own. It streams the keyed hints of a family to each gateway that asks for them.
 * The other replicas get only the hints that somebody waits.
 */
export class HintOutlet implements Wakeup {
  readonly listen: Wakeup['listen'];
  readonly #local: Wakeup;
  readonly #clock: Clock;
  readonly #tellReplicas: TellReplicas | undefined;
  /** The family of each open stream, and its hints that are not written yet. */
  readonly #streams = new Map<PassThrough, { family: string; lines: string }>();
  #isClosed = false;

  readonly route = defineRoute({
    method: 'GET',
    path: HINTS_PATH,
    operationId: 'streamHints',
    summary: 'Tells a gateway when a waiting request may get its answer from this replica',
    tag: 'service',
    audience: 'internal',
    roles: ['service'],
    query: z.object({ family: z.string() }),
    problems: [],
    responses: { 200: { description: 'A line for each hint.', contentTypes: ['text/plain'] } },
    handle: async ({ query }) => ({ status: 200, body: '\n', rest: this.#open(query.family) }),
  });

  constructor(local: Wakeup, clock: Clock, tellReplicas?: TellReplicas) {
    this.#tellReplicas = tellReplicas;
    this.listen = local.listen;
    this.#local = local;
    this.#clock = clock;
  }

  wake(channel: string): void {
    this.#local.wake(channel);
    if (isWaitersChannel(channel)) this.#tellReplicas?.(channel);
    for (const [stream, pending] of this.#streams) {
      if (pending.family !== familyOf(channel)) continue;
      // The hints of one commit go out in one write.
      if (pending.lines === '') this.#clock.after(0, () => (this.#write(stream, pending.lines), (pending.lines = '')));
      pending.lines += `${channel}\n`;
    }
  }

  expect(channel: string): boolean {
    return this.#tellReplicas !== undefined && isWaitersChannel(channel);
  }

  /** Ends all streams, so that the server can close. */
  close(): void {
    this.#isClosed = true;
    for (const stream of this.#streams.keys()) stream.end();
  }

  #open(family: string): PassThrough {
    const stream = new PassThrough();
    if (this.#isClosed) return stream.end();
    const beat = () => (this.#write(stream, '\n'), (cancel = this.#clock.after(HEARTBEAT_MS, beat)));
    let cancel = this.#clock.after(HEARTBEAT_MS, beat);
    this.#streams.set(stream, { family, lines: '' });
    return stream.once('close', () => (cancel(), this.#streams.delete(stream)));
  }

  #write(stream: PassThrough, lines: string): void {
    if (stream.writableLength > MAX_UNREAD_BYTES) stream.destroy();
    else if (stream.writable) stream.write(lines);
  }
}

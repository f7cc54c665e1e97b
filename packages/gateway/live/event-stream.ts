import { hash } from 'node:crypto';
import { Readable } from 'node:stream';
import type { HttpResponse } from '@tradewind/chassis/http/client.ts';

/** One answer of a `GET`, as a server-sent event. */
export interface AnswerEvent {
  /** The entity tag of the answer, which is the same on every replica. */
  id: string;
  bytes: Buffer;
}

const HEARTBEAT = Buffer.from(':\n\n');
const END_OF_EVENT = Buffer.from('\n\n');

/** Whether an answer can be sent as an event. */
export function isStreamable({ status, headers }: HttpResponse): boolean {
  return status === 200 && /^application\/json\b/.test(headers['content-type'] ?? '');
}

/** Frames an answer. Its body is JSON without line breaks. */
export function toEvent({ headers, body }: HttpResponse): AnswerEvent {
  return frame(headers['etag']?.replaceAll('"', '') ?? '', body);
}

/** Frames the answer of a route of the user's own shape. Its entity tag may stand for a part of it, and its JSON may have lines. */
export function toOwnEvent({ body }: HttpResponse): AnswerEvent {
  const line = body.toString().replaceAll(/[\r\n]/g, ' ');
  return frame(hash('sha1', line, 'base64url'), Buffer.from(line));
}

function frame(id: string, data: Buffer): AnswerEvent {
  return { id, bytes: Buffer.concat([Buffer.from(`id: ${id}\ndata: `), data, END_OF_EVENT]) };
}

/** The events for one client. While the client does not read, only the newest answer is kept for it. */
export class EventStream extends Readable {
  #sentId: string | undefined;
  #held: AnswerEvent | undefined;
  #isWanted = false;
  #isFinished = false;

  /** @param lastEventId the id of the answer that the client has already. */
  constructor(lastEventId: string | undefined) {
    super({ highWaterMark: 0 });
    this.#sentId = lastEventId;
  }

  /** Sends an answer, unless the client has it. */
  offer(event: AnswerEvent): void {
    if (this.#isFinished) return;
    this.#held = event.id === this.#sentId ? undefined : event;
    if (this.#isWanted) this._read();
  }

  /** Sends a comment, so that no proxy takes the connection for dead. */
  beat(): void {
    if (this.#isWanted && !this.#isFinished) this.#send(HEARTBEAT);
  }

  /** Ends the stream after the answer that is held, if there is one. */
  finish(): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    if (this.#held) this.push(this.#held.bytes);
    this.#held = undefined;
    this.push(null);
  }

  override _read(): void {
    const event = this.#held;
    this.#isWanted = true;
    if (!event) return;
    this.#held = undefined;
    this.#sentId = event.id;
    this.#send(event.bytes);
  }

  #send(bytes: Buffer): void {
    this.#isWanted = false;
    this.push(bytes);
  }
}

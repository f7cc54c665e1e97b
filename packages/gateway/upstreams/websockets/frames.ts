import { Transform, type TransformCallback } from 'node:stream';

const [FINAL, CLOSE, PING, MASKED] = [0x80, 0x8, 0x9, 0x80];
/** The bytes of the extended length, by the length in a frame's second byte. */
const EXTENDED_BYTES: Record<number, number> = { 126: 2, 127: 8 };

/** Returns a Close frame (RFC 6455, 5.5.1). One for a server must have a mask, and one of zeros changes nothing. */
export function closeFrame(code: number, reason: string, to: 'client' | 'server'): Buffer {
  const payload = [code >> 8, code & 0xff, ...Buffer.from(reason)];
  const length = to === 'server' ? [MASKED | payload.length, 0, 0, 0, 0] : [payload.length];
  return Buffer.from([FINAL | CLOSE, ...length, ...payload]);
}

/** Passes one direction of a WebSocket on unchanged. It follows only the lengths of the frames, to put a Close or a Ping between two of them. */
export class FrameRelay extends Transform {
  /** The bytes of the current frame's header, while that is incomplete. */
  #header: number[] = [];
  #payloadLeft = 0;
  #hasSeenClose = false;
  #isQuiet = true;
  #closing: Buffer | 'sent' | undefined;

  /** Sends this frame after the current one, unless a Close has passed, and drops all that follows. */
  closeWith(frame: Buffer): void {
    this.#closing ??= frame;
    if (!this.writableEnded) this.#closeIfBetween();
  }

  /** Sends a client a Ping, if nothing has passed since the last call. */
  pingIfQuiet(): void {
    const isOpen = !this.#closing && !this.#hasSeenClose && this.writable;
    if (this.#isQuiet && this.#isBetween && isOpen) this.push(Buffer.from([FINAL | PING, 0]));
    this.#isQuiet = true;
  }

  override _transform(chunk: Buffer, _: string, done: TransformCallback): void {
    this.#isQuiet = false;
    let end = 0;
    while (end < chunk.length && !(this.#closing && this.#isBetween)) end += this.#advance(chunk, end);
    if (end > 0) this.push(chunk.subarray(0, end));
    this.#closeIfBetween();
    done();
  }

  get #isBetween(): boolean {
    return this.#payloadLeft === 0 && this.#header.length === 0;
  }

  #closeIfBetween(): void {
    const frame = this.#closing;
    if (frame === undefined || frame === 'sent' || !this.#isBetween) return;
    this.#closing = 'sent';
    if (!this.#hasSeenClose) this.push(frame);
  }

  /** @returns how many bytes were read */
  #advance(chunk: Buffer, at: number): number {
    const skipped = Math.min(this.#payloadLeft, chunk.length - at);
    this.#payloadLeft -= skipped;
    if (skipped > 0) return skipped;
    this.#header.push(chunk.readUInt8(at));
    const [first = 0, second = 0, ...extended] = this.#header;
    const length = second & ~MASKED;
    if (this.#header.length < 2 + (EXTENDED_BYTES[length] ?? 0)) return 1;
    const payload = extended.length > 0 ? extended.reduce((sum, byte) => sum * 256 + byte) : length;
    this.#payloadLeft = payload + (second & MASKED ? 4 : 0);
    this.#hasSeenClose ||= (first & 0xf) === CLOSE;
    this.#header = [];
    return 1;
  }
}

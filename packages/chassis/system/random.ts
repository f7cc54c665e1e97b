import { randomBytes, randomFillSync } from 'node:crypto';
import type { Random } from '../random.ts';

const DIGITS = Buffer.from('0123456789abcdef');
/** The positions in an id at which the counter's digits and each random byte's digits begin. */
const COUNT_AT = 15;
const TAIL_AT = [19, 21, 24, 26, 28, 30, 32, 34];
const POOL_BYTES = 8192;
const BYTES_PER_ID = 10;

/** The system's randomness. Ids are UUIDs of version 7, and each one sorts after all earlier ones of the process. */
export const systemRandom: Random = {
  next: () => Math.random(),
  id: uuidV7Source(() => Date.now()),
  bytes: (count) => randomBytes(count),
};

/**
 * Creates a source of UUIDs of version 7 (RFC 9562): 48 bits of time, a 12-bit counter with a random start in each
 * millisecond, and 62 random bits. If the clock steps back or the counter overflows, the time in the id runs ahead of
 * the clock, so that ids always increase.
 * @param now epoch milliseconds
 */
export function uuidV7Source(now: () => number): () => string {
  const pool = Buffer.alloc(POOL_BYTES);
  // Ids are written into a buffer. Concatenated strings would be ropes in V8, which are flattened when they are read.
  const text = Buffer.from('00000000-0000-7000-8000-000000000000');
  let at = pool.length;
  let time = 0;
  let count = 0;
  const step = (to: number): void => {
    time = to;
    const hex = time.toString(16).padStart(12, '0');
    text.write(`${hex.slice(0, 8)}-${hex.slice(8)}`, 'latin1');
  };
  const take = (): number => {
    if (at + BYTES_PER_ID > pool.length) {
      randomFillSync(pool);
      at = 0;
    }
    at += BYTES_PER_ID;
    return at - BYTES_PER_ID;
  };
  return () => {
    const from = take();
    const present = now();
    if (present > time) {
      step(present);
      count = pool.readUInt16BE(from) & 0x7ff;
    } else if (++count > 0xfff) {
      step(time + 1);
      count = 0;
    }
    text[COUNT_AT] = DIGITS[count >> 8] ?? 0;
    writeByte(text, COUNT_AT + 1, count & 0xff);
    writeTail(text, pool, from + 2);
    return text.toString('latin1');
  };
}

/** Formats a UUID's variant and 62 random bits from the 8 bytes at `from`. */
function writeTail(text: Buffer, bytes: Buffer, from: number): void {
  for (let index = 0; index < TAIL_AT.length; index += 1) {
    const byte = bytes[from + index] ?? 0;
    writeByte(text, TAIL_AT[index] ?? 0, index === 0 ? (byte & 0x3f) | 0x80 : byte);
  }
}

function writeByte(text: Buffer, at: number, byte: number): void {
  text[at] = DIGITS[byte >> 4] ?? 0;
  text[at + 1] = DIGITS[byte & 0xf] ?? 0;
}

import { pipeline } from 'node:stream/promises';
import copyStreams from 'pg-copy-streams';
import type { Session } from '../session.ts';

/** The two ends of a copy. `onRows` is called with the number of rows that have passed since its last call. */
export interface Route {
  source: Session;
  target: Session;
  onRows(rows: number): void;
}

const NEW_LINE = 0x0a;

/**
 * Streams the rows of a query into a table.
 * @param into the table, with its columns unless they are all.
 * @returns the number of rows
 */
export async function transfer({ source, target, onRows }: Route, query: string, into: string): Promise<number> {
  const reading = source.client.query(copyStreams.to(`copy (${query}) to stdout`));
  const writing = target.client.query(copyStreams.from(`copy ${into} from stdin`));
  async function* count(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
    for await (const chunk of chunks) {
      onRows(countLines(chunk));
      yield chunk;
    }
  }
  try {
    await pipeline(reading, count, writing);
  } catch (error) {
    // A connection whose COPY was abandoned would never answer the rollback.
    source.abort();
    target.abort();
    throw error;
  }
  return writing.rowCount;
}

function countLines(chunk: Buffer): number {
  let lines = 0;
  for (let at = chunk.indexOf(NEW_LINE); at >= 0; at = chunk.indexOf(NEW_LINE, at + 1)) lines += 1;
  return lines;
}

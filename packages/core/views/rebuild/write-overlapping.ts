import type { LogRecord } from '@tradewind/log/port.ts';
import type { GenerationWriter } from '../consumer/writer.ts';

interface Steps {
  /** Commits a batch through the writer. */
  write(records: LogRecord[]): Promise<void>;
  /** Awaited after each batch, while no write is running. */
  afterWrite(): Promise<void>;
}

/** Writes batches in their order, and reads and folds each while the one before it is committed. No write outlasts the call. */
export async function writeOverlapping(
  writer: GenerationWriter,
  batches: AsyncIterable<LogRecord[]>,
  steps: Steps,
): Promise<void> {
  let writing: Promise<void> | undefined;
  try {
    for await (const records of batches) {
      await writer.foldAhead(records, writing);
      await writing;
      if (writing) await steps.afterWrite();
      writing = steps.write(records);
      // The error is thrown where the write is awaited.
      writing.catch(() => undefined);
    }
  } finally {
    await writing;
  }
  if (writing) await steps.afterWrite();
}

import type { LogRecord } from './port.ts';

/**
 * Handles the records of one key in order, and up to `width` keys concurrently. On an error it starts nothing more, waits
 * for what is running, and rejects with the first error.
 */
export async function handleByKey(
  batch: LogRecord[],
  { key, width }: { key: (record: LogRecord) => string; width: number },
  handle: (record: LogRecord) => Promise<void>,
): Promise<void> {
  const lanes = new Map<string, LogRecord[]>();
  for (const record of batch) {
    const lane = lanes.get(key(record));
    if (lane) lane.push(record);
    else lanes.set(key(record), [record]);
  }
  const waiting = lanes.values();
  let failure: { error: unknown } | undefined;
  const worker = async () => {
    for (const lane of waiting)
      for (const record of lane) {
        if (failure) return;
        try {
          await handle(record);
        } catch (error) {
          failure ??= { error };
        }
      }
  };
  for (const working of Array.from({ length: Math.min(width, lanes.size) }, worker)) await working;
  if (failure) throw failure.error;
}

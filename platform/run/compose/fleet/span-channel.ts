import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';

// Service processes send their spans to the console over the IPC channel to their parent. That leaves OpenTelemetry's
// variables free to name a collector.

const SEND_AFTER_MS = 250;
/** The most spans that are buffered for a slow console. Further ones are dropped here, but still reach a collector. */
const MAX_WAITING = 4_096;

interface SpansMessage {
  spans: FinishedSpan[];
}

/**
 * Sends this process's spans to its parent in batches, one batch at a time.
 * @returns a function that takes each span.
 */
export function sendSpansToParent(): (span: FinishedSpan) => void {
  const waiting: FinishedSpan[] = [];
  let busy = false;
  const send = (): void => {
    busy = waiting.length > 0;
    if (!busy) return;
    const message: SpansMessage = { spans: waiting.splice(0) };
    process.send?.(message, undefined, undefined, sendLater);
  };
  const sendLater = (): void => void setTimeout(send, SEND_AFTER_MS).unref();
  return (span) => {
    if (waiting.length < MAX_WAITING) waiting.push(span);
    if (!busy) sendLater();
    busy = true;
  };
}

/** Extracts the spans from a child's IPC message. A service's own code may send other messages. */
export function readSpans(message: unknown): FinishedSpan[] {
  const { spans } = asRecord(message) as Partial<SpansMessage>;
  return Array.isArray(spans) ? spans : [];
}

import type { FinishedSpan } from '@tradewind/tracing/finished-span.ts';

// The processes of a fleet send their spans to the console over the channel to their parent. OpenTelemetry's variables
// are thus free to name a collector.

const SEND_AFTER_MS = 250;
/** The console does not get the spans beyond these while it is slow. A collector still does. */
const MAX_WAITING = 4_096;

interface SpansMessage {
  spans: FinishedSpan[];
}

/** @returns a function that takes each span of this process. It sends them in batches, one batch at a time. */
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

/** The spans in a message of a child. A service's own code may send other messages. */
export function readSpans(message: unknown): FinishedSpan[] {
  const { spans } = Object(message) as Partial<SpansMessage>;
  return Array.isArray(spans) ? spans : [];
}

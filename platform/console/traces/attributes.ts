import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';

/** The attribute by which the span of a message names its saga, or its aggregate where no saga is involved. */
export const CORRELATION_ID = 'messaging.message.conversation_id';

/** Returns the user's file and line at which a span's error was thrown, if they are known. */
export function placeOf({ attributes }: FinishedSpan): string | undefined {
  const { 'code.file.path': file, 'code.line.number': line } = attributes;
  return file === undefined ? undefined : `${file}:${line}`;
}

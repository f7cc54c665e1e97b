let last = { time: Number.NaN, text: '' };

/** Formats epoch milliseconds as the `time` of a message. That is slow, and the messages of one commit mostly share their millisecond. */
export function toTimeText(time: number): string {
  if (time !== last.time) last = { time, text: new Date(time).toISOString() };
  return last.text;
}

import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';

/** One row of the waterfall: a span, its depth in the trace, and its bar's position in percent of the total time. */
export interface WaterfallRow {
  span: FinishedSpan;
  depth: number;
  left: number;
  width: number;
}

export interface Waterfall {
  rows: WaterfallRow[];
  /** The trace's services, in order of first appearance. */
  services: string[];
  /** The time from the first span's start to the last span's end, in milliseconds. */
  duration: number;
}

/** Lays spans out: each after its parent, siblings by time. A span whose parent is missing is not indented. */
export function layOut(spans: readonly FinishedSpan[]): Waterfall {
  const byTime = spans.toSorted((a, b) => a.startedAt - b.startedAt);
  const ids = new Set(spans.map(({ spanId }) => spanId));
  const children = Map.groupBy(byTime, ({ parentId = '' }) => (ids.has(parentId) ? parentId : ''));
  const start = byTime[0]?.startedAt ?? 0;
  const duration = Math.max(0, ...spans.map((span) => span.startedAt + span.duration - start));
  const share = (ms: number): number => (duration === 0 ? 0 : (100 * ms) / duration);
  const rows: WaterfallRow[] = [];
  const pending = (children.get('') ?? []).map((span) => ({ span, depth: 0 })).reverse();
  for (let next = pending.pop(); next; next = pending.pop()) {
    const { span, depth } = next;
    rows.push({ span, depth, left: share(span.startedAt - start), width: share(span.duration) });
    const below = children.get(span.spanId) ?? [];
    pending.push(...below.map((child) => ({ span: child, depth: depth + 1 })).reverse());
  }
  return { rows, services: [...new Set(byTime.map(({ service }) => service))], duration };
}

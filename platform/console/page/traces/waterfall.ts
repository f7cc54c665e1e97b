import type { FinishedSpan } from '@tradewind/tracing/finished-span.ts';

/** A span as one line: how deep it is in its trace, and where its bar is, in hundredths of the whole time. */
export interface WaterfallRow {
  span: FinishedSpan;
  depth: number;
  left: number;
  width: number;
}

export interface Waterfall {
  rows: WaterfallRow[];
  /** In the order in which they took part. */
  services: string[];
  /** From the first start to the last end, in ms. */
  duration: number;
}

/** Lays spans out: each after its parent, siblings by time. One whose parent is not there begins at the margin. */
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

import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';

/** One row of the waterfall: a span, its depth in the trace, and its bar's position in percent of the total time. */
export interface WaterfallRow {
  span: FinishedSpan;
  depth: number;
  left: number;
  width: number;
  /** How often the span has failed in the same way. The repeats have no rows. */
  times: number;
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
  const below = (parentId: string, depth: number) =>
    foldRepeats(children.get(parentId) ?? [], children)
      .map((each) => ({ ...each, depth }))
      .reverse();
  const pending = below('', 0);
  for (let next = pending.pop(); next; next = pending.pop()) {
    const { span, depth, times } = next;
    rows.push({ span, depth, times, left: share(span.startedAt - start), width: share(span.duration) });
    pending.push(...below(span.spanId, depth + 1));
  }
  return { rows, services: [...new Set(byTime.map(({ service }) => service))], duration };
}

/** Keeps the first of the siblings that have failed in the same way, as the attempts of one command do, and counts them. */
function foldRepeats(siblings: FinishedSpan[], children: Map<string, FinishedSpan[]>) {
  const describe = ({ service, name, error }: FinishedSpan) => JSON.stringify([service, name, error]);
  const kindOf = (span: FinishedSpan) => {
    const own = children.get(span.spanId) ?? [];
    // A span that has led to further work stays, since that work would be hidden with it.
    const isLeaf = own.every((child) => !children.has(child.spanId));
    return span.error !== undefined && isLeaf ? [span, ...own].map(describe).join() : span.spanId;
  };
  return [...Map.groupBy(siblings, kindOf).values()].flatMap((same) =>
    same.slice(0, 1).map((span) => ({ span, times: same.length })),
  );
}

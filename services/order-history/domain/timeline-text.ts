import type { Order } from './order.ts';
import type { AuditEvent } from './timeline.ts';

/**
 * Renders an audit trail as text: a line for each event, with the time of day, the time since the first event, actor,
 * stream and summary.
 */
export function renderTimeline(order: Order, events: AuditEvent[]): string {
  const start = Date.parse(events[0]?.time ?? order.placedAt);
  const rows = events.map((event) => [
    event.time.slice(11, 23),
    elapsed(Date.parse(event.time) - start),
    event.actor,
    `${event.stream}@${event.version}`,
    event.summary,
  ]);
  const widths = [0, 1, 2, 3].map((column) => Math.max(0, ...rows.map((row) => row[column]?.length ?? 0)));
  const lines = rows.map((row) => row.map((cell, column) => alignCell(cell, column, widths[column] ?? 0)).join('  '));
  return `${heading(order)}\n\n${lines.join('\n')}\n`;
}

function heading(order: Order): string {
  const saga = order.saga ? `, saga ${order.saga}` : '';
  return (
    `Order ${order.orderId} of customer ${order.customerId}: ${order.status}${saga}\n` +
    `Placed ${order.placedAt} (times are UTC)`
  );
}

function elapsed(ms: number): string {
  return `${ms < 0 ? '-' : '+'}${(Math.abs(ms) / 1000).toFixed(3)}s`;
}

/** Pads a table cell. Elapsed times are aligned to the right, all else to the left; the last column is not padded. */
function alignCell(cell: string, column: number, width: number): string {
  return column === 1 ? cell.padStart(width) : cell.padEnd(width);
}

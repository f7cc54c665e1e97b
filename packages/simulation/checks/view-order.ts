import { isView, type View } from '@tradewind/core/views/declared-view.ts';
import { foldIntents, intentOf, type Intent } from '@tradewind/core/views/fold/changes.ts';
import { describeKey } from '@tradewind/core/views/fold/scope.ts';
import { isSameRow } from '@tradewind/core/views/rebuild/compare.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { FAILED, type Row } from '@tradewind/upkeep/ledger/general/views/interleavings.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { shorten } from '../story/format.ts';
import type { Breach } from './breach.ts';

/**
 * Checks that no view depends on the order of events with different topics or keys, which the log does not guarantee.
 * Such a view is right in most runs, so this does not wait for the race. It folds each row several times, with the
 * events of each partition key once first and once last.
 */
export function* checkViewOrder({ system, durable }: Simulation): Iterable<Breach> {
  const views = system.services.flatMap(({ name, parts }) => parts.filter(isView).map((view) => ({ name, view })));
  for (const { name, view } of views) {
    const sources = new Set(view.fold.events.map((event) => event.service));
    const events = [...sources].flatMap((source) => durable.of(source).store.events.map(({ event }) => event));
    for (const [key, ofRow] of Map.groupBy(events, (event) => keyOf(view, event))) {
      if (key === undefined) continue;
      const [subject, detail] = [`${name}.${view.name} ${describeKey(key)}`, findDependence(view, ofRow)];
      if (detail) yield { invariant: 'views-ignore-the-order-of-keys', subject, detail };
    }
  }
}

/** Returns the row key of an event, if it can be read. Otherwise the event is parked, which is a breach of its own. */
function keyOf({ fold }: View, event: Envelope): string | undefined {
  try {
    return fold.withoutKeys.stepOf(event)?.key;
  } catch {
    return undefined;
  }
}

function findDependence(view: View, events: Envelope[]): string | undefined {
  const lanes = [...Map.groupBy(events, ({ source, partitionkey }) => `${source} ${partitionkey}`).values()];
  if (lanes.length < 2) return undefined;
  const fold = (order: Envelope[]) => foldRow(view, order);
  const orders = lanes.flatMap((lane) => {
    const others = lanes.filter((each) => each !== lane).flat();
    return [
      [...lane, ...others],
      [...others, ...lane],
    ];
  });
  const [usual = []] = orders;
  const row = fold(usual);
  const other = orders.find((order) => differ(fold(order), row));
  const describe = (order: Envelope[]) => `${nameEvents(view, order)} give ${describeRow(fold(order))}`;
  return other && `${describe(usual)}, but ${describe(other)}`;
}

/** Folds the events of one row as its view does. They all count as simultaneous, so one that finds no row waits for it. */
function foldRow({ fold }: View, order: Envelope[]): Row {
  const records = order.map((envelope) => ({ topic: envelope.source, envelope }));
  const intents = records.flatMap((record) => intentOf(fold.withoutKeys, record) ?? []).map(atOneTime);
  const folded = foldIntents(intents, { rows: new Map(), streams: new Map() });
  return 'error' in folded ? FAILED : (folded.rows[0]?.after ?? null);
}

/** The handler still gets the event's own time, which is part of its step. */
function atOneTime(intent: Intent): Intent {
  const envelope = { ...intent.event.envelope, time: new Date(0).toISOString() };
  return { ...intent, event: { ...intent.event, envelope } };
}

function differ(a: Row, b: Row): boolean {
  return a === null || b === null || a === FAILED || b === FAILED ? a !== b : !isSameRow(a, b);
}

function nameEvents({ fold }: View, order: Envelope[]): string {
  const nameOf = ({ type }: Envelope) =>
    fold.events.find(({ definition }) => type.startsWith(`${definition.type}.v`))?.type;
  return shorten(order.map(nameOf).join(', '), 100);
}

function describeRow(row: Row): string {
  return row === null ? 'no row' : row === FAILED ? 'an error' : shorten(row, 160);
}

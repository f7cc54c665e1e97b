import { isDeepStrictEqual } from 'node:util';
import type { View } from '../design/design.ts';
import { isIn, partNamed, partsOf } from '../design/lookups.ts';
import type { Reading } from '../play/inspect.ts';
import { changesOf, toEntry, totalOf, toWrongTotal } from './aggregates.ts';
import { describeFact, type Fact } from './facts.ts';
import { directOriginOf, originOf, traitsOf, type Finding, type Observed } from './observed.ts';

interface Row {
  id: string;
  customerId: string;
  count: number;
  total: number;
  trails: Record<string, string[]>;
}

const EQUALS_EVENTS = 'what-is-served-equals-its-events';

/** Each view has the rows that its events give in some order that keeps each cause before its effect, and its indexes agree. */
export function* judgeViews(observed: Observed): Iterable<Finding> {
  const { design, edition, readings } = observed;
  for (const view of partsOf(design, 'view').filter((part) => isIn(design, edition, part))) {
    const facts = view.sources.flatMap(({ part }) => changesOf(observed, partNamed(design, part)));
    const own = readings.filter(({ part, about }) => part === view.name && about !== 'probe');
    for (const [tenant, lists] of Map.groupBy(own, ({ request }) => request.tenant))
      yield* judgeLists(observed, view, { facts: facts.filter((fact) => fact.tenant === tenant), lists });
    yield* judgeReads(observed, view, facts);
  }
}

function* judgeLists(
  observed: Observed,
  view: View,
  { facts, lists }: { facts: Fact[]; lists: Reading[] },
): Iterable<Finding> {
  const refused = lists.find(({ reply }) => reply.status !== 200);
  if (refused)
    return yield { oracle: EQUALS_EVENTS, part: view.name, detail: `${refused.request.path}: ${refused.reply.text}` };
  const pages = new Map(
    lists.map(({ about, reply }) => [about, JSON.parse(reply.text) as { items: Row[]; nextCursor?: unknown }]),
  );
  const { items: rows, nextCursor } = pages.get('all')!;
  if (nextCursor) return;
  const byKey = Map.groupBy(facts, ({ data }) => data[view.key]);
  for (const key of new Set([...byKey.keys(), ...rows.map(({ id }) => id)]))
    yield* judgeRow(
      observed,
      view,
      byKey.get(key) ?? [],
      rows.find(({ id }) => id === key),
    );
  for (const index of view.indexes ?? [])
    if (!agrees(index, pages.get(index)!.items, rows))
      yield {
        oracle: 'indexes-agree-with-rows',
        part: view.name,
        detail: `its ${index} gives ${JSON.stringify(pages.get(index))}`,
      };
}

function* judgeRow(observed: Observed, view: View, all: Fact[], row: Row | undefined): Iterable<Finding> {
  const facts = view.deletes ? all.slice(all.findLastIndex(({ verb }) => verb === 'Undid') + 1) : all;
  const trails = row?.trails ?? {};
  const lanes = Map.groupBy(facts, (fact) => laneOf(observed, fact));
  // An event that needs a row may have come before the row, so a trail may lack the beginning of its stream.
  const folded = [...lanes].flatMap(([lane, own]) => own.slice(own.length - (trails[lane]?.length ?? 0)));
  const expected = Object.fromEntries(
    Map.groupBy(folded, (fact) => laneOf(observed, fact))
      .entries()
      .map(([lane, own]) => [lane, own.map(toEntry)]),
  );
  const { name: part } = view;
  const lost = facts.find((fact) => !folded.includes(fact) && isOwed(observed, view, fact, facts));
  if (!isDeepStrictEqual(trails, expected) || (row && row.count !== folded.length))
    yield { oracle: EQUALS_EVENTS, part, detail: `${JSON.stringify(row)} has the events ${JSON.stringify(expected)}` };
  else if (lost) {
    const traits = traitsOf({ 'needs-a-row': needsRow(view, lost) });
    yield { oracle: 'a-view-loses-no-event', part, detail: `its row lacks ${describeFact(lost)}`, traits };
  } else if (row && row.total !== totalOf(observed, view, folded))
    yield toWrongTotal(observed, view, `the row ${row.id} has ${row.total} for ${totalOf(observed, view, folded)}`);
}

function laneOf({ design }: Observed, { part, data }: Fact): string {
  const source = partNamed(design, part);
  return `${part} ${source.kind === 'aggregate' ? data[source.id] : `${data.mark} ${data.path} ${data.slot}`}`;
}

function needsRow({ sources }: View, { part }: Fact): boolean {
  return sources.some((source) => source.part === part && source.needsRow);
}

/** An event must be in its row if it makes one, or if it has come after one that does. */
function isOwed(observed: Observed, view: View, fact: Fact, ofRow: Fact[]): boolean {
  return !needsRow(view, fact) || ofRow.some((other) => !needsRow(view, other) && precedes(observed, other, fact));
}

/** Whether one event has led to another, or a client knew of it before it sent the other's cause. */
function precedes(observed: Observed, cause: Fact, effect: Fact): boolean {
  const { mark, path, slot = effect.data.slot } = cause.data;
  if (mark === effect.data.mark && slot === effect.data.slot && effect.data.path.startsWith(`${path}>`)) return true;
  return (
    (directOriginOf(observed, cause)?.answered.number ?? Infinity) < (originOf(observed, effect.data)?.sent.number ?? 0)
  );
}

function agrees(index: NonNullable<View['indexes']>[number], items: Row[], rows: Row[]): boolean {
  const of = (customer: string) => rows.filter(({ customerId }) => customerId === customer);
  const ids = (list: Row[]) => list.map(({ id }) => id).sort();
  const totals = (list: Row[]) => list.map(({ total }) => total);
  if (index === 'by') return isDeepStrictEqual(items, of('ada'));
  if (index === 'search') return isDeepStrictEqual(ids(items), ids(of('eve')));
  if (index === 'sort')
    return isDeepStrictEqual([ids(items), totals(items)], [ids(rows), totals(rows).sort((a, b) => b - a)]);
  const groups = [...new Set(rows.map(({ customerId }) => customerId))].sort().map((customerId) => ({
    customerId,
    count: of(customerId).length,
    sum: { total: totals(of(customerId)).reduce((sum, total) => sum + total, 0) },
  }));
  return isDeepStrictEqual(items, groups);
}

/** A read with the token of a write shows that write. */
function* judgeReads({ exchanges }: Observed, view: View, facts: Fact[]): Iterable<Finding> {
  for (const { action, after, data, reply, request } of exchanges) {
    const written = facts.find(
      (fact) => fact.data.mark === after?.data.mark && fact.data.path === `route>${fact.part}`,
    );
    if (action.part !== view.name || !written || action.intrudes || view.deletes || needsRow(view, written)) continue;
    if (written.data[view.key] === data[view.key] && !reply.text.includes(toEntry(written)) && view.change !== 'added')
      yield { oracle: 'a-read-shows-earlier-writes', part: view.name, detail: `${request.path} gives ${reply.text}` };
  }
}

import { isAggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { foldOf } from '@tradewind/core/state/fold.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { isView, type View } from '@tradewind/core/views/declared-view.ts';
import { describeKey } from '@tradewind/core/views/fold/scope.ts';
import type { Step } from '@tradewind/core/views/fold/step.ts';
import { Decoder, parseWireType } from '@tradewind/messages/codec.ts';
import { nameOf } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Version } from '../plan/plan.ts';
import { firstLineOf } from '../story/format.ts';
import { changesBetween, type Change } from './changes.ts';
import { describeChange } from './describe-change.ts';
import { withExpiredRows } from './expired-keys.ts';
import type { Findings, Kind } from './findings.ts';
import type { RealData } from './real-data.ts';
import { Sample } from './sample.ts';

/** The most states and rows of one version, which are all in memory. */
const MAX_VALUES = 2_000_000;

/** Code that cannot take the values of an erased person throws for each person here. */
const BOTH_THROW = 'both versions throw, so they are not compared';

/** An aggregate or a view of one version, with all that it has folded. */
interface Folding {
  noun: 'aggregate' | 'view';
  subject: string;
  /** A view with another version is built anew, so it is meant to differ. */
  version?: number;
  values: Map<string, unknown>;
  /** The errors, by the stream of the event that has caused them. */
  errors: Map<string, string>;
  /** The number of events that were folded, and of those that the sample has left out. */
  events: Record<Fate, number>;
  /** @returns undefined for an event that does not concern this part */
  take(service: string, event: Envelope): Fate | undefined;
}

type Fate = 'folded' | 'leftOut';

/** The events of an aggregate or a view that a sample has left out, with the old version. */
export interface LeftOut {
  subject: string;
  events: number;
  of: number;
}

interface Options {
  versions: Record<Version, System>;
  data: RealData;
  findings: Findings;
  sample?: Sample;
  onProgress(events: number): void;
}

/**
 * Folds all stored events into aggregates and views with both versions, and notes what differs.
 * @throws CodedError `declaration-invalid` if that takes too much memory
 */
export async function compareFolds({ versions, data, findings, sample = new Sample(undefined), onProgress }: Options) {
  const olds = foldingsOf(versions.old, versions.new, sample);
  const news = foldingsOf(versions.new, versions.new, sample);
  const named = [...olds, ...news];
  const all = named.map(([, each]) => each);
  let events = 0;
  for (const [service, store] of data) {
    const checkUpcast = createUpcastCheck(versions, service, findings);
    for await (const { event, skippedBy } of withExpiredRows(versions.old, data, store)) {
      checkUpcast(event);
      named.forEach(([name, each]) => skippedBy.includes(name) || fold(each, service, event));
      if ((events += 1) % 1_000 > 0) continue;
      onProgress(events);
      if (sizeOf(all) > 2 * MAX_VALUES)
        refuseDeclaration(
          `a rehearsal takes up to ${MAX_VALUES.toLocaleString('en')} aggregates and rows: take a part of them with --sample`,
        );
    }
  }
  onProgress(events);
  for (const [name, next] of news) noteErrors(olds.get(name), next, findings);
  for (const [name, old] of olds) {
    const next = news.get(name);
    if (next) compare(old, next, findings);
    else noteMissing(old, findings);
  }
  const count = (noun: Folding['noun']) => sizeOf([...olds.values()].filter((each) => each.noun === noun));
  return { events, aggregates: count('aggregate'), rows: count('view'), leftOut: listLeftOut(olds) };
}

function listLeftOut(foldings: Map<string, Folding>): LeftOut[] {
  return [...foldings.values()].flatMap(({ subject, events: { folded, leftOut } }) =>
    leftOut > 0 ? [{ subject, events: leftOut, of: folded + leftOut }] : [],
  );
}

const sizeOf = (foldings: Folding[]): number => foldings.reduce((sum, { values }) => sum + values.size, 0);

function fold(folding: Folding, service: string, event: Envelope): void {
  try {
    const fate = folding.take(service, event);
    if (fate) folding.events[fate] += 1;
  } catch (error) {
    if (!folding.errors.has(event.subject)) folding.errors.set(event.subject, `${event.type}: ${firstLineOf(error)}`);
  }
}

/** What an event does to one state or row. */
interface Update {
  id: string;
  applyTo(values: Folding['values']): void;
}

/**
 * Returns a system's aggregates and views, by the names under which they are stored.
 * @param next the new version of the system.
 */
function foldingsOf({ services }: System, next: System, sample: Sample): Map<string, Folding> {
  const foldings = new Map<string, Folding>();
  const add = (
    stored: string,
    own: Omit<Folding, 'values' | 'errors' | 'events' | 'take'>,
    updateOf: (service: string, event: Envelope) => Update | undefined,
  ) => {
    const [name, values] = [`${own.noun} ${stored}`, new Map<string, unknown>()];
    foldings.set(name, {
      ...own,
      values,
      errors: new Map(),
      events: { folded: 0, leftOut: 0 },
      take(service, event) {
        const update = updateOf(service, event);
        if (!update) return undefined;
        if (!sample.has(name, update.id)) return 'leftOut';
        update.applyTo(values);
        return 'folded';
      },
    });
  };
  for (const { name: owner, contract, parts } of services) {
    const decoder = new Decoder(Object.values(contract.events));
    for (const aggregate of parts.filter(isAggregate)) {
      const [{ initial, evolve }, prefix] = [foldOf(aggregate.rules), `${storedNameOf(aggregate.rules)}-`];
      add(
        `${owner}.${prefix}`,
        { noun: 'aggregate', subject: `the aggregate ${owner}.${aggregate.name}` },
        (service, event) => {
          const { subject: id } = event;
          const applyTo: Update['applyTo'] = (states) =>
            states.set(id, evolve(states.has(id) ? states.get(id) : initial, decoder.decode(event)));
          return service === owner && id.startsWith(prefix) ? { id, applyTo } : undefined;
        },
      );
    }
    for (const view of parts.filter(isView)) {
      const { name, storedAs, version } = view;
      const updateOf = hasEntries(view, findView(next, owner, storedAs)) ? updateOfEntry : updateOfRow;
      add(`${owner}.${storedAs}`, { noun: 'view', subject: `the view ${owner}.${name}`, version }, (service, event) => {
        const { withoutKeys } = view.fold;
        const step = withoutKeys.topics.includes(topicOf(service)) ? withoutKeys.stepOf(event) : undefined;
        return step && updateOf(step, service, event);
      });
    }
  }
  return foldings;
}

function findView({ services }: System, service: string, storedAs: string): View | undefined {
  const views = services.find(({ name }) => name === service)?.parts.filter(isView);
  return views?.find((view) => view.storedAs === storedAs);
}

/** Whether a view appends, or has a row for each event that the new version will read as an entry. */
function hasEntries({ fold, version, keyField, by }: View, next: View | undefined): boolean {
  if (fold.appendsTo !== undefined) return true;
  const field = next?.version === version ? next.fold.appendsTo : undefined;
  return field !== undefined && field !== keyField && by.includes(field);
}

function updateOfRow(step: Step): Update {
  const applyTo: Update['applyTo'] = (rows) => {
    const row = step.apply(rows.get(step.key) as string | undefined);
    if (row === undefined) rows.delete(step.key);
    else rows.set(step.key, row);
  };
  return { id: step.key, applyTo };
}

/** A key has many entries, so each entry is compared under the name of its event. */
function updateOfEntry(step: Step, service: string, event: Envelope): Update {
  const id = `${service}/${event.subject}/${event.streamversion ?? event.id}`;
  const applyTo: Update['applyTo'] = (entries) => {
    const entry = step.apply(undefined);
    if (entry !== undefined) entries.set(id, entry);
  };
  return { id, applyTo };
}

function noteMissing({ noun, subject, values }: Folding, findings: Findings): void {
  const level = noun === 'view' ? 'note' : 'difference';
  for (const [id, before] of values)
    findings.addUnlessAccepted({ level, subject, what: 'the new version does not have it' }, { id, before });
}

function noteErrors(old: Folding | undefined, { subject, errors }: Folding, findings: Findings): void {
  for (const [stream, error] of errors) {
    const what = old?.errors.has(stream) ? BOTH_THROW : 'the new version throws';
    const occurrence = { id: stream, before: old?.errors.get(stream), after: error };
    findings.addUnlessAccepted({ level: 'difference', subject, what }, occurrence, error);
  }
}

function compare(old: Folding, next: Folding, findings: Findings): void {
  for (const key of new Set([...old.values.keys(), ...next.values.keys()]))
    if (!old.errors.has(key) && !next.errors.has(key) && old.values.get(key) !== next.values.get(key))
      compareOne(old, next, key, findings);
}

/** Notes how one state or row differs. Each kind of difference counts once, at its first place that is not accepted. */
function compareOne(old: Folding, next: Folding, key: string, findings: Findings): void {
  const { subject } = next;
  const isView = next.noun === 'view';
  const id = isView ? describeKey(key) : key;
  const parse = (value: unknown): unknown => (isView && typeof value === 'string' ? JSON.parse(value) : value);
  const whole = { before: parse(old.values.get(key)), after: parse(next.values.get(key)) };
  // The stored rows of a view stay as they are, unless it has a new version.
  const level = next.version === old.version ? 'difference' : 'note';
  if (isView && (whole.before === undefined || whole.after === undefined)) {
    const what = `only the ${whole.after === undefined ? 'old' : 'new'} version has a row for this key`;
    return findings.addUnlessAccepted({ level, subject, what }, { id, ...whole, whole });
  }
  const kindOf = ({ type, path }: Change): Kind =>
    type === 'changed'
      ? { level, subject, what: `${path || 'the state'} has another value` }
      : { level: isView ? level : 'note', subject, what: `the field ${path} is ${type}` };
  const unmeant = changesBetween(whole.before, whole.after).filter(
    (change) => !findings.isAccepted(kindOf(change), { id, before: change.before, after: change.after, whole }),
  );
  for (const [first] of Map.groupBy(unmeant, (change) => kindOf(change).what).values())
    if (first) findings.add(kindOf(first), id, detailOf(first));
}

function detailOf({ type, path, place, before, after }: Change): string {
  const shown = type === 'changed' ? describeChange(before, after, place) : '';
  return [place !== path && place, shown].filter(Boolean).join(': ');
}

/** Creates the check that an event which only the new version upcasts fits its newest schema afterwards. */
function createUpcastCheck(
  versions: Options['versions'],
  service: string,
  findings: Findings,
): (event: Envelope) => void {
  const eventsOf = ({ services }: System) =>
    Object.values(services.find(({ name }) => name === service)?.contract.events ?? {});
  const [old, next] = [new Decoder(eventsOf(versions.old)), new Decoder(eventsOf(versions.new))];
  return (event) => {
    const known = next.find(event);
    const newest = known?.definition.version ?? 0;
    if (
      !known ||
      newest <= (old.find(event)?.definition.version ?? newest) ||
      parseWireType(event.type).version >= newest
    )
      return;
    try {
      next.check(event);
    } catch (error) {
      const kind = { level: 'difference', subject: `the event ${nameOf(known)}`, what: 'its upcaster fails' } as const;
      findings.addUnlessAccepted(kind, { id: event.subject, after: firstLineOf(error) }, firstLineOf(error));
    }
  };
}

import { isAggregate } from '@tradewind/declaration/parts/aggregate.ts';
import { foldOf } from '@tradewind/declaration/runtime/commands/aggregate-executor.ts';
import { storedNameOf } from '@tradewind/declaration/stored-names.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { Decoder, parseWireType } from '@tradewind/messages/codec.ts';
import { nameOf } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { isView } from '@tradewind/views/declared-view.ts';
import { describeKey } from '@tradewind/views/fold/scope.ts';
import type { Version } from '../plan/plan.ts';
import { firstLineOf, formatValue } from '../story/format.ts';
import { changesBetween } from './changes.ts';
import type { Finding, Findings } from './findings.ts';
import type { RealData } from './real-data.ts';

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
  take(service: string, event: Envelope): void;
}

interface Options {
  versions: Record<Version, System>;
  data: RealData;
  findings: Findings;
  onProgress(events: number): void;
}

/**
 * Folds all stored events into aggregates and views with both versions, and notes what differs.
 * @throws CodedError `declaration-invalid` if that takes too much memory
 */
export async function compareFolds({ versions, data, findings, onProgress }: Options) {
  const [olds, news] = [foldingsOf(versions.old), foldingsOf(versions.new)];
  const all = [...olds.values(), ...news.values()];
  let events = 0;
  for (const [service, store] of data) {
    const checkUpcast = createUpcastCheck(versions, service, findings);
    for await (const event of store.events()) {
      checkUpcast(event);
      for (const each of all) fold(each, service, event);
      if ((events += 1) % 1_000 > 0) continue;
      onProgress(events);
      if (sizeOf(all) > 2 * MAX_VALUES)
        refuseDeclaration(
          `a rehearsal takes up to ${MAX_VALUES.toLocaleString('en')} aggregates and rows: use a smaller copy`,
        );
    }
  }
  for (const [name, next] of news) noteErrors(olds.get(name), next, findings);
  for (const [name, old] of olds) {
    const next = news.get(name);
    if (next) compare(old, next, findings);
    else noteMissing(old, findings);
  }
  const count = (noun: Folding['noun']) => sizeOf([...olds.values()].filter((each) => each.noun === noun));
  return { events, aggregates: count('aggregate'), rows: count('view') };
}

const sizeOf = (foldings: Folding[]): number => foldings.reduce((sum, { values }) => sum + values.size, 0);

function fold(folding: Folding, service: string, event: Envelope): void {
  try {
    folding.take(service, event);
  } catch (error) {
    if (!folding.errors.has(event.subject)) folding.errors.set(event.subject, `${event.type}: ${firstLineOf(error)}`);
  }
}

/** Returns a system's aggregates and views, by the names under which they are stored. */
function foldingsOf({ services }: System): Map<string, Folding> {
  const foldings = new Map<string, Folding>();
  const add = (
    stored: string,
    own: Omit<Folding, 'values' | 'errors' | 'take'>,
    take: (values: Folding['values'], service: string, event: Envelope) => void,
  ) => {
    const values = new Map<string, unknown>();
    foldings.set(`${own.noun} ${stored}`, {
      ...own,
      values,
      errors: new Map(),
      take: (...all) => take(values, ...all),
    });
  };
  for (const { name: owner, contract, parts } of services) {
    const decoder = new Decoder(Object.values(contract.events));
    for (const aggregate of parts.filter(isAggregate)) {
      const [{ initial, evolve }, prefix] = [foldOf(aggregate.rules), `${storedNameOf(aggregate.rules)}-`];
      add(
        `${owner}.${prefix}`,
        { noun: 'aggregate', subject: `the aggregate ${owner}.${aggregate.name}` },
        (states, service, event) => {
          const { subject: stream } = event;
          if (service === owner && stream.startsWith(prefix))
            states.set(stream, evolve(states.has(stream) ? states.get(stream) : initial, decoder.decode(event)));
        },
      );
    }
    for (const {
      name,
      storedAs,
      version,
      fold: { blind },
    } of parts.filter(isView))
      add(
        `${owner}.${storedAs}`,
        { noun: 'view', subject: `the view ${owner}.${name}`, version },
        (rows, service, event) => {
          const step = blind.topics.includes(topicOf(service)) ? blind.stepOf(event) : undefined;
          const row = step?.apply(rows.get(step.key) as string | undefined);
          if (step && row === undefined) rows.delete(step.key);
          else if (step) rows.set(step.key, row);
        },
      );
  }
  return foldings;
}

function noteMissing({ noun, subject, values }: Folding, findings: Findings): void {
  const level = noun === 'view' ? 'note' : 'difference';
  for (const id of values.keys()) findings.add({ level, subject, what: 'the new version does not have it' }, id);
}

function noteErrors(old: Folding | undefined, { subject, errors }: Folding, findings: Findings): void {
  for (const [stream, error] of errors) {
    const what = old?.errors.has(stream) ? BOTH_THROW : 'the new version throws';
    findings.add({ level: 'difference', subject, what }, stream, error);
  }
}

function compare(old: Folding, next: Folding, findings: Findings): void {
  const { subject, noun } = next;
  for (const id of new Set([...old.values.keys(), ...next.values.keys()]))
    if (!old.errors.has(id) && !next.errors.has(id))
      for (const { detail, ...kind } of describeChanges(old, next, id))
        findings.add({ ...kind, subject }, noun === 'view' ? describeKey(id) : id, detail);
}

type Described = Pick<Finding, 'level' | 'what'> & { detail?: string };

/** Describes how one state or row differs, each kind of difference once. */
function describeChanges(old: Folding, next: Folding, id: string): Described[] {
  const [before, after] = [old.values.get(id), next.values.get(id)];
  if (before === after) return [];
  // The stored rows of a view stay as they are, unless it has a new version.
  const level = next.version === old.version ? 'difference' : 'note';
  if (next.noun === 'view' && (before === undefined || after === undefined))
    return [{ level, what: `only the ${after === undefined ? 'old' : 'new'} version has a row for this key` }];
  const parse = (value: unknown): unknown => (next.noun === 'view' ? JSON.parse(String(value)) : value);
  const changes = changesBetween(parse(before), parse(after)).map((change): Described => {
    const place = change.path || 'the state';
    if (change.type === 'changed')
      return {
        level,
        what: `${place} has another value`,
        detail: `${formatValue(change.before, 60)} → ${formatValue(change.after, 60)}`,
      };
    return { level: next.noun === 'view' ? level : 'note', what: `the field ${place} is ${change.type}` };
  });
  return [...new Map(changes.toReversed().map((each) => [each.what, each])).values()].reverse();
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
      findings.add(kind, event.subject, firstLineOf(error));
    }
  };
}

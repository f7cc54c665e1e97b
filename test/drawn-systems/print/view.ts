import type { Part, View } from '../design/design.ts';
import { isPrivate, partNamed } from '../design/lookups.ts';
import { SECRET } from '../design/visits.ts';
import { code, toSource, type Options, type Value } from './code.ts';
import type { Printed, Printer } from './printer.ts';
import { OWN_THING, printInspection, printRoute } from './routes.ts';

export function printView(printer: Printer, part: View): Printed {
  const { name, formerly } = printer.naming(part);
  const weight = printer.weight(part);
  const change = printer.changeOf(part);
  const contracts = new Set(part.sources.map((source) => printer.contractOf(source.part)));
  const options = printer.options('view', {
    from: [...contracts].map(code),
    formerly,
    row: code(`z.object(${toSource(rowOf(printer, part))})`),
    key: part.keyIsFunction ? code(`(data) => data.${part.key}`) : part.key,
    ...indexesOf(printer, part),
    version: change === 'reweighed-with-version' ? 4 : undefined,
    revision: change === 'linted-with-revision' ? 3 : undefined,
    expiresWith: printer.design.retention && expiryOf(printer, part),
    on: Object.fromEntries(part.sources.flatMap((source) => handlersOf(printer, part, source, weight.expression))),
  });
  return {
    source: `${weight.declaration}\nconst ${part.name} = view('${name}', ${toSource(options)});`,
    listed: [part.name, ...routesOf(printer, part), ...printFeed(printer, part)],
  };
}

/** Beside a view with a filter, prints one that appends the same events. The ledger, rebuilds, expiry and erasure judge it. */
function printFeed(printer: Printer, part: View): string[] {
  if (!part.indexes?.includes('by')) return [];
  const note = hasNote(printer, part) && code('note');
  const row = { [part.key]: code('z.string()'), customerId: code('z.string()'), mark: code('z.string()'), note };
  const options = printer.options('view', {
    from: [...new Set(part.sources.map((source) => printer.contractOf(source.part)))].map(code),
    row: code(`z.object(${toSource(row)})`),
    key: part.key,
    appends: true,
    sql: false,
    expiresWith: printer.design.retention && expiryOf(printer, part),
    on: Object.fromEntries(
      part.sources.map((source) => [printer.nameOf('Did', source.part), code('(_, data) => data')]),
    ),
  });
  return [`view('${part.name}feed', ${toSource(options)})`];
}

/** A row of a thing may have the events of two customers, so it keeps no personal value. */
function hasNote({ design }: Printer, { key }: View): true | undefined {
  return key === 'thingId' ? undefined : design.personal;
}

function rowOf(printer: Printer, part: View): Options {
  return {
    id: code('z.string()'),
    customerId: code('z.string()'),
    count: code('z.int()'),
    total: code('z.int()'),
    secret: code(`z.enum(['${SECRET}'])`),
    note: hasNote(printer, part) && code('note'),
    since: printer.extra('view.durations', code('z.iso.datetime()')),
    trails: code('z.record(z.string(), z.array(z.string()))'),
  };
}

function indexesOf(printer: Printer, { name, indexes = [], access }: View): Options {
  const only = (index: (typeof indexes)[number], make: () => Value) => (indexes.includes(index) ? make() : undefined);
  const duration = () =>
    printer.options('durations', { from: 'since', to: 'since', help: 'No time.', by: 'secret', buckets: [1] });
  return {
    by: isPrivate(access) || indexes.includes('by') ? ['customerId'] : undefined,
    sort: only('sort', () => ['total']),
    search: only('search', () => ['customerId']),
    totals: only('totals', () => ({ each: printer.options('totals', { by: ['customerId'], sum: ['total'] }) })),
    durations: printer.extra('view.durations', true) && { [`${name}_seconds`]: duration() },
  };
}

/** Rows expire with the only source, if its ids are their keys. */
function expiryOf(printer: Printer, { sources, key }: View): string {
  const [source, ...others] = sources.map(({ part }) => partNamed(printer.design, part));
  const idOf = (part: Part) => (part.kind === 'aggregate' ? part.closed && part.id : part.kind === 'saga' && 'caseId');
  return source && others.length === 0 && idOf(source) === key ? `${source.service}.${source.name}` : 'never';
}

/**
 * A row keeps a trail for each stream of an aggregate, so it shows their order. All else in it is the same in any order. The events of
 * other parts have a trail each.
 */
function handlersOf(printer: Printer, part: View, { part: name, needsRow }: View['sources'][number], weight: string) {
  const source = partNamed(printer.design, name);
  const lane = source.kind === 'aggregate' ? `data.${source.id}` : `data.mark + ' ' + data.path + ' ' + data.slot`;
  const isLinted = printer.changeOf(part)?.startsWith('linted');
  const handler = (sign: '+' | '-') => {
    const row = toSource({
      id: code(`data.${part.key}`),
      customerId: code(`[row?.customerId ?? data.customerId, data.customerId].sort()[0]`),
      count: code('(row?.count ?? 0) + 1'),
      total: code(`(row?.total ?? 0) ${sign} ${weight}`),
      secret: SECRET,
      note: hasNote(printer, part) && code('data.note'),
      since: printer.extra('view.durations', '2026-01-01T00:00:00Z'),
      trails: code(`{ ...row?.trails, [lane]: [...(row?.trails[lane] ?? []), data.mark + '#' + data.seen] }`),
    });
    return code(`(row, data) => {
      ${needsRow ? 'if (!row) return undefined;' : ''}
      ${isLinted ? 'const' : 'let'} lane = '${name} ' + ${lane};
      return ${row};
    }`);
  };
  const undid = part.deletes ? code('() => undefined') : handler('-');
  return [
    [printer.nameOf('Did', name), handler('+')] as const,
    ...(source.kind === 'aggregate' ? [[printer.nameOf('Undid', name), undid] as const] : []),
  ];
}

function routesOf(printer: Printer, { name, access, indexes = [] }: View): string[] {
  const common = { target: name, access, shown: ['id', 'customerId', 'total', 'trails'] };
  return [
    printRoute(printer, 'get', { ...common, path: `/${name}/{rowKey}`, rule: OWN_THING }),
    printRoute(printer, 'get', { ...common, path: `/${name}` }),
    printInspection(name, ''),
    ...(indexes.includes('totals') ? [`get('/inspect/${name}/totals', ${name}.totals.each)`] : []),
  ];
}

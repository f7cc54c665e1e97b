import type { Aggregate, Denial } from '../design/design.ts';
import { FIXED_ANSWER, isPrivate, partsOf, UNIQUE_AMOUNT } from '../design/lookups.ts';
import { SECRET } from '../design/visits.ts';
import { code, toSource, type Code, type Options } from './code.ts';
import { printOwnRoutes } from './own-routes.ts';
import type { Printed, Printer } from './printer.ts';
import { OWN_THING, printInspection, printRoute } from './routes.ts';

/** With this many events a decision, every second decision brings a snapshot about. */
const CHATTER = 110;
const OWNER = 'state.customerId || data.customerId';

export function printAggregate(printer: Printer, part: Aggregate): Printed {
  const { name, formerly } = printer.naming(part);
  const weight = printer.weight(part);
  const isReweighedOpenly = printer.changeOf(part) === 'reweighed' && !part.weighs;
  const options = printer.options('aggregate', {
    id: part.id,
    formerly,
    initial: initialOf(printer, part),
    decide: decideOf(printer, part),
    evolve: evolveOf(printer, part, weight.expression),
    snapshots: part.snapshots && (isReweighedOpenly ? 'second' : 'first'),
    unique: part.unique && { code: uniqueRuleOf(printer, part.unique) },
    closed: printer.design.retention && part.closed && code('(state) => state.count > 0'),
    gone: part.gone && code('(state) => state.isUndone'),
    leavesSealed: printer.design.personal && part.leavesSealed,
  });
  const declared = `const ${part.name} = aggregate(${printer.contractOf(part.name)}, '${name}', ${toSource(options)});`;
  return {
    source: `${weight.declaration}\n${declared}`,
    listed: [
      part.name,
      ...routesOf(printer, part),
      printInspection(part.name),
      ...answersOf(printer, part),
      ...countersOf(printer, part),
    ],
  };
}

function uniqueRuleOf(printer: Printer, { isDetailed, acrossTenants }: NonNullable<Aggregate['unique']>): Code {
  const value = code('(state) => state.code');
  return (isDetailed ?? acrossTenants)
    ? printer.options('unique', { value, version: isDetailed && 2, acrossTenants })
    : value;
}

function initialOf({ design }: Printer, { access, keepsSet, unique, gone }: Aggregate): Options {
  return {
    customerId: isPrivate(access) ? '' : undefined,
    count: 0,
    total: 0,
    trail: keepsSet ? code('new Set()') : [],
    secret: '',
    note: design.personal && '',
    code: unique && '',
    isUndone: gone && false,
  };
}

function decideOf(printer: Printer, part: Aggregate): Options {
  const { name, denies, isChatty } = part;
  const extra = printer.changeOf(part)?.startsWith('versioned') ? ', extra: 1' : '';
  const fact = `...via('${name}', data), seen: count`;
  const did = `${printer.message('Did', name)}({ ${fact}${extra} })`;
  const noted = `${printer.contractOf(name)}.${printer.nameOf('Noted', name)}({})`;
  const events = isChatty ? `[${did}, ...Array.from({ length: ${CHATTER} }, () => ${noted})]` : did;
  return {
    [printer.nameOf('Do', name)]: code(
      `(data, { count }) => { ${printDenial(printer, part, fact, denies)} return ${events}; }`,
    ),
    [printer.nameOf('Undo', name)]: code(`(data, { count }) => ${printer.message('Undid', name)}({ ${fact} })`),
  };
}

/** Prints the statement by which an aggregate or a worker says no. The reason of its event is meant for staff. */
export function printDenial(printer: Printer, { name }: { name: string }, fact: string, denies?: Denial): string {
  if (!denies) return '';
  const reason = printer.design.personal
    ? `'${SECRET}: ' + data.mark.replace(/[^~]*$/, 'private')`
    : `'${SECRET}-reason'`;
  const statement = {
    event: () => `return ${printer.message('Denied', name)}({ ${fact}, reason: ${reason} });`,
    refusal: () => `throw new Refusal('amount-disliked', 'Not this amount.');`,
    silence: () => 'return [];',
  }[denies.by]();
  return `if (data.amount === ${denies.amount}) ${statement}`;
}

function evolveOf(printer: Printer, part: Aggregate, weight: string): Options {
  const { design } = printer;
  const trail = `[...state.trail, data.mark + '#' + data.seen]`;
  const evolve = (sign: '+' | '-') => {
    const state = toSource({
      customerId: isPrivate(part.access) ? code(OWNER) : undefined,
      count: code('state.count + 1'),
      total: code(`state.total ${sign} ${weight}`),
      trail: code(part.keepsSet ? `new Set(${trail})` : trail),
      secret: code('data.secret'),
      note: design.personal && code('data.note'),
      code: part.unique && code(sign === '+' ? `data.amount === ${UNIQUE_AMOUNT} ? 'taken' : ''` : 'state.code'),
      isUndone: part.gone && sign === '-',
    });
    return code(`(state, data) => (${state})`);
  };
  // An aggregate that has an event and no owner is closed to all customers.
  const keepsOwner = isPrivate(part.access) && part.denies?.by === 'event';
  return {
    [printer.nameOf('Did', part.name)]: evolve('+'),
    [printer.nameOf('Undid', part.name)]: evolve('-'),
    [printer.nameOf('Old', part.name)]: printer.extra('message.retired', code('(state) => state')),
    [printer.nameOf('Denied', part.name)]: keepsOwner
      ? code(`(state, data) => ({ ...state, customerId: ${OWNER} })`)
      : undefined,
  };
}

function routesOf(printer: Printer, part: Aggregate): string[] {
  const { name, access } = part;
  if (part.ownShape) return printOwnRoutes(printer, part);
  const rule = `(caller, data, state) => caller.id === data.customerId && ['', caller.id].includes(state.customerId)`;
  const write = (verb: 'Do' | 'Undo') =>
    printRoute(printer, 'post', {
      path: `/${name}/${verb.toLowerCase()}`,
      target: printer.message(verb, name),
      access,
      shown: ['mark', 'amount'],
      rule,
      takesData: true,
    });
  const read = { path: `/${name}/{id}`, target: name, access, shown: ['count', 'trail'], rule: OWN_THING };
  return [write('Do'), write('Undo'), printRoute(printer, 'get', read)];
}

function answersOf(printer: Printer, { name }: Aggregate): string[] {
  if (!partsOf(printer.design, 'worker').some(({ asks }) => asks === name)) return [];
  printer.used.add('answer');
  if (printer.extra('answer.run', true)) {
    const options = printer.options('answer', { uses: [], run: code(`() => ({ count: ${FIXED_ANSWER} })`) });
    return [`answer(${printer.message('Count', name)}, ${toSource(options)})`];
  }
  return [`answer(${printer.message('Count', name)}, ${name}, (state) => ({ count: state.count }))`];
}

function countersOf(printer: Printer, { name }: Aggregate): string[] {
  if (!printer.extra('counter.help', true)) return [];
  return [`counter('${name}_total', ${printer.message('Did', name)}, ${toSource(printer.options('counter', {}))})`];
}

import type { Part } from '../design/design.ts';
import { partsOf, publishes, servicesOf } from '../design/lookups.ts';
import { code, toSource, type Value } from './code.ts';
import { messageName, toVariable, type Printer } from './printer.ts';

type Messages = [name: string, schema: Value][];

/** Prints the schemas that all messages share, and a contract for each service. */
export function printContracts(printer: Printer): string {
  const marked = () => `personal(z.string(), ${toSource(printer.options('personal', { subject: 'customerId' }))})`;
  const { personal } = printer.design;
  const fields = {
    caseId: code('z.string()'),
    thingId: code('id'),
    customerId: code('id'),
    amount: code('z.int()'),
    mark: code('z.string()'),
    path: code('z.string()'),
    secret: code('z.string()'),
    note: personal && code('note'),
    ...(printer.discount && { [printer.discount]: code('z.int().optional()') }),
    slot: code('z.string().optional()'),
    fee: code('z.int().optional()'),
  };
  return [
    personal ? `const note = ${marked()};` : '',
    `const order = z.object(${toSource(fields)});`,
    `const fact = order.extend({ seen: z.int().optional(), key: z.string().optional(), asked: z.int().optional() });`,
    `const denial = fact.extend({ reason: ${personal ? 'note' : 'z.string()'} });`,
    `const via = (part, data) => ({ ...data, path: data.path + '>' + part });`,
    '',
    ...servicesOf(printer.design).map((service) => printContract(printer, service)),
  ].join('\n');
}

function printContract(printer: Printer, service: string): string {
  const parts = printer.design.parts.filter((part) => part.service === service);
  const asked = partsOf(printer.design, 'worker').map(({ asks }) => asks);
  const questions = partsOf({ parts }, 'aggregate')
    .filter(({ name }) => asked.includes(name))
    .map(({ name, id }): Messages[number] => [
      messageName('Count', name),
      printer.options('question', {
        question: code(`z.object({ ${id}: z.string() })`),
        answer: code('z.object({ count: z.int() }).optional()'),
      }),
    ]);
  const commands = partsOf({ parts }, 'aggregate', 'worker').flatMap(({ name }): Messages =>
    ['Do', 'Undo'].map((verb) => [messageName(verb, name), printCommand(printer, service, verb + name)]),
  );
  const group = (messages: Messages) => (messages.length > 0 ? Object.fromEntries(messages) : undefined);
  const options = printer.options('contract', {
    commands: group(commands),
    events: group(parts.flatMap((part) => eventsOf(printer, part))),
    questions: group(questions),
  });
  return `const ${toVariable(service)} = contract('${service}', ${toSource(options)});`;
}

function printCommand(printer: Printer, service: string, name: string): Value {
  const type = printer.extra('message.type', `com.example.${service}.${name.toLowerCase()}`);
  const isDetailed = type ?? printer.extra('message.summary', true);
  return isDetailed ? printer.options('message', { schema: code('order'), type }) : code('order');
}

function eventsOf(printer: Printer, part: Part): Messages {
  const named = (verbs: string[], schema = 'fact'): Messages =>
    verbs.map((verb) => [messageName(verb, part.name), code(schema)]);
  const denied = 'denies' in part && part.denies?.by === 'event' ? named(['Denied'], 'denial') : [];
  switch (part.kind) {
    case 'aggregate':
      return [
        ...named(['Did'], printVersions(printer, part)),
        ...named(['Undid']),
        ...denied,
        ...named(part.isChatty ? ['Noted'] : [], 'z.object({})'),
      ];
    case 'worker':
      return [...named(['Did', 'Undid']), ...denied];
    case 'webhook':
    case 'source':
      return named(['Did']);
    case 'saga':
      return named(publishes(printer.design, part) ? ['Started', 'Did', 'Undid'] : []);
    default:
      return [];
  }
}

function printVersions(printer: Printer, part: Part): string {
  const change = printer.changeOf(part);
  if (!change?.startsWith('versioned')) return 'fact';
  const writeOld = change === 'versioned' ? undefined : code('({ extra, ...old }) => old');
  const options = toSource(printer.options('versions', { writeOld }));
  return `versions(fact).next(fact.extend({ extra: z.int() }), (old) => ({ ...old, extra: 1 }), ${options})`;
}

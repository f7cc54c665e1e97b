import type { Part } from '../design/design.ts';
import { partsOf, publishes, replyStepOf, servicesOf } from '../design/lookups.ts';
import { code, toSource, type Value } from './code.ts';
import { toFirstName, toVariable, type Printer } from './printer.ts';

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
      printer.nameOf('Count', name),
      printer.options('question', {
        question: code(`z.object({ ${id}: z.string() })`),
        answer: code('z.object({ count: z.int() }).optional()'),
      }),
    ]);
  const commands = partsOf({ parts }, 'aggregate', 'worker').flatMap(({ name }): Messages =>
    ['Do', 'Undo'].map((verb) => printMessage(printer, verb, name, 'order')),
  );
  const group = (messages: Messages) => (messages.length > 0 ? Object.fromEntries(messages) : undefined);
  const options = printer.options('contract', {
    commands: group(commands),
    events: group(parts.flatMap((part) => eventsOf(printer, part))),
    questions: group(questions),
  });
  return `const ${toVariable(service)} = contract('${service}', ${toSource(options)});`;
}

/** Prints a message with its schema alone, or with options. Only commands get another type, since the oracles know events by theirs. */
function printMessage(printer: Printer, verb: string, part: string, schema: string): Messages[number] {
  const [name, first] = [printer.nameOf(verb, part), toFirstName(verb, part)];
  const options = {
    formerly: name === first ? undefined : first,
    type: schema === 'order' ? printer.extra('message.type', `com.example.${first.toLowerCase()}`) : undefined,
    retired: verb === 'Old' || undefined,
  };
  const isDetailed = Object.values(options).some(Boolean) || printer.extra('message.summary', true);
  if (!isDetailed) return [name, code(schema)];
  const text = printer.options('message', { schema: code(schema), ...options }).text;
  return [name, code(text.replace('schema: versions(', '...versions('))];
}

function eventsOf(printer: Printer, part: Part): Messages {
  const schemas: Record<string, string> = {
    Did: printVersions(printer, part),
    Denied: 'denial',
    Noted: 'z.object({})',
  };
  return verbsOf(printer, part).map((verb) => printMessage(printer, verb, part.name, schemas[verb] ?? 'fact'));
}

function verbsOf(printer: Printer, part: Part): string[] {
  const optional = {
    Denied: 'denies' in part && part.denies?.by === 'event',
    Noted: 'isChatty' in part,
    Old: part.kind === 'aggregate' && printer.extra('message.retired', true),
  };
  const answers = ['Did', 'Undid', ...Object.entries(optional).flatMap(([verb, isThere]) => (isThere ? verb : []))];
  const ofSaga = part.kind === 'saga' && publishes(printer.design, part) ? ['Started', 'Did', 'Undid'] : [];
  const verbs: Record<string, string[]> = {
    aggregate: answers,
    worker: answers,
    webhook: ['Did'],
    source: ['Did'],
    saga: [...ofSaga, ...(part.kind === 'saga' && replyStepOf(part) ? ['Asked', 'Replied'] : [])],
  };
  return verbs[part.kind] ?? [];
}

function printVersions(printer: Printer, part: Part): string {
  const change = printer.changeOf(part);
  if (!change?.startsWith('versioned')) return 'fact';
  const writeOld = change === 'versioned' ? undefined : code('({ extra, ...old }) => old');
  const options = toSource(printer.options('versions', { writeOld }));
  return `versions(fact).next(fact.extend({ extra: z.int() }), (old) => ({ ...old, extra: 1 }), ${options})`;
}

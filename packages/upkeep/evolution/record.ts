import { handlingsOf } from '@tradewind/core/commands/handling.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { bodiesOf } from '@tradewind/core/questions/runtime/protocol.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { writtenVersion } from '@tradewind/messages/codec.ts';
import { nameOf, type CommandType, type EventType } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { hasOwnQueue } from '@tradewind/core/commands/queues.ts';
import { partRecord, partRecordsOf, sagasOf } from './part-record.ts';
import { describeSchema, recordedSchema } from './schema/describe.ts';

/** The owner of the runtime's own events. Their compatibility is Tradewind's concern, so they are not recorded. */
const ENGINE = 'engine';
/** What precedes the name of a saga in the name of its input. */
const INPUT_OF = 'input of ';

/** A personal field of one version of a message. */
const markRecord = z.object({
  version: z.int(),
  field: z.string(),
  subject: z.string(),
  setting: z.string().optional(),
});

const print = z.object({
  shape: z.string(),
  members: z.array(z.string()),
  pieces: z.record(z.string(), z.object({ name: z.string(), print: z.string() })).optional(),
});

/** The code of one version of a view or a projection. */
const foldRecord = z.object({
  name: z.string(),
  version: z.int(),
  history: z.object({
    accepted: z.array(z.object({ revision: z.int(), prints: z.record(z.string(), print) })),
    known: z.array(z.string()),
  }),
});

const messageRecord = z.object({
  /** The service in whose contract the message is. */
  owner: z.string(),
  name: z.string(),
  /** The name that the message was first deployed with, if that was another. */
  formerly: z.string().optional(),
  kind: z.enum(['event', 'command']),
  /** The wire type without its version. */
  type: z.string(),
  /** For a command: its queue, or its exchange if it has one of its own. */
  route: z.string().optional(),
  /** Whether the service publishes the event, or sends the command. */
  writes: z.boolean(),
  /** Whether the service reads the event, or handles the command. */
  reads: z.boolean(),
  /** For an event that a saga awaits: the wire types of the commands that it answers. */
  answers: z.array(z.string()).optional(),
  versions: z.array(recordedSchema).min(1),
  /** The version that is written, if that is not the newest. */
  written: z.int().optional(),
  /** Absent in what a start remembers, and in a record that does not say which fields are personal. */
  personal: z.array(markRecord).optional(),
});

/** A question that a service answers or asks, with the schemas of both bodies. */
const questionRecord = z.object({
  owner: z.string(),
  name: z.string(),
  request: recordedSchema,
  response: recordedSchema,
});

/** A public route of the user's, with all that a request must get right. */
const routeRecord = z.object({
  method: z.string(),
  path: z.string(),
  roles: z.array(z.string()),
  headers: z.array(z.string()),
  params: recordedSchema.optional(),
  query: recordedSchema.optional(),
  body: recordedSchema.optional(),
});

/** What a rollback and HTTP clients depend on, besides messages and parts. */
const releaseRecord = z.object({
  /** The signatures of the steps that each saga knows, and of those that a new saga gets. */
  sagas: z.array(z.object({ name: z.string(), knows: z.array(z.string()), runs: z.array(z.string()) })),
  schedules: z.array(z.string()),
  retention: z.string().optional(),
  /** The wire types of the service's retired events. */
  retired: z.array(z.string()),
  routes: z.array(routeRecord),
  folds: z.array(foldRecord).optional(),
});

/**
 * The schema of a service's deployment record. It lists the messages that one release knows: those of the service's own
 * contract, and its copies of the messages that it uses from other contracts.
 */
export const serviceRecord = z.object({
  format: z.literal(1),
  service: z.string(),
  messages: z.array(messageRecord),
  questions: z.array(questionRecord).optional(),
  /** The parts that store data under their names. A record of 0.3.0 has none. */
  parts: z.array(partRecord).optional(),
  /** The stored names of the sources. */
  sources: z.array(z.string()).optional(),
  /** The part of each command of the service's contract, by wire type. A record of 0.7.0 or earlier has none. */
  handling: z.record(z.string(), z.object({ part: z.string(), replaces: z.string().optional() })).optional(),
  /** The names whose data the release has given up. */
  abandoned: z.array(z.string()).optional(),
  /** Absent in what a start remembers, and in a record of 0.4.0 or earlier. */
  release: releaseRecord.optional(),
});

export type MessageRecord = z.infer<typeof messageRecord>;
export type MarkRecord = z.infer<typeof markRecord>;
export type FoldRecord = z.infer<typeof foldRecord>;
export type QuestionRecord = z.infer<typeof questionRecord>;
export type RouteRecord = z.infer<typeof routeRecord>;
export type ServiceRecord = z.infer<typeof serviceRecord>;
type Message = EventType | CommandType;

export function recordOf(declared: DeclaredService): ServiceRecord {
  const { name: service, needs, abandoned = [] } = declared;
  const messages = messagesKnownTo(declared).map((message): MessageRecord => {
    const { service: owner, type: name, kind, definition } = message;
    const isAmong = (list: readonly Message[]) => list.some((each) => keyOfMessage(each) === keyOfMessage(message));
    // The owner of an event reads it from its own store.
    const ownsEvent = kind === 'event' && owner === service;
    const answers = needs.awaits
      .filter(({ answer }) => isAmong([answer]))
      .map(({ command }) => command.definition.type);
    return {
      owner,
      name,
      ...(message.formerly && { formerly: message.formerly }),
      kind,
      type: definition.type,
      ...(message.kind === 'command' && { route: routeOf(message) }),
      writes: ownsEvent || isAmong(needs.sends),
      reads: ownsEvent || isAmong([...needs.reads, ...needs.handles]),
      ...(answers.length > 0 && { answers: [...new Set(answers)].sort() }),
      versions: definition.versions.map(describeSchema),
      ...(definition.writeOld && { written: writtenVersion(definition) }),
    };
  });
  const questions = questionRecordsOf(declared);
  const sources = declared.parts
    .filter(({ kind }) => kind === 'source')
    .map(storedNameOf)
    .sort();
  const handling = [...handlingsOf(declared)].filter(([type]) =>
    Object.values(declared.contract.commands).some((each) => each.definition.type === type),
  );
  return {
    format: 1,
    service,
    messages: messages.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)),
    ...(questions.length > 0 && { questions }),
    parts: partRecordsOf(declared),
    ...(handling.length > 0 && { handling: Object.fromEntries(handling) }),
    ...(sources.length > 0 && { sources }),
    ...(abandoned.length > 0 && { abandoned: abandoned.toSorted() }),
  };
}

function questionRecordsOf({ contract, needs }: DeclaredService): QuestionRecord[] {
  return [...Object.values(contract.questions ?? {}), ...(needs.asks ?? [])]
    .sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1))
    .map((each) => {
      const { request, response } = bodiesOf(each);
      return {
        owner: each.service,
        name: each.type,
        request: describeSchema(request),
        response: describeSchema(response),
      };
    });
}

/**
 * Returns the messages of a service's contract, the inputs of its sagas, and those of other contracts that it reads,
 * sends or handles.
 */
export function messagesKnownTo({ contract, needs, parts }: DeclaredService): Message[] {
  const inputs = sagasOf({ parts }).map((saga) => inputOf(contract.service, saga));
  const own = [...Object.values(contract.commands), ...Object.values(contract.events), ...inputs];
  const all = [...needs.reads, ...needs.sends, ...needs.handles, ...own].filter(({ service }) => service !== ENGINE);
  return [...new Map(all.map((each) => [keyOfMessage(each), each])).values()];
}

/** Treats a saga's input as an event of its service, since the saga stores the input and reads it again. */
export function inputOf(service: string, { definition: { name, input } }: Saga): EventType {
  const type = `${INPUT_OF}${name}`;
  return Object.assign((data: unknown) => ({ type, data }), {
    ...input,
    service,
    type,
    definition: { ...input.definition, type },
  });
}

/** Returns the saga whose input a message is; undefined for a message of a contract. */
export function sagaOfInput({ type }: Pick<MessageRecord, 'type'>): string | undefined {
  return type.startsWith(INPUT_OF) ? type.slice(INPUT_OF.length) : undefined;
}

export function writtenVersionOf({ versions, written = versions.length }: MessageRecord): number {
  return written;
}

/** Returns the key that identifies a message on the wire. Its name in the code is not part of it. */
export function keyOf({ owner, kind, type }: Pick<MessageRecord, 'owner' | 'kind' | 'type'>): string {
  return `${owner} ${kind} ${type}`;
}

export function keyOfMessage({ service, kind, definition }: Message): string {
  return keyOf({ owner: service, kind, type: definition.type });
}

function routeOf(command: CommandType): string {
  const { queue, exchange } = command;
  return hasOwnQueue(command) ? `the queue ${queue}` : `the ${exchange.kind} exchange ${exchange.name}`;
}

import { z } from 'zod';
import { withoutConversions } from './conversions.ts';
import { checkName, declarationErrors, findRepeated, refuseDeclaration } from './declaration-error.ts';
import { defineMessage, type MessageDefinition } from './define-message.ts';
import { commandExchange, kebabCase, type Exchange } from './names.ts';
import { reviewOptions, type KnownOptions } from './options.ts';
import { personalFieldsOf } from './personal.ts';
import type { Questions, QuestionSpec, QuestionType } from './question.ts';
import type { Versioned } from './versions.ts';

/** A message as a contract lists it: its schema, or its schema with details. */
export type MessageSpec = z.ZodType | DetailedSpec;

export interface DetailedSpec extends Partial<Pick<Versioned, 'earlier'>> {
  schema: z.ZodType;
  summary?: string;
  /** Wire type without its version. Default: `tradewind.SERVICE.NAME`. */
  type?: string;
  /** The name that the message was first deployed with. Its wire type, its queue and the names of steps stay as they were. */
  formerly?: string;
  /** Marks an event that is stored, but that no part publishes any more. */
  retired?: true;
  /**
   * A custom exchange, for a command that is broadcast or routed by pattern. It gets no queue: its consumers bind their
   * own.
   */
  exchange?: Exchange;
  /** How senders form the routing key of a command with a custom exchange. Only the generated documents use it. */
  routingKey?: RoutingKey;
}

/** A routing key such as `due.{branch}`, with the meaning of each parameter. */
export interface RoutingKey {
  template: string;
  parameters: Record<string, { description: string; enum?: string[] }>;
}

/** An event or a command as the domain sees it. */
export interface Named<Name extends string = string, Data = unknown> {
  type: Name;
  data: Data;
}

interface MessageType<Name extends string, Data, Service extends string> {
  /** Makes a message of this type. */
  (data: Data): Named<Name, Data>;
  readonly type: Name;
  /** The name from which the wire type, the queue and the names of steps derive, if that is not `type`. */
  readonly formerly?: string;
  readonly service: Service;
  readonly definition: MessageDefinition;
}

/* eslint-disable @typescript-eslint/no-explicit-any -- Data is both taken and returned, so only `any` stands for every message. */
export interface EventType<
  Name extends string = string,
  Data = any,
  Service extends string = string,
> extends MessageType<Name, Data, Service> {
  readonly kind: 'event';
}

export interface CommandType<
  Name extends string = string,
  Data = any,
  Service extends string = string,
> extends MessageType<Name, Data, Service> {
  readonly kind: 'command';
  readonly exchange: Exchange;
  /** The command's queue, which is also its routing key. It applies only on the shared command exchange. */
  readonly queue: string;
  readonly routingKey?: RoutingKey | undefined;
  /** Set for a command of `withLocalCommands`, which never travels. */
  readonly isLocal?: true;
}
/* eslint-enable @typescript-eslint/no-explicit-any */

/** The data of a message, at its current version. */
export type DataOf<Message extends (data: never) => Named> = ReturnType<Message>['data'];

/** A service's commands, events and questions, which are all that other services know of it. */
export interface Contract<Service extends string = string> {
  readonly service: Service;
  readonly commands: Readonly<Record<string, CommandType>>;
  readonly events: Readonly<Record<string, EventType>>;
  readonly questions?: Readonly<Record<string, QuestionType>>;
  /** What is probably a mistake in the options of the contract and of its messages; absent if nothing is. */
  readonly warnings?: readonly string[];
}

/** Any event of a contract, as the domain sees it. */
export type EventIn<C extends Contract> = ReturnType<C['events'][keyof C['events']]>;

type Specs = Record<string, MessageSpec>;
type SchemaOf<Spec> = Spec extends z.ZodType ? Spec : Spec extends DetailedSpec ? Spec['schema'] : never;
type Defined<Spec> = { readonly definition: { schema: SchemaOf<Spec> } };
type Retirement<Spec> = Spec extends { retired: true } ? { readonly retired: true } : unknown;
type Commands<S extends string, C> = {
  readonly [N in keyof C & string]: CommandType<N, z.output<SchemaOf<C[N]>>, S> & Defined<C[N]>;
};
type Events<S extends string, E> = {
  readonly [N in keyof E & string]: EventType<N, z.output<SchemaOf<E[N]>>, S> & Defined<E[N]> & Retirement<E[N]>;
};
type None = Record<never, never>;

/** A contract with each of its messages under its name: `rooms.Hold`. */
export type ContractOf<S extends string, C, E, Q extends Record<string, QuestionSpec> = None> = Commands<S, C> &
  Events<S, E> &
  Questions<Q> & {
    readonly service: S;
    readonly commands: Commands<S, C>;
    readonly events: Events<S, E>;
    readonly questions: Questions<Q>;
  };

const SERVICE = Symbol.for('tradewind.service');

const KINDS: KnownOptions<Omit<Contract, 'service' | 'warnings'>> = {
  commands: 'plain',
  events: 'plain',
  questions: 'plain',
};

const MESSAGE: KnownOptions<DetailedSpec & Versioned> = {
  schema: 'plain',
  earlier: 'plain',
  next: 'plain',
  summary: 'plain',
  type: 'plain',
  formerly: 'plain',
  retired: 'plain',
  exchange: 'plain',
  routingKey: 'plain',
};

const QUESTION: KnownOptions<QuestionSpec> = { question: 'plain', answer: 'plain', summary: 'plain' };

/**
 * Declares the commands that a service takes, the events that it publishes, and the questions that it answers.
 * @throws CodedError `declaration-invalid`
 */
export function contract<
  const S extends string,
  C extends Specs = None,
  E extends Specs = None,
  Q extends Record<string, QuestionSpec> = None,
>(service: S, messages: { commands?: C; events?: E; questions?: Q } = {}): ContractOf<S, C, E, Q> {
  checkName('a service', service);
  if ('formerly' in messages)
    refuseDeclaration(
      `a service cannot be renamed, since its database, topic and queues have its name: keep the one that ${service} had`,
    );
  const commands = Object.entries(messages.commands ?? {}).map(([name, spec]) => toCommand(service, name, spec));
  const events = Object.entries(messages.events ?? {}).map(([name, spec]) => toEvent(service, name, spec));
  const passed = commands.map(({ definition }) => definition.schema);
  const siblings = events.map(({ definition }) => definition.type);
  for (const { definition } of events) Object.assign(definition, { passed, siblings });
  const all = [...commands, ...events];
  const questions = Object.entries(messages.questions ?? {}).map(([name, spec]) => toQuestion(service, name, spec));
  const repeated =
    findRepeated([...all, ...questions].map(({ type }) => type)) ??
    findRepeated(all.map((each) => each.definition.type));
  if (repeated) refuseDeclaration(`${service} has two messages that are called ${repeated}`);
  const warnings = [...reviewContract(service, messages), ...all.flatMap(reviewWritten)];
  const declared: Contract = {
    ...byName([...all, ...questions]),
    service,
    commands: byName(commands),
    events: byName(events),
    questions: byName(questions),
    ...(warnings.length > 0 && { warnings }),
  };
  commands.forEach((command) => contractsOfCommands.set(command, declared));
  return declared as ContractOf<S, C, E, Q>;
}

/**
 * Adds commands that only the routes of the contract's own service send. They have no queue, and no other service sees them.
 * Give the result to `aggregate`, and the contract itself to `service`.
 * @throws CodedError `declaration-invalid`
 */
export function withLocalCommands<C extends Contract, Local extends Record<string, z.ZodType>>(
  base: C,
  schemas: Local,
): C & Commands<C['service'], Local> & { readonly commands: Commands<C['service'], Local> };
export function withLocalCommands(base: Contract, schemas: Record<string, z.ZodType>): Contract {
  const repeated = Object.keys(schemas).find((name) => name in base);
  if (repeated) refuseDeclaration(`${base.service} has two messages that are called ${repeated}`);
  const local = byName(
    Object.entries(schemas).map(([name, schema]) =>
      Object.assign(toCommand(base.service, name, schema), { isLocal: true as const }),
    ),
  );
  return { ...base, ...local, commands: { ...base.commands, ...local } };
}

function reviewContract(service: string, messages: { commands?: Specs; events?: Specs; questions?: object }): string[] {
  const { commands, events, questions = {} } = messages;
  return [
    ...reviewOptions(`the contract ${service}`, messages, KINDS),
    ...Object.entries({ ...commands, ...events }).flatMap(([name, spec]) =>
      reviewOptions(`${service}.${name}`, detailsOf(spec), MESSAGE),
    ),
    ...Object.entries(questions).flatMap(([name, spec]) => reviewOptions(`${service}.${name}`, spec, QUESTION)),
  ];
}

/** Warns of personal fields that only the version which is not written yet marks. */
function reviewWritten(message: MessageType<string, unknown, string>): string[] {
  const { versions, version, writeOld } = message.definition;
  const [written = 0, newest = 0] = writeOld
    ? versions.slice(-2).map((each) => personalFieldsOf(nameOf(message), each).length)
    : [];
  const doubt = `${nameOf(message)} still writes version ${version - 1}, which marks fewer personal fields than version ${version}: their values are stored in clear, and cannot be erased`;
  return newest > written ? [doubt] : [];
}

function byName<Message extends { type: string }>(messages: Message[]): Record<string, Message> {
  return Object.fromEntries(messages.map((each) => [each.type, each]));
}

function toEvent(service: string, name: string, spec: MessageSpec): EventType {
  const { retired } = detailsOf(spec);
  return Object.assign(toMessage(service, name, spec), { kind: 'event' as const, ...(retired && { retired }) });
}

function toCommand(service: string, name: string, spec: MessageSpec): CommandType {
  const { exchange = commandExchange, routingKey, formerly = name } = detailsOf(spec);
  const message = toMessage(service, name, spec);
  const queue = `${service}.${kebabCase(formerly)}`;
  const make = (data: unknown) => Object.defineProperty(message(data), SERVICE, { value: service });
  return Object.assign(make, message, { kind: 'command' as const, exchange, queue, routingKey });
}

const contractsOfCommands = new WeakMap<CommandType, Contract>();

/** Returns the contract that declares a command; undefined for a local one. */
export function contractOf(command: CommandType): Contract | undefined {
  return contractsOfCommands.get(command);
}

/** Returns the service whose contract has made a command, since two services may have commands of the same name. */
export function serviceOfCommand(command: unknown): string | undefined {
  return (command as { [SERVICE]?: string } | null | undefined)?.[SERVICE];
}

function toQuestion(service: string, name: string, spec: QuestionSpec): QuestionType {
  checkMessageName(service, name);
  const { question, answer, summary = '' } = { ...spec };
  if (!isSchema(question) || !isSchema(answer))
    refuseDeclaration(`${service}.${name} needs two schemas: { question, answer }`);
  for (const schema of [question, answer]) checkIsJson(`${service}.${name}`, schema);
  return {
    kind: 'question',
    type: name,
    service,
    summary,
    question: withoutConversions(question),
    answer: withoutConversions(answer),
  };
}

function toMessage(service: string, name: string, spec: MessageSpec): MessageType<string, unknown, string> {
  const { formerly = name } = detailsOf(spec);
  for (const each of [name, formerly]) checkMessageName(service, each);
  const { schema, earlier = [], summary = '', type = `tradewind.${service}.${kebabCase(formerly)}` } = detailsOf(spec);
  if (!isSchema(schema)) refuseDeclaration(`${service}.${name} needs a schema, such as z.object({ … })`);
  checkIsJson(`${service}.${name}`, schema);
  const bare = earlier.findIndex(({ upcast }) => typeof upcast !== 'function');
  if (bare >= 0) refuseMissingUpcaster({ service, name, version: bare + 2 });
  const definition = defineMessage({ type, schema, summary, ...toVersions(schema, earlier) });
  return Object.assign((data: unknown) => ({ type: name, data }), {
    type: name,
    service,
    definition,
    ...(formerly !== name && { formerly }),
  });
}

function toVersions(schema: z.ZodType, earlier: Versioned['earlier']) {
  const writeOld = earlier.at(-1)?.writeOld;
  const versions = [...earlier.map((each) => each.schema), schema];
  return { versions, upcasters: earlier.map((each) => each.upcast), ...(writeOld && { writeOld }) };
}

function checkMessageName(service: string, name: string): void {
  if (typeof name !== 'string' || !/^[A-Z][A-Za-z0-9]{0,39}$/.test(name))
    refuseDeclaration(
      `${JSON.stringify(name)} cannot name a message of ${service}: use up to 40 letters and digits, a capital first`,
    );
}

/** A version of a message that has no upcaster from the version before it. */
export interface MissingUpcaster {
  service: string;
  name: string;
  version: number;
}

function refuseMissingUpcaster(missingUpcaster: MissingUpcaster): never {
  const { service, name, version } = missingUpcaster;
  const fault = `version ${version} of ${service}.${name} needs an upcaster from the one before`;
  throw declarationErrors.error('declaration-invalid', fault, { details: { missingUpcaster } });
}

/** Returns the message version that lacks an upcaster, if that is why `contract` threw this error. */
export function missingUpcasterOf(error: unknown): MissingUpcaster | undefined {
  return (error as { details?: { missingUpcaster?: MissingUpcaster } } | undefined)?.details?.missingUpcaster;
}

/** Checks that a schema describes only JSON. A date or a map would come back from a store with another type. */
function checkIsJson(message: string, schema: z.ZodType): void {
  try {
    z.toJSONSchema(schema);
  } catch (error) {
    refuseDeclaration(
      `${message} must be JSON, with times as z.iso.datetime(), and .pipe(…) after a transform: ${(error as Error).message}`,
    );
  }
}

function detailsOf(spec: MessageSpec): DetailedSpec {
  return isSchema(spec) ? { schema: spec } : { ...spec };
}

function isSchema(value: unknown): value is z.ZodType {
  return typeof value === 'object' && value !== null && 'safeParse' in value;
}

/** Returns a message's qualified name, such as `rooms.Hold`, for error messages. */
export function nameOf({ service, type }: Pick<EventType, 'service' | 'type'>): string {
  return `${service}.${type}`;
}

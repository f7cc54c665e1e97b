import { continuityConfig } from '@tradewind/event-store/continuity/finding.ts';
import { pruningConfig } from '@tradewind/event-store/pruning.ts';
import { nameOf, type Contract, type EventIn } from '@tradewind/messages/contract.ts';
import { findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { z } from 'zod';
import { hasOwnQueue } from '../commands/queues.ts';
import type { Handling } from '../commands/handling.ts';
import type { Endpoints } from '../http/endpoint.ts';
import { checkConversions } from '../parts/guessed-conversions.ts';
import { isDeclaredKind } from '../parts/kinds.ts';
import type { Needs, Part, Port } from '../parts/part.ts';
import { isPort } from '../parts/port.ts';
import { isSettings } from '../parts/settings.ts';
import { checkAbandoned, orphansConfig, storedNameOf } from '../parts/stored-names.ts';
import { SubjectErased } from '../privacy/erasure-journal.ts';
import { PersonalMessages } from '../privacy/personal-messages.ts';
import { keyStoreSetting, personalSettings } from '../privacy/settings.ts';
import type { Program } from '../programs/program.ts';
import { servicesReadBy } from '../retention/expires-with.ts';
import { HistoryExpired } from '../retention/notice.ts';
import { checkPeriod } from '../retention/period.ts';
import { TenantDeleted } from '../tenants/deletion-events.ts';
import { checkTenants, type Tenants } from '../tenants/tenants.ts';
import type { Limits } from '../workers/limits.ts';
import type { Retries } from '../workers/retries.ts';
import { checkMarks } from './check-marks.ts';

/** The needs of all parts of a service, merged without duplicates. */
export type ServiceNeeds = Required<
  Omit<Needs, 'storeMigration' | 'streams' | 'leavesSealed' | 'input' | 'personalRows' | 'asks' | 'answers'>
> &
  Pick<Needs, 'storeMigration' | 'asks'>;

export interface ServiceOptions {
  /** The path parameter, such as `bookingId`, whose value is logged as a request's `correlation_id`. */
  readonly correlatedBy?: string;
  /** The names of aggregates, sagas, views, ports and messages that are gone, and whose stored data is given up. */
  readonly abandoned?: readonly string[];
  /** The `tenants` of the service's system. */
  readonly tenants?: Tenants;
  /** The `retention` of the service's system. */
  readonly retention?: Duration;
}

/** What `remote` adds to a service: its program, and the options that all its workers have. */
export interface Remote {
  program: Program;
  handling?: Handling;
  calls: { deadline?: Duration; limits?: Limits<Record<string, string | number>>; retries?: Retries };
}

/** A service as data and pure functions. `createService` runs it on the ports of a topology. */
export interface DeclaredService extends ServiceOptions {
  readonly kind: 'service';
  readonly name: string;
  readonly contract: Contract;
  /** All parts of the service, including those that are only used by others. Each comes after its dependencies. */
  readonly parts: readonly Part[];
  readonly needs: ServiceNeeds;
  readonly ports: readonly Port[];
  readonly remote?: Remote;
  /** The schemas of the environment variables that the service's parts declare. */
  readonly settings: z.ZodRawShape;
  /** Where the personal values are in what the service stores, sends and reads; absent if there are none. */
  readonly personal?: PersonalMessages;
  /** What is probably a mistake in the options of the service and of its messages. `warningsIn` adds those of its parts. */
  readonly warnings?: readonly string[];
}

type Retired<Events> = { [Name in keyof Events]: Events[Name] extends { retired: true } ? Name : never }[keyof Events];
type Unsent<C extends Contract, P extends Part> = Exclude<
  keyof C['events'],
  NonNullable<P['emits']> | Retired<C['events']>
>;
type AllEventsSent<C extends Contract, P extends Part> = [Unsent<C, P>] extends [never]
  ? unknown
  : { 'no part of this service publishes': Unsent<C, P> };

const OPTIONS: KnownOptions<ServiceOptions> = {
  correlatedBy: 'plain',
  abandoned: 'plain',
  tenants: 'guard',
  retention: 'guard',
};

/**
 * Declares a service: its contract, and the parts that fulfil it. An event that no part publishes is a type error.
 * @throws CodedError `declaration-invalid`
 */
export function service<C extends Contract, Parts extends readonly Part[] | []>(
  contract: C,
  // The `| []` above makes the compiler keep each part's own type, where it would merge routes into a hand-written part.
  listed: Parts & AllEventsSent<C, Parts[number]>,
  options?: ServiceOptions,
): DeclaredService & Endpoints<Parts[number], EventIn<C>>;
export function service(contract: Contract, listed: readonly Part[], options: ServiceOptions = {}): DeclaredService {
  if (typeof contract?.service !== 'string') refuseDeclaration('a service needs its contract first, then its parts');
  const { service: name } = contract;
  const warnings = reviewOptions(`the service ${name}`, options, OPTIONS);
  const parts = withUsedParts(name, listed);
  const repeated = findRepeated(parts.flatMap((each) => (each.name ? [`${each.kind} ${each.name}`] : [])));
  if (repeated) refuseDeclaration(`${name} declares the ${repeated} twice`);
  checkStoredNames(contract, parts, options);
  checkTenants(name, options.tenants);
  checkPeriod({ ...options, name });
  const ofParts = parts.map((each) => each.needs?.(contract) ?? {});
  checkHandlers(contract, ofParts);
  checkAnswers(contract, ofParts);
  checkStreams(name, ofParts);
  ofParts.push(tenantNeeds(contract, ofParts, options));
  const personal = findPersonal(contract, ofParts, options);
  checkMarks(contract, ofParts);
  checkConversions(contract, parts);
  const needs = mergeNeeds(contract, [
    ...ofParts,
    personal ? erasureNeeds(contract, ofParts) : {},
    retentionNeeds(contract, parts, options),
  ]);
  const foreign = needs.groups.find((group) => group.name !== name && !group.name.startsWith(`${name}.`));
  if (foreign) refuseDeclaration(`the consumer group ${foreign.name} of ${name} must start with "${name}."`);
  const stray = needs.queues.find((queue) => !queue.name.startsWith(`${name}.`));
  if (stray) refuseDeclaration(`the queue ${stray.name} of ${name} must start with "${name}."`);
  const settings = { ...(options.tenants && keyStoreSetting), ...settingsOf(parts, needs, personal) };
  const ports = parts.filter(isPort);
  warnings.push(...warningsOfMessages(contract, personal));
  const declared = { name, contract, parts, needs, ports, settings, warnings };
  return { ...options, kind: 'service', ...declared, ...(personal && { personal }) };
}

/** Lists what is probably a mistake in the declaration of a service, a sentence for each. */
export function warningsIn(declared: Pick<DeclaredService, 'parts' | 'warnings'>): string[] {
  const { parts, warnings = [] } = declared;
  const ofParts = parts.flatMap((each) => each.warnings?.() ?? []);
  return [...new Set([...warnings, ...ofParts])];
}

function warningsOfMessages({ warnings = [] }: Contract, personal: PersonalMessages | undefined): string[] {
  return [...warnings, ...(personal?.fields.flatMap((field) => field.warnings ?? []) ?? [])];
}

function settingsOf(parts: Part[], needs: ServiceNeeds, personal: PersonalMessages | undefined): z.ZodRawShape {
  const ofRuntime = [
    needs.store && { ...pruningConfig, ...continuityConfig, ...orphansConfig },
    personal && personalSettings(personal),
  ];
  return Object.assign({}, ...ofRuntime, ...parts.filter(isSettings).map(({ shape }) => shape)) as z.ZodRawShape;
}

function findPersonal(
  { commands, events }: Contract,
  ofParts: Needs[],
  { tenants }: ServiceOptions,
): PersonalMessages | undefined {
  const opening = ofParts.map((needs) => (needs.leavesSealed ? { ...needs, reads: [] } : needs));
  const { handles, sends, publishes, reads } = mergeNeeds({ events }, opening);
  const personal = new PersonalMessages({
    messages: [...Object.values(commands), ...Object.values(events), ...handles, ...sends, ...publishes, ...reads],
    inputs: ofParts.flatMap(({ streams, input }) => (streams && input ? [{ streams, input }] : [])),
    rows: ofParts.flatMap(({ personalRows = [] }) => personalRows),
    hasTenants: tenants !== undefined,
  });
  return personal.fields.length > 0 ? personal : undefined;
}

/** A service with personal data records erasures as events, if it has a store. */
function erasureNeeds(contract: Contract, ofParts: Needs[]): Needs {
  return mergeNeeds(contract, ofParts).store ? { publishes: [SubjectErased] } : {};
}

/** With retention, a service announces what expires, and its rebuilds ask other services for what their topics have dropped. */
function retentionNeeds(contract: Contract, parts: Part[], { retention }: ServiceOptions): Needs {
  if (!retention) return {};
  const others = parts.flatMap(({ folds }) => servicesReadBy(folds)).filter((each) => each !== contract.service);
  const { store } = mergeNeeds(
    contract,
    parts.map((each) => each.needs?.(contract) ?? {}),
  );
  return { publishes: store ? [HistoryExpired] : [], calls: others.map((service) => ({ service, optional: true })) };
}

/** A service with tenants tells the readers of its topic when one is deleted. */
function tenantNeeds(contract: Contract, ofParts: Needs[], { tenants }: ServiceOptions): Needs {
  return tenants && mergeNeeds(contract, ofParts).store ? { publishes: [TenantDeleted] } : {};
}

export function withUsedParts(name: string, listed: readonly Part[]): Part[] {
  const all = new Set<Part>();
  const add = (each: Part): void => {
    if (!isDeclaredKind(each?.kind) && typeof each?.create !== 'function')
      refuseDeclaration(`${name} lists ${describeStranger(each)}`);
    if (all.has(each)) return;
    for (const used of each.uses ?? []) add(used);
    all.add(each);
  };
  listed.forEach(add);
  return [...all];
}

function describeStranger(listed: { kind: string; name?: string } | undefined): string {
  return listed?.kind === 'query'
    ? `the query ${listed.name} as a part or in "uses", but only a route can use it: get(path, query), or "uses" of route(…)`
    : 'something that is not a part of a service';
}

function checkStoredNames({ service: name, commands, events }: Contract, parts: Part[], options: ServiceOptions): void {
  const storing = parts.filter(({ kind, storedAs }) => storedAs !== undefined && kind !== 'worker');
  const shared = findRepeated(storing.map((each) => `${each.kind} ${storedNameOf(each)}`));
  if (shared)
    refuseDeclaration(`two parts of ${name} would have the data of the ${shared}: remove formerly from one of them`);
  const messages = [...Object.values(commands), ...Object.values(events)].map((each) => each.formerly ?? each.type);
  checkAbandoned(name, options.abandoned, messages);
}

/** Checks that each command with its own queue has exactly one handler, in the service that owns the command. */
function checkHandlers({ service: name, commands }: Contract, ofParts: Needs[]): void {
  if (Object.values(commands).some(({ isLocal }) => isLocal))
    refuseDeclaration(`the service ${name} needs its contract itself: only its aggregates take withLocalCommands`);
  const local = ofParts
    .flatMap(({ sends = [], handles = [] }) => [...sends, ...handles])
    .find(({ isLocal }) => isLocal);
  if (local) refuseDeclaration(`${nameOf(local)} is local, so only a route can send it, and only to an aggregate`);
  const handled = ofParts.flatMap(({ handles = [] }) => handles).filter(hasOwnQueue);
  const foreign = handled.find((command) => command.service !== name);
  if (foreign) refuseDeclaration(`${name} handles ${nameOf(foreign)}, which is a command of another service`);
  const repeated = findRepeated(handled.map(nameOf));
  if (repeated) refuseDeclaration(`${repeated} has two handlers`);
  const names = new Set(handled.map(({ type }) => type));
  const unhandled = Object.values(commands).find((command) => hasOwnQueue(command) && !names.has(command.type));
  if (unhandled)
    refuseDeclaration(`nobody handles the command ${nameOf(unhandled)}: add it to an aggregate or a worker`);
}

/** Checks that each question has exactly one answer, in the service that owns the question. */
function checkAnswers({ service: name, questions = {} }: Contract, ofParts: Needs[]): void {
  const answered = ofParts.flatMap(({ answers = [] }) => answers);
  const foreign = answered.find(({ service, type }) => service !== name || !questions[type]);
  if (foreign) refuseDeclaration(`${name} answers ${nameOf(foreign)}, which is not a question of its contract`);
  const repeated = findRepeated(answered.map(nameOf));
  if (repeated) refuseDeclaration(`${repeated} has two answers`);
  const open = Object.values(questions).find(({ type }) => !answered.some((each) => each.type === type));
  if (open)
    refuseDeclaration(`nobody answers the question ${nameOf(open)}: add answer(${nameOf(open)}, …) to its service`);
}

/** Refuses overlapping stream names: `room-type-1` could be the room `type-1`, or the room type `1`. */
function checkStreams(name: string, ofParts: Needs[]): void {
  const owners = ofParts.flatMap(({ streams }) => streams ?? []);
  for (const [at, one] of owners.entries()) {
    const other = owners.find((each, index) => index !== at && `${each}-`.startsWith(`${one}-`));
    if (other) refuseDeclaration(`${one} and ${other} of ${name} would share streams: rename one`);
  }
}

function joinMigrations(migrations: NonNullable<Needs['storeMigration']>[]): Needs['storeMigration'] {
  if (migrations.length < 2) return migrations[0];
  return async (url) => {
    for (const migrate of migrations) await migrate(url);
  };
}

function mergeNeeds({ events }: Pick<Contract, 'events'>, ofParts: Needs[]): ServiceNeeds {
  const all = <T>(of: (needs: Needs) => readonly T[] | undefined, key: (each: T) => string): T[] => [
    ...new Map(ofParts.flatMap((needs) => of(needs) ?? []).map((each) => [key(each), each])).values(),
  ];
  const storeMigration = joinMigrations([...new Set(ofParts.flatMap((needs) => needs.storeMigration ?? []))]);
  const required = (service: string) =>
    ofParts.some(({ calls = [] }) => calls.some((call) => call.service === service && !call.optional));
  return {
    store: Object.keys(events).length > 0 || ofParts.some((needs) => needs.store),
    ...(storeMigration && { storeMigration }),
    handles: all(({ handles = [], queues = [] }) => [...handles, ...queues.map(({ command }) => command)], nameOf),
    queues: ofParts.flatMap(({ queues = [] }) => queues),
    sends: all(({ sends }) => sends, nameOf),
    publishes: all(({ publishes }) => publishes, nameOf),
    reads: all(({ reads }) => reads, nameOf),
    asks: all(({ asks }) => asks, nameOf),
    awaits: ofParts.flatMap(({ awaits = [] }) => awaits),
    groups: all(
      ({ groups }) => groups,
      ({ name }) => name,
    ),
    calls: all(
      ({ calls }) => calls,
      ({ service }) => service,
    ).map(({ service }) => ({ service, optional: !required(service) })),
  };
}

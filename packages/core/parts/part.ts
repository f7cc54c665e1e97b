import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { Continuity } from '@tradewind/event-store/continuity/port.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { PartsOf } from '@tradewind/event-store/relay/publish.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { CommandType, Contract, EventType } from '@tradewind/messages/contract.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import type { KnownOptions } from '@tradewind/messages/options.ts';
import type { PersonalField } from '@tradewind/messages/personal.ts';
import type { QuestionType } from '@tradewind/messages/question.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import type { z } from 'zod';
import type { Handling } from '../commands/handling.ts';
import type { ServiceBacklogs } from '../commands/runtime/backlog/backlogs.ts';
import type { SharedCommits } from '../commands/runtime/shared-commits/shared-commits.ts';
import type { ChangeSource, TrackedSource } from '../http/runtime/live/change-source.ts';
import type { Served } from '../http/served.ts';
import type { Personal } from '../privacy/personal-data.ts';
import type { Folds } from '../retention/expires-with.ts';
import type { Expiries } from '../retention/history.ts';
import type { Tenants } from '../tenants/tenants.ts';
import type { WatchCall } from '../workers/limits.ts';
import type { DeclaredKind, HandWrittenKind } from './kinds.ts';
import type { PartOutline } from './outline-types.ts';
import type { PartRecovery } from './recovery.ts';
import type { NearStore, SagaDirectory } from './runtime/saga-directory.ts';
import type { SharedProcess } from './runtime/shared-process.ts';
import type { Renamable } from './stored-names.ts';

/**
 * The platform resources that a part needs, as data. Topics, queues, databases and permissions are derived from them,
 * and a service gets no port that none of its parts asks for.
 */
export interface Needs {
  /**
   * Whether the part needs the service's event store and relay. A service whose contract has events always has them.
   */
  store?: boolean;
  /** Replaces the event store's standard migration. It must call that migration itself. */
  storeMigration?: (url: string) => Promise<void>;
  /** The part owns the streams named `NAME-ID` in the event store. No other part may have a name that overlaps them. */
  streams?: string;
  /** Commands that the part consumes. The runtime declares their queues, unless they have an exchange of their own. */
  handles?: readonly CommandType[];
  /**
   * Durable queues for commands that have an exchange of their own. Each queue is bound to its command's exchange by
   * `patterns`, and its name starts with `SERVICE.`. The runtime declares the queues, and reports metrics for them.
   */
  queues?: readonly { name: string; command: CommandType; patterns: readonly string[] }[];
  sends?: readonly CommandType[];
  /** Events of the runtime that the part publishes on the service's topic, besides those of the contract. */
  publishes?: readonly EventType[];
  /** Events that the part reads from the log. */
  reads?: readonly EventType[];
  /** Events that the part must get in answer to its commands. */
  awaits?: readonly { command: CommandType; answer: EventType }[];
  /**
   * The part's consumer groups, each named `SERVICE` or `SERVICE.SUFFIX`. With `parks`, the service gets a parking lot.
   * With `topics`, a position that another release has left in any other topic does not count as lag. The service keeps its right
   * to the group in `replaces`, since the earlier release reads with that until it is gone.
   */
  groups?: readonly { name: string; parks?: boolean; topics?: readonly string[]; replaces?: string }[];
  /** Set if the part uses no personal field of the events that it reads, so that its service needs no keys for them. */
  leavesSealed?: boolean;
  /** The type of a saga's input. Events in the part's streams embed the input, with its personal fields encrypted. */
  input?: EventType;
  /** The personal fields of the rows that the part keeps. */
  personalRows?: readonly PersonalField[];
  /** Services that the part calls over HTTP. With `optional`, a process also starts without their addresses. */
  calls?: readonly { service: string; optional?: boolean }[];
  /** Questions that the part asks. Their services must be among its `calls`. */
  asks?: readonly QuestionType[];
  /** Questions of the service's contract that the part answers. */
  answers?: readonly QuestionType[];
}

/** The needs, which hand-written parts take as options. */
export const NEEDS: KnownOptions<Needs> = {
  store: 'plain',
  storeMigration: 'plain',
  streams: 'plain',
  handles: 'plain',
  queues: 'plain',
  sends: 'plain',
  publishes: 'plain',
  reads: 'plain',
  awaits: 'plain',
  groups: 'plain',
  leavesSealed: 'plain',
  input: 'plain',
  personalRows: 'plain',
  calls: 'plain',
  asks: 'plain',
  answers: 'plain',
};

/**
 * A piece of a service: an aggregate, a saga, a view, some routes, or anything written by hand on the ports.
 * `Value` is what other parts get from `context.use`. `Emits` names the events of the contract that it can publish.
 */
export interface Part<Value = unknown, Emits extends string = string> {
  /** The kind of part, such as `saga`. The runtime chooses the code that runs the part by it. */
  readonly kind: DeclaredKind | HandWrittenKind;
  /** The part's name, unique among the service's parts of the same kind. */
  readonly name?: string;
  /** The name in the part's streams, rows or database, if that is not `name`. The option `formerly` sets it. */
  readonly storedAs?: string;
  /** For an aggregate or a worker: how receipts and records name the part. */
  readonly handling?: Handling;
  /** For a worker: whether it declares `retries` or `limits`, for which a simulation allows longer waits. */
  readonly isPaced?: boolean;
  /**
   * Other parts that this part gets from `context.use`. They belong to the service without being listed, and start
   * first.
   */
  readonly uses?: readonly Part[];
  /** For a declared route: what it serves, so that a program in the same process can find the route of a part. */
  readonly serves?: Served;
  /** For the route that reads the aggregate in `uses`: the field of its `owner`. */
  readonly readsOwned?: string | undefined;
  /**
   * Returns the resources that the part needs.
   * @param contract of the service that the part belongs to.
   * @throws CodedError `declaration-invalid`
   */
  needs?(contract: Contract): Needs;
  /** Returns what is allowed in the part's declaration, but probably a mistake. Each start and simulation says it. */
  warnings?(): string[];
  /** Set for a saga or an aggregate that retention deletes. `idField` has its id, and a saga's `writers` make its own events. */
  readonly expires?: { idField: string; writers?: readonly unknown[] } | undefined;
  /** For a view or a projection: its events, and what becomes of its rows when those expire. */
  readonly folds?: Folds | undefined;
  /** Names the code of the part that a simulation cannot run, such as `the projection desk`, for its summary. */
  readonly unplayed?: string | undefined;
  /** Describes a saga, view, schedule or reaction for the console's diagrams. */
  outline?(contract: Contract): PartOutline;
  /** Instantiates a hand-written part, once in each process. It must not do I/O: that begins in `start`. */
  create?(context: PartContext): CreatedPart<Value>;
  /** A phantom field that is never set. It only carries the type `Value`. */
  readonly provides?: Value;
  /** A phantom field that is never set. It only carries the type `Emits`. */
  readonly emits?: Emits;
}

export interface CreatedPart<Value = unknown> {
  value?: Value;
  routes?: Route[];
  /** The problems that the part's routes can answer with, by code. */
  problems?: ProblemKinds;
  /** Starts the part's subscriptions and workers. The service stops them in reverse order. */
  start?(): Promise<Stoppable[]> | Stoppable[];
  /** See `Service.finishCalls`. */
  finishCalls?(withinMs: number): Promise<void>;
  /** Returns the reasons why the service is not ready; empty if it is. The event store is always checked. */
  unreadyReasons?(): Promise<string[]>;
  /** The messages that the relay derives from a stored event, and publishes with it. */
  derivedEvents?: PartsOf;
  /** For a consumer that stores its log offsets with its own data: lets `tradewind recover` read and reset them. */
  positions?: StoredPositions;
  /** Tells what has changed in the part's data, for routes that are served as event streams. */
  changes?: ChangeSource | TrackedSource;
  /** For a saga: names the saga that has this stream, if it has not ended. An erasure asks that. */
  findOpenSaga?: (stream: string) => Promise<string | undefined>;
  /** What the part does when databases are brought up to date from the log. */
  recovery?: PartRecovery;
  /** Wraps the appends of all parts of the service, so that this part can commit something with them. */
  aroundAppend?(append: EventStore['append']): EventStore['append'];
  /** Says that `aroundAppend` calls `append` once, with all the effects that it got, so that the service can still share commits. */
  allowsSharedCommits?: boolean;
}

/** The log offsets that a consumer stores in its own database, instead of relying on its consumer group's offsets. */
export interface StoredPositions {
  group: string;
  /** Returns the next offset to read in each partition that has one. */
  list(): Promise<{ topic: string; partition: number; next: number }[]>;
  /** Returns since when the consumer has kept offsets, in epoch milliseconds. */
  builtAt?(): Promise<number | undefined>;
  /**
   * Deletes the offsets and all data that was built from the log up to them, so that the next start reads the log from
   * its beginning. No process of the service runs meanwhile.
   */
  forget(): Promise<void>;
}

/**
 * The ports and helpers that a part is created with. Reading a port that no part of the service declared in `needs`
 * throws.
 */
export interface PartContext {
  readonly contract: Contract;
  /** Clock, randomness, logger, metrics and tracer. */
  readonly runtime: ServiceRuntime;
  /** Each append passes the stages `APPEND` of ../services/runtime/stages.ts. */
  readonly store: EventStore;
  /** The event log. Each batch passes the stages `DELIVER_EVENTS`. */
  readonly log: Log;
  /** Opens the Kafka cluster that the variables of a source name. A simulation has none. */
  readonly openKafka?: ((source: string) => Promise<Log>) | undefined;
  /** Tells the service's database from its copies. */
  readonly continuity?: Pick<Continuity, 'identify'> | undefined;
  /** The work queue. Each command passes the stages `PUBLISH` and `DELIVER_COMMAND`. */
  readonly tasks: Tasks;
  readonly lot: ParkingLot;
  /** The client for calling other services. It is undefined only if all `calls` are optional and have no address. */
  readonly http: HttpClient | undefined;
  /** Encrypts and decrypts personal data explicitly; undefined if the service has no personal field. */
  readonly personal?: Personal | undefined;
  /** The tenants that the service declares, if any. */
  readonly tenants?: Tenants | undefined;
  /** The retention that the service declares, if any. Only then has it `expiries`. */
  readonly retention?: Duration | undefined;
  readonly expiries?: Expiries | undefined;
  /** Set by a simulation, which checks the limits of workers. */
  readonly watchCall?: WatchCall | undefined;
  /** Set by a simulation, which fails a seed for an error in the user's code that no answer shows. */
  readonly reportBug?: ((subject: string, error: unknown) => void) | undefined;
  /** Set by `tradewind start`, which builds a changed view or projection again. Any other start refuses it. */
  readonly rebuildsChanged?: boolean | undefined;
  /** Tells whether a tenant is deleted, for a part that reads tenants from its input. The first tenant is undefined. */
  readonly isTenantDeleted?: ((tenant: string | undefined) => Promise<boolean>) | undefined;
  /** Tells whether a tenant is suspended, for a part that begins work by itself. */
  readonly isTenantSuspended?: ((tenant: string | undefined) => Promise<boolean>) | undefined;
  /** Carries hints within this process and, on one database, to the processes that wait for them. */
  readonly wakeup?: Wakeup | undefined;
  /** Lets sagas, aggregates and workers share commits: those of this service, or on one database those of all. */
  readonly sharedCommits?: SharedCommits | undefined;
  /** Tells the services what has become of a saga's commands, if all services run in this process. */
  readonly sagaDirectory?: SagaDirectory | undefined;
  /** Finds the store of this service, or of another one that runs in this process. */
  readonly storeOf?: ((service: string) => NearStore | undefined) | undefined;
  /** The commands that wait for the service's workers. A service without an event store has none. */
  readonly backlogs?: ServiceBacklogs | undefined;
  /** What the service shares with the others of its process. */
  readonly sharedProcess?: SharedProcess | undefined;
  /** The names that the service lists as given up. */
  readonly abandoned?: readonly string[] | undefined;
  /** All parts of the service, for a part that serves others. */
  readonly parts: readonly Part[];
  /** Returns the value of another part, such as a port's adapter or the values of settings. */
  use<Value>(part: Part<Value>): Value;
}

/** A part that declares environment variables of a service, each with a schema. */
export interface Settings<Shape extends z.ZodRawShape = z.ZodRawShape> extends Part<
  z.output<z.ZodObject<Shape>>,
  never
> {
  readonly kind: 'settings';
  readonly shape: Shape;
}

/** A part that connects to an external system, with a real adapter and a simulated one. */
export interface Port<Adapter = unknown> extends Omit<Part<Adapter, never>, 'uses'>, PortDefinition<Adapter> {
  readonly kind: 'port';
  readonly name: string;
  /** Returns what to call in the place of `migrate`, for a port whose tables depend on the service's tenants. */
  migrationFor?(
    tenants: Tenants | undefined,
    waiting?: Pick<ServiceRuntime, 'logger'> & Pick<OpenContext, 'signal'>,
  ): (url: string) => Promise<void>;
  simulate(context: SimulateContext & { deliver?: DeliverWebhook | undefined }): Adapter;
}

export interface PortDefinition<Adapter> extends Renamable {
  /** The settings and other ports that this port's adapters get from `use`. */
  readonly uses?: readonly (Settings | Port)[];
  /** The adapter's database: `service` shares that of the service, and `own` gets one that is named after the port. */
  readonly database?: 'service' | 'own';
  /**
   * How the port takes part in `tradewind personal-data export` and `erase`; `none` if it keeps no personal data. A port with a
   * database must say it, or both commands end with 1.
   */
  readonly people?: 'none' | PortPeople<NoInfer<Adapter>>;
  /** Migrates the port's database before a release starts. `open` must migrate it too. */
  migrate?(url: string): Promise<void>;
  /** Opens the real adapter. If the adapter has a `close` method, that is called at shutdown. */
  open(context: OpenContext): Adapter | Promise<Adapter>;
  /** Makes an adapter that does no I/O, for tests and for the simulation. */
  simulate(context: SimulateContext & { deliver: DeliverWebhook }): Adapter;
  /**
   * The errors that the real adapter throws when a call was `refused` and had no effect, and when its response was
   * `lost`. The simulation throws the same. Default: errors with the codes `port-unavailable` and `port-timeout`.
   */
  readonly errors?: { refused(): Error; lost(): Error };
}

/** A person by the id that events have. */
export interface PortPerson {
  id: string;
  tenant: string | undefined;
}

export interface PortPeople<Adapter> {
  /** Returns what the port has about a person, as JSON or a promise of it; undefined or an empty list for nothing. */
  export(adapter: Adapter, person: PortPerson): unknown;
  /** Removes that. It may be called again, and for a person whom the port does not know. */
  erase(adapter: Adapter, person: PortPerson): unknown;
}

export interface OpenContext {
  runtime: ServiceRuntime;
  /** The URL of the port's database; empty if it has none. */
  url: string;
  /** The tenants that the service declares, if any. */
  tenants?: Tenants | undefined;
  /** Is aborted if the process is to stop while it starts. */
  signal?: AbortSignal | undefined;
  /** Reports the connections to the port's database in the metrics. */
  watch: WatchConnections;
  use<Value>(part: Part<Value>): Value;
}

/**
 * Sends a webhook from a simulated port, in the background, as its provider would: again if it is refused, and sometimes twice.
 * @param headers a function gets the time of each attempt in epoch milliseconds, for a signature that expires.
 */
export type DeliverWebhook = (
  path: string,
  body: string | Uint8Array,
  headers?: Record<string, string> | ((now: number) => Record<string, string>),
  options?: { after?: Duration },
) => void;

export interface SimulateContext {
  runtime: ServiceRuntime;
  /** Returns state that survives a simulated crash. `create` is called once for all processes of the service. */
  durable<State>(create: () => State): State;
  use<Value>(part: Part<Value>): Value;
}

import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { PartsOf } from '@tradewind/event-store/relay/publish.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { CommandType, Contract, EventType } from '@tradewind/messages/contract.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import type { z } from 'zod';
import type { PartOutline } from './outline-types.ts';

/**
 * What a part needs of the platform, as data. Topics, queues, databases and rights derive from it, and a service gets no
 * port that none of its parts asks for.
 */
export interface Needs {
  /** The service's event store, with its relay. A service whose contract has events always has one. */
  store?: boolean;
  /** Migrates the event store in the place of its own migration, which it must call. */
  storeMigration?: (url: string) => Promise<void>;
  /** The part has the streams `NAME-ID` in that store. No other part may have a name that would share them. */
  streams?: string;
  /** Commands that the part consumes. The runtime declares their queues, unless they have an exchange of their own. */
  handles?: readonly CommandType[];
  /**
   * Durable queues for commands that have an exchange of their own, each bound to it by its patterns. The runtime declares
   * and measures them. A name starts with that of the service and a dot.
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
   * Consumer groups of the log: the service's name, or that with a dot and more. With `parks` the service gets a parking
   * lot.
   */
  groups?: readonly { name: string; parks?: boolean }[];
  /** Services that the part calls over HTTP. With `optional`, a process also starts without their addresses. */
  calls?: readonly { service: string; optional?: boolean }[];
}

/**
 * A piece of a service: an aggregate, a saga, a view, some routes, or anything written by hand on the ports.
 * `Value` is what other parts get from `context.use`. `Emits` names the events of the contract that it can publish.
 */
export interface Part<Value = unknown, Emits extends string = string> {
  /** Tells tools what it is, such as `saga`; `custom` for one that is written by hand. */
  readonly kind: string;
  /** Unique in its service, among the parts of its kind. */
  readonly name?: string;
  /** Other parts that it gets from `context.use`. They belong to the service without being listed, and start first. */
  readonly uses?: readonly Part[];
  /** @param contract of the service that the part belongs to. @throws CodedError `declaration-invalid` */
  needs?(contract: Contract): Needs;
  /** What the console draws of a saga or a view. */
  outline?(contract: Contract): PartOutline;
  /** Called once in each process. It must not do I/O: that begins in `start`. */
  create(context: PartContext): CreatedPart<Value>;
  /** Never set: it only carries the type. */
  readonly emits?: Emits;
}

export interface CreatedPart<Value = unknown> {
  value?: Value;
  routes?: Route[];
  /** Problems of its routes, by code. */
  problems?: ProblemKinds;
  /** Subscribes and starts workers. The service stops them in reverse. */
  start?(): Promise<Stoppable[]> | Stoppable[];
  /** Why the service cannot handle requests now; empty if it can. The event store is checked anyway. */
  unreadyReasons?(): Promise<string[]>;
  /** Further messages that the relay derives from a stored event, and publishes with it. */
  derivedEvents?: PartsOf;
}

/** What a part gets. To read a port that no part of the service has declared in `needs` throws. */
export interface PartContext {
  readonly contract: Contract;
  /** Clock, randomness, logger, metrics and tracer. */
  readonly runtime: ServiceRuntime;
  readonly store: EventStore;
  /** Its `subscribe` is measured. */
  readonly log: Log;
  readonly tasks: Tasks;
  readonly lot: ParkingLot;
  /** Undefined only if all `calls` are optional, and the process has no address for them. */
  readonly http: HttpClient | undefined;
  /** All parts of the service, for a part that serves others. */
  readonly parts: readonly Part[];
  /** The value of another part: the adapter of a port, the values of settings. */
  use<Value>(part: Part<Value>): Value;
}

/** Environment variables of a service, by their schemas. */
export interface Settings<Shape extends z.ZodRawShape = z.ZodRawShape> extends Part<
  z.output<z.ZodObject<Shape>>,
  never
> {
  readonly kind: 'settings';
  readonly shape: Shape;
}

/** A way to the outside, with a real adapter and a simulated one. */
export interface Port<Adapter = unknown> extends Omit<Part<Adapter, never>, 'uses'>, PortDefinition<Adapter> {
  readonly kind: 'port';
  readonly name: string;
}

export interface PortDefinition<Adapter> {
  /** Settings, and other ports, that its adapters get from `use`. */
  readonly uses?: readonly (Settings | Port)[];
  /** `service`: the adapter works on the service's database. `own`: it gets one that has the name of the port. */
  readonly database?: 'service' | 'own';
  /** Brings that database up to date before a release starts. `open` must do so too. */
  migrate?(url: string): Promise<void>;
  /** Opens the real adapter. Its `close`, if it has one, is called at the end. */
  open(context: OpenContext): Adapter | Promise<Adapter>;
  /** Makes an adapter that does no I/O, for tests and for the simulation. */
  simulate(context: SimulateContext): Adapter;
  /**
   * What the real adapter throws when a call was `refused` and had no effect, and when its answer was `lost`. The simulation
   * throws the same. Default: errors with the codes `port-unavailable` and `port-timeout`.
   */
  readonly errors?: { refused(): Error; lost(): Error };
}

export interface OpenContext {
  runtime: ServiceRuntime;
  /** Of its database; empty without one. */
  url: string;
  /** Counts the connections to that database. */
  watch: WatchConnections;
  use<Value>(part: Part<Value>): Value;
}

export interface SimulateContext {
  runtime: ServiceRuntime;
  /** State that outlives the process: `create` is called once for all processes of the service. */
  durable<State>(create: () => State): State;
  use<Value>(part: Part<Value>): Value;
}

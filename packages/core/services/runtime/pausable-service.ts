import type { Route } from '@tradewind/chassis/http/route.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import { readBookmark } from '@tradewind/event-store/continuity/bookmark.ts';
import type { Bookmark } from '@tradewind/event-store/continuity/checkpoint.ts';
import { isSameDatabase, type ExaminedPorts } from '@tradewind/event-store/continuity/examine.ts';
import { isMismatch, toUnreadyReason, type OnLogMismatch } from '@tradewind/event-store/continuity/finding.ts';
import { ContinuityGuard } from '@tradewind/event-store/continuity/guard.ts';
import { guardStore, outboxOf } from '@tradewind/event-store/continuity/guarded-store.ts';
import type { Continuity } from '@tradewind/event-store/continuity/port.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import { storeErrors, type EventStore } from '@tradewind/event-store/port.ts';
import { createRelay, type RelayOptions } from '@tradewind/event-store/relay/relay.ts';
import { logErrors, type Log } from '@tradewind/log/port.ts';
import type { DeliveryOutcome, Tasks } from '@tradewind/tasks/port.ts';
import { Reopenable } from '../../parts/runtime/reopenable.ts';
import type { DeclaredService } from '../service.ts';

const NOTHING: Stoppable = { stop: async () => undefined };

interface PausablePorts {
  store?: (EventStore & Outbox) | undefined;
  continuity?: Continuity | undefined;
  sharesDatabaseWithLog?: boolean;
  log?: Log | undefined;
  tasks?: Tasks | undefined;
}

/**
 * Creates what lets a service detect a database that was restored to an earlier state, if it has a database and a log.
 * @param servesAnyway whether the service only reports a mismatch with the log, instead of refusing all work.
 */
export function createPausable(
  { name: service, parts, contract }: DeclaredService,
  { store, continuity, log, sharesDatabaseWithLog }: PausablePorts,
  runtime: ServiceRuntime,
  servesAnyway: boolean,
): PausableService | undefined {
  if (!store || !continuity || !log) return undefined;
  return new PausableService(
    { service, continuity, log, sharesDatabaseWithLog },
    runtime,
    servesAnyway ? 'serve' : 'hold',
    // A saga has `loadPosition` only to choose its first offsets.
    parts.flatMap((part) => (part.kind === 'saga' && part.needs?.(contract).groups) || []).map(({ name }) => name),
  );
}

/**
 * Pauses a service while `check` finds that its database and the log disagree: routes refuse, consumers leave their
 * queues and groups, the relay stops, and parts that have not started wait. All resume by themselves afterwards.
 */
export class PausableService {
  readonly check: ContinuityGuard;
  readonly #ports: ExaminedPorts;
  readonly #runtime: ServiceRuntime;
  #hasStarted = false;
  /** Creates the topics once the log is reachable, if the service started while the log was down. */
  #makingTopics: Reopenable<Stoppable> | undefined;
  /** The groups of this process that have their offsets at the broker, where no restore takes them back. */
  readonly #groups: Set<string>;
  readonly #temporaryQueues = new Set<string>();

  constructor(ports: ExaminedPorts & { log: Log }, runtime: ServiceRuntime, setting: OnLogMismatch, groups: string[]) {
    this.#groups = new Set(groups);
    const read = (before?: Bookmark) => readBookmark(ports.log, this.#groups, before, () => runtime.clock.now());
    this.check = new ContinuityGuard({ ...ports, readBookmark: read }, runtime, setting);
    this.#ports = ports;
    this.#runtime = runtime;
  }

  /** Starts the check, which compares the database with the log for the first time. */
  async start(): Promise<Stoppable> {
    await this.check.start();
    return {
      stop: async () => {
        this.check.stop();
        await this.#makingTopics?.stop();
      },
    };
  }

  /**
   * Starts the parts: now, or in the background once the check allows the service to use its database.
   * @param start starts the parts. When it is called again after a failure, it continues with the part that failed.
   */
  async startParts(start: () => Promise<void>): Promise<Stoppable> {
    const startRest = async () => {
      await start();
      this.#hasStarted = true;
      return NOTHING;
    };
    if (this.check.session) return startRest();
    const parts = new Reopenable(startRest, this.#runtime);
    return this.#follow(parts, () => this.check.session !== undefined);
  }

  unreadyReason(): string | undefined {
    const { hold } = this.check;
    if (hold) return toUnreadyReason(hold);
    return this.#hasStarted ? undefined : 'starting';
  }

  wrapRoute(route: Route): Route {
    const handleLater: Route['handle'] = async (request) => {
      await this.check.admit();
      if (!this.#hasStarted) throw storeErrors.error('store-unchecked');
      return route.handle(request);
    };
    return {
      ...route,
      handle: (request) => (this.check.session && this.#hasStarted ? route.handle(request) : handleLater(request)),
    };
  }

  /** Returns a store that only reaches a checked database, and brokers whose declarations this service learns of. */
  guard({ store, log, tasks }: PausablePorts): Pick<PausablePorts, 'store' | 'log' | 'tasks'> {
    const declareIn =
      (adapter: Tasks): Tasks['declare'] =>
      (topology) => {
        for (const queue of topology.queues) if (queue.temporary) this.#temporaryQueues.add(queue.name);
        return adapter.declare(topology);
      };
    return {
      store: store && guardStore(store, this.check),
      log: log && { ...log, ensureTopics: (topics) => this.#ensureTopics(() => log.ensureTopics(topics)) },
      tasks: tasks && { ...tasks, declare: declareIn(tasks) },
    };
  }

  pauseSubscriptions(subscribe: Log['subscribe']): Log['subscribe'] {
    return async (options, handle) => {
      if (!options.loadPosition) this.#groups.add(options.group);
      const subscription = new Reopenable(() => subscribe(options, this.#admitted(handle)), this.#runtime);
      const isLogAway = this.#makingTopics !== undefined && !this.#makingTopics.running;
      if (!isLogAway) await subscription.open();
      return { ...this.#follow(subscription), assigned: () => subscription.running?.assigned() ?? [] };
    };
  }

  /** Makes queue consumers pause with the service, except on temporary queues, which stopping would delete. */
  pauseConsumers(consume: Tasks['consume']): Tasks['consume'] {
    return async (queue, options, handle) => {
      if (this.#temporaryQueues.has(queue)) return consume(queue, options, handle);
      const admitted = this.#admitted(handle, giveBack);
      const consumer = new Reopenable(() => consume(queue, options, admitted), this.#runtime);
      await consumer.open();
      return this.#follow(consumer);
    };
  }

  /**
   * Runs the outbox relay, and restarts it whenever the check begins a new session with the database: the relay's
   * cursors and row ids may be invalid after a restore.
   */
  startRelay(options: RelayOptions): Stoppable {
    const { check } = this;
    const relay = createRelay({
      ...options,
      log: { ...options.log, publish: check.publications.track(options.log.publish) },
    });
    let running: Stoppable | undefined;
    const follow = (): void => {
      void running?.stop();
      running = check.session && relay.start(outboxOf(check.session, check));
    };
    const unwatch = check.watch(follow);
    follow();
    return {
      async stop() {
        unwatch();
        await running?.stop();
      },
    };
  }

  /**
   * Creates the topics. If the log is down and the database provably was not replaced, the service starts anyway, and
   * the topics are created in the background.
   */
  async #ensureTopics(ensure: () => Promise<void>): Promise<void> {
    try {
      await ensure();
    } catch (error) {
      if (!logErrors.is(error, 'log-unavailable') || !(await isSameDatabase(this.#ports.continuity))) throw error;
      this.#makingTopics ??= new Reopenable(() => ensure().then(() => NOTHING), this.#runtime);
      this.#makingTopics.resume();
    }
  }

  /**
   * Wraps a handler so that it does not run, and so has no external effect, until the check has accepted the database.
   */
  #admitted<Input, Result>(handle: (input: Input) => Promise<Result>, onRefusal?: (error: unknown) => NoInfer<Result>) {
    return (input: Input): Promise<Result> =>
      this.check.session ? handle(input) : this.check.admit().then(() => handle(input), onRefusal);
  }

  /**
   * Pauses and resumes background work as `isWanted` changes. By default it pauses only when database and log are found
   * to disagree, not while they are still being compared.
   */
  #follow(running: Reopenable<Stoppable>, isWanted = () => !isMismatch(this.check.hold)): Stoppable {
    const follow = () => (isWanted() ? running.resume() : running.pause());
    const unwatch = this.check.watch(follow);
    follow();
    return {
      stop() {
        unwatch();
        return running.stop();
      },
    };
  }
}

function giveBack(error: unknown): DeliveryOutcome {
  return { type: 'retry', reason: String(error), uncounted: true };
}

import { readConfig } from '@tradewind/chassis/config.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { storeUnreadyReasons, type Service, type ServiceRuntime, type Stoppable } from '@tradewind/chassis/service.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { pinSpread } from '@tradewind/event-store/pin-spread.ts';
import { startPruning, pruningFor, type PruningSettings } from '@tradewind/event-store/pruning.ts';
import { startRelay, type RelayOptions } from '@tradewind/event-store/relay/relay.ts';
import { PartitionWatch } from '@tradewind/log/partition-watch.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { registerQueueMetrics } from '@tradewind/tasks/metrics.ts';
import { startRedrivingUnreadable } from '@tradewind/tasks/unreadable-letters.ts';
import { z } from 'zod';
import { describePart } from '../../parts/describe-part.ts';
import { CommandWithdrawn } from '../../commands/withdrawal.ts';
import { createFeed } from '../../feed/route.ts';
import { attributeRoute } from '../../http/runtime/attribution.ts';
import { recognizeUnfitRepeats } from '../../http/runtime/unfit-repeats.ts';
import { createChangesRoute } from '../../http/runtime/live/changes-route.ts';
import type { CreatedPart, Part, PartContext } from '../../parts/part.ts';
import { isPort } from '../../parts/port.ts';
import { isSettings } from '../../parts/settings.ts';
import type { KnownValues } from '../../privacy/known-values.ts';
import { createPersonSearch } from '../../privacy/personal-data.ts';
import { portsRoutes } from '../../privacy/ports-route.ts';
import { warnOfOwnFolds } from '../../retention/outlived.ts';
import { timesOf } from '../../retention/period.ts';
import { createRetention } from '../../retention/runtime/create.ts';
import { tenantChecksOf } from '../../tenants/runtime/gate.ts';
import { scopeRoute } from '../../tenants/runtime/scope-route.ts';
import { startTenants } from '../../tenants/runtime/stored-data.ts';
import { createWorkerStates } from '../../workers/runtime/routes.ts';
import { taskTopologyOf, topicsOf } from '../access.ts';
import { warningsIn, type DeclaredService } from '../service.ts';
import { createPart } from './create-part.ts';
import { createDeadLetters } from './dead-letters.ts';
import type { PausableService } from './pausable-service.ts';
import { checkHandWritten, completeRoute, reviewRoute } from './review-route.ts';
import { defaultsOf, type ServicePorts, type SettingValues } from './service-ports.ts';
import { stagePorts, type StagedPorts } from './staged-ports.ts';

/**
 * Parses a service's settings from environment variables.
 * @throws CodedError `config-invalid`
 */
export function readSettings(declared: DeclaredService, env: Record<string, string | undefined>): SettingValues {
  return readConfig(z.object(declared.settings), env);
}

/**
 * Compiles a declaration into the `Service` that every topology runs. It does no I/O.
 * @param settings as `readSettings` gives them. What is left out has its default.
 */
export function createService(
  declared: DeclaredService,
  given: ServicePorts,
  runtime: ServiceRuntime,
  settings: SettingValues = readSettings(declared, {}),
): Service {
  const values = { ...defaultsOf(declared), ...settings };
  const staged = stagePorts(declared, given, runtime, values);
  const { ofRuntime: ports, pausable } = staged;
  const keysKept = String(values['IDEMPOTENCY_KEYS_KEPT']);
  const pruning = pruningFor(keysKept, timesOf(declared.retention));
  const parts = createPartsOn(declared, staged, runtime, values);
  const changes = createChangesRoute(declared.name, parts, ports.log, runtime.clock);
  const created: CreatedPart[] = [
    ...parts,
    createFeed(declared, ports.log, ports.store),
    changes,
    createRetention(declared, ports.store, runtime),
    takeUpCommands(declared, ports, runtime),
    searchPeople(declared, ports, runtime, parts),
    { routes: portsRoutes(declared.name, declared.ports, (port) => staged.ofParts.adapters?.get(port)) },
    createDeadLetters(declared, ports, runtime),
    createWorkerStates(declared, { store: ports.store, backlogs: staged.backlogs }, runtime),
  ];
  const { store, tasks } = ports;
  const { queues } = taskTopologyOf(declared);
  if (store) ports.sagaDirectory?.stores.set(declared.name, store);
  if (tasks && queues.length > 0) registerQueueMetrics(queues, { tasks, ...runtime });
  const partsOf = derivedEventsOf(created);
  const routes = created
    .flatMap((each) => each.routes ?? [])
    .map((route) => recognizeUnfitRepeats(completeRoute(route), declared.needs.store ? store : undefined))
    .map((route) => scopeRoute(attributeRoute(route), declared.tenants, staged.gate))
    .map((route) => (staged.sealing ? hideInErrors(route, staged.sealing.known) : route));
  const doubts = routes.flatMap(reviewRoute);
  const running: Stoppable[] = [];
  return {
    name: declared.name,
    correlatedBy: declared.correlatedBy,
    ...(declared.needs.store && { keysKept }),
    routes: routes.map((route) => pausable?.wrapRoute(route) ?? route),
    problems: Object.assign({}, ...created.map(({ problems }) => problems)) as Service['problems'],
    async start(retry = (_, step) => step()) {
      for (const warning of [...warningsIn(declared), ...warnOfOwnFolds(declared), ...doubts])
        runtime.logger.warn({ code: 'declaration-doubtful' }, warning);
      if (declared.tenants) await startTenants(declared.name, declared.tenants, { ...given, ...staged });
      await declareBrokers(declared, ports, retry);
      if (pausable) running.push(await pausable.start());
      const agreesWithLog = pausable?.check.hold === undefined;
      const holdsLog = await ports.placeLog?.({ derivesEvents: partsOf !== undefined, agreesWithLog });
      const relaying = { ...runtime, ...(partsOf && { partsOf }), holdsLog, pausable };
      running.push(...startWorkers(declared, ports, relaying, pruning));
      const waiting = [...created];
      const startParts = async () => {
        for (; waiting[0]; waiting.shift()) running.push(...((await waiting[0].start?.()) ?? []));
      };
      if (pausable) running.push(await retry('a server', () => pausable.startParts(startParts)));
      else await retry('a server', startParts);
    },
    async finishCalls(withinMs) {
      await Promise.all(parts.flatMap((each) => each.finishCalls?.(withinMs) ?? []));
    },
    async stop() {
      while (running.length > 0) await running.pop()?.stop();
    },
    async unreadyReasons() {
      const held = pausable?.unreadyReason();
      if (held) return [held];
      const ofStore = declared.needs.store && store ? storeUnreadyReasons(store) : [];
      const reasons = await Promise.all([ofStore, ...created.map((each) => each.unreadyReasons?.() ?? [])]);
      return [...new Set(reasons.flat())];
    },
  };
}

/** A service with personal data has this route anyway. Of one without sagas and retention, the topic tells all. */
function searchPeople(
  { contract, needs, personal, retention, tenants }: DeclaredService,
  ports: ServicePorts,
  runtime: ServiceRuntime,
  parts: CreatedPart[],
): CreatedPart {
  const finders = parts.flatMap(({ findOpenSaga }) => findOpenSaga ?? []);
  return needs.store && !personal && (retention || finders.length > 0)
    ? createPersonSearch({ contract, ports, runtime }, tenants !== undefined, finders)
    : {};
}

/** An error that is no answer is logged, so it must not quote personal values. */
function hideInErrors(route: Route, known: KnownValues): Route {
  const handle: Route['handle'] = async (request) => {
    try {
      return await route.handle(request);
    } catch (error) {
      throw error instanceof Problem || error instanceof CodedError ? error : known.hideInError(error);
    }
  };
  return { ...route, handle };
}

/** Creates the topics, exchanges and queues of a service that are missing. */
export async function declareBrokers(
  declared: DeclaredService,
  { log, tasks, partitions }: ServicePorts,
  retry: NonNullable<Parameters<Service['start']>[0]>,
): Promise<void> {
  const topics = topicsOf(declared, partitions);
  const topology = taskTopologyOf(declared);
  if (log && topics.length > 0) await retry('the log', () => log.ensureTopics(topics));
  if (tasks && topology.exchanges.length > 0) await retry('the work queue', () => tasks.declare(topology));
}

/**
 * Starts a service's background workers: the partition watcher and, with an event store, the outbox relay and pruning.
 */
function startWorkers(
  declared: DeclaredService,
  ports: ServicePorts,
  {
    pausable,
    ...options
  }: ServiceRuntime & Pick<RelayOptions, 'partsOf' | 'holdsLog'> & { pausable: PausableService | undefined },
  pruning: Partial<PruningSettings>,
): Stoppable[] {
  const { name, needs } = declared;
  const { log, tasks, wakeup } = ports;
  if (!log) return [];
  const store = needs.store ? ports.store : undefined;
  const topics = topicsOf(declared).map((topic) => topic.name);
  const written = store && {
    topic: topicOf(name),
    pin: (partitions: number) => pinSpread(store, log, topicOf(name), partitions),
  };
  const watch = new PartitionWatch({ log, topics, written, ...options });
  watch.start();
  if (!store || !tasks) return [watch];
  const pinnedLog = { features: log.features, publish: watch.publish };
  const probeLog = () => log.ends(topicOf(name));
  const relaying = { outbox: store, log: pinnedLog, probeLog, tasks, wakeup, name, ...options };
  const relay = pausable ? pausable.startRelay(relaying) : startRelay(relaying);
  const readLogStart = async () => (await horizonLevel.read(store)).data.before;
  return [watch, startPruning({ store, ...options }, { ...pruning, readLogStart }), relay];
}

/** Creates the part that redrives the dead letters which an older process of the service could not read. */
function takeUpCommands(
  declared: DeclaredService,
  { tasks, sagaDirectory }: ServicePorts,
  runtime: ServiceRuntime,
): CreatedPart {
  const queues = taskTopologyOf(declared).queues.map(({ name }) => name);
  if (!tasks || queues.length === 0) return {};
  const known = [...declared.needs.handles, ...Object.values(declared.contract.events), CommandWithdrawn].map(
    (each) => each.definition,
  );
  const isGivenUp = async (id: string) => (await sagaDirectory?.find(id))?.saga.hasEnded === true;
  return { start: () => [startRedrivingUnreadable({ tasks, queues, known, isGivenUp, ...runtime })] };
}

/** Joins the events that the parts of a service derive from a stored one, in the order of the parts. */
export function derivedEventsOf(parts: readonly (CreatedPart | undefined)[]): RelayOptions['partsOf'] {
  const deriving = parts.flatMap((each) => each?.derivedEvents ?? []);
  return deriving.length > 0 ? (row) => deriving.flatMap((derive) => derive(row)) : undefined;
}

/** Creates the parts of a service, in the order of `declared.parts`, and starts none. No continuity check holds their calls back. */
export function createParts(
  declared: DeclaredService,
  unsealed: ServicePorts,
  runtime: ServiceRuntime,
  settings: SettingValues,
): CreatedPart[] {
  const unchecked = { ...unsealed, continuity: undefined, closures: undefined, restorable: false };
  return createPartsOn(declared, stagePorts(declared, unchecked, runtime, settings), runtime, settings);
}

function createPartsOn(
  declared: DeclaredService,
  { ofParts: ports, ofRuntime, sealing, gate, backlogs, addHooksOf }: StagedPorts,
  runtime: ServiceRuntime,
  settings: SettingValues,
): CreatedPart[] {
  const { name, contract, parts } = declared;
  const created = new Map<Part, CreatedPart>();
  const given = <T>(port: T | undefined, what: string): T =>
    port ?? refuseDeclaration(`a part of ${name} uses ${what}, which none of its parts declares`);
  let isWrapped = false;
  const context: PartContext = {
    contract,
    runtime: sealing ? { ...runtime, logger: sealing.known.hideInLog(runtime.logger) } : runtime,
    parts,
    http: ports.http,
    openKafka: ports.openKafka,
    continuity: ports.continuity,
    personal: sealing?.personal,
    tenants: declared.tenants,
    retention: declared.retention,
    abandoned: declared.abandoned,
    expiries: ports.expiries,
    watchCall: ports.watchCall,
    reportBug: ports.reportBug,
    rebuildsChanged: ports.rebuildsChanged,
    wakeup: ports.wakeup,
    ...tenantChecksOf(gate),
    sagaDirectory: ports.sagaDirectory,
    storeOf: (service) => (service === name ? ofRuntime.store : ports.sagaDirectory?.stores.get(service)),
    sharedProcess: ports.sharedProcess,
    backlogs,
    // A hand-written wrapper of `append` may not expect a commit that spans services.
    get sharedCommits() {
      return isWrapped ? undefined : ports.sharedCommits;
    },
    get store() {
      return given(ports.store, 'the event store (store)');
    },
    get log() {
      return given(ports.log, 'the log (reads)');
    },
    get tasks() {
      return given(ports.tasks, 'the work queue (handles, sends)');
    },
    get lot() {
      return given(ports.lot, 'a parking lot (groups)');
    },
    use<Value>(part: Part<Value>) {
      const { value } = given(created.get(part), `${describePart(part)} (uses)`);
      if (ports.standIns?.has(part)) return ports.standIns.get(part) as Value;
      return (isSettings(part) ? settings : isPort(part) ? ports.adapters?.get(part) : value) as Value;
    },
  };
  for (const part of parts) created.set(part, createPart(part, context));
  for (const [part, each] of created) if (part.kind === 'custom') checkHandWritten(each);
  addHooksOf([...created.values()]);
  isWrapped = [...created.values()].some((each) => each.aroundAppend && !each.allowsSharedCommits);
  return [...created.values(), ...(sealing ? [sealing.part] : [])];
}

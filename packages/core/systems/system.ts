import { nameOf, type Contract } from '@tradewind/messages/contract.ts';
import { checkName, findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { hasOwnQueue } from '../commands/queues.ts';
import { checkErrorShape, type ErrorShape } from '../http/error-shape.ts';
import { checkPlatformRole } from '../http/roles.ts';
import { checkAbandoned } from '../parts/stored-names.ts';
import type { Upstream } from '../programs/upstream.ts';
import { checkFolds } from '../retention/check-folds.ts';
import type { Folds } from '../retention/expires-with.ts';
import { warnOfOutlived, warnOfOwnFolds } from '../retention/outlived.ts';
import { findDoubtsOfPeriod, checkSamePeriod } from '../retention/period.ts';
import { accessOf } from '../services/access.ts';
import type { Objective } from '../services/objective.ts';
import type { DeclaredService } from '../services/service.ts';
import { checkSameTenants, type Tenants } from '../tenants/tenants.ts';
import type { StandIn } from './stand-in.ts';
import type { Workload } from './workload.ts';
import { checkSenderOwners } from './sender-owners.ts';

/** An invariant that must hold for a whole system. The ledger package defines and checks invariants. */
export interface SystemInvariant {
  readonly kind: string;
  /** The contracts of the services whose events the invariant reads. */
  readonly from: readonly Contract[];
  readonly folds?: Folds;
  /** What is probably a mistake in the invariant's options. */
  readonly warnings?: readonly string[];
}

export interface SystemDefinition {
  /**
   * The services, each given directly or as the path of a file that default-exports it, relative to the system's file.
   */
  services: readonly (string | DeclaredService)[];
  /** The existing HTTP services that stand behind the gateway, each made by `upstream(…)`. */
  upstreams?: readonly Upstream[];
  invariants?: readonly SystemInvariant[];
  /** The roles that routes may name besides `customer` and `operator`, spelled as tokens spell them. */
  roles?: readonly string[];
  /** Gives all data to tenants, and keeps them apart. Each service needs the same option. */
  tenants?: Tenants;
  /** How long ended sagas, closed aggregates and the log are kept, such as `90d`. Each service needs the same option. Default: for ever. */
  retention?: Duration;
  /** The role that an operator or a listener needs as well to reach all tenants, spelled as tokens spell it. Required with `tenants`. */
  platformRole?: string;
  /**
   * The users' behaviour in the simulation, or the path of a file that default-exports it. Default: requests generated
   * from the routes' schemas.
   */
  workload?: string | Workload;
  /** The title in the OpenAPI document. Default: the system's name. */
  title?: string;
  /** The API version in the OpenAPI document. */
  version?: string;
  /** The description in the OpenAPI document. */
  description?: string;
  /** The body of errors, for the routes of `route(…)` and for unknown paths, such as `{ message: '{detail}' }`. Default: RFC 9457. */
  errors?: ErrorShape;
  /** The path of a public `GET` that counts things by state, as `{ "bookings": { "open": 3 } }`. `tradewind status` shows them. */
  counts?: string;
  /** The file whose default export adds pages to the console, relative to the system's file. */
  console?: string;
  /**
   * The contracts of services that are deployed separately. This system's services may send them commands, read their
   * events and call them.
   */
  external?: readonly Contract[];
  /**
   * What takes the place of external and remote services in a simulation, and of external ones under `start` with `STAND_INS=on`: `standIn(…)`, a
   * service, or the path or package that default-exports one. Default: a service that is derived from the sagas' steps.
   */
  standIns?: readonly (string | DeclaredService | StandIn)[];
  /**
   * The name of another system whose servers and gateway this one shares in a cluster. Its chart then has only its own
   * services.
   */
  partOf?: string;
  /** Service level objectives, in addition to the gateway's availability. Each gets alerts in a cluster. */
  objectives?: readonly Objective[];
  /** The services that get several processes with `REPLICAS`. Default: all. */
  replicated?: readonly string[];
  /** The names of services that are gone, and whose stored data is given up. */
  abandoned?: readonly string[];
}

/** The default export of a system's file. */
export interface SystemDeclaration extends SystemDefinition {
  readonly kind: 'system';
  readonly name: string;
  /** What is probably a mistake in the options of the system and of its invariants. */
  readonly warnings?: readonly string[];
}

/** A system whose services are loaded and have been checked against each other. */
export interface System extends Omit<SystemDeclaration, 'services'> {
  /** The services in start order: where possible, each comes after those that it sends commands to. */
  services: readonly DeclaredService[];
  /** The names of the services that are stand-ins. Their contracts are not in `external` any more. */
  stoodInFor?: readonly string[];
  /** The remote services that stand-ins have replaced, as they were declared. */
  remotes?: readonly DeclaredService[];
}

const OPTIONS: KnownOptions<SystemDefinition> = {
  services: 'plain',
  upstreams: 'plain',
  invariants: 'guard',
  roles: 'plain',
  tenants: 'guard',
  retention: 'guard',
  platformRole: 'guard',
  workload: 'plain',
  title: 'plain',
  version: 'plain',
  description: 'plain',
  errors: 'plain',
  counts: 'plain',
  console: 'plain',
  external: 'plain',
  standIns: 'plain',
  partOf: 'plain',
  objectives: 'plain',
  replicated: 'plain',
  abandoned: 'plain',
};

const OBJECTIVE: KnownOptions<Objective> = {
  name: 'plain',
  description: 'plain',
  percent: 'plain',
  within: 'plain',
  alert: 'plain',
  summary: 'plain',
  measuresTime: 'plain',
  measure: 'plain',
};

/** Declares a system: a list of services. */
export function system(name: string, definition: SystemDefinition): SystemDeclaration {
  checkName('a system', name);
  if (definition?.partOf !== undefined) checkName(`the system that ${name} is part of`, definition.partOf);
  if (!Array.isArray(definition?.services) || definition.services.length === 0)
    refuseDeclaration(`the system ${name} needs a list of services`);
  const { invariants, objectives, upstreams } = definition;
  const warnings = [
    ...reviewOptions(`the system ${name}`, definition, OPTIONS),
    ...reviewOptions(`tenants of the system ${name}`, definition.tenants, { first: 'plain' }),
    ...[objectives ?? []].flat().flatMap((each) => reviewOptions(`an objective of ${name}`, each, OBJECTIVE)),
    ...findDoubtsOfPeriod({ ...definition, name }),
    ...[invariants, upstreams].flat().flatMap((each) => each?.warnings ?? []),
  ];
  checkPlatformRole(name, definition);
  checkErrorShape(name, definition.errors);
  return { ...definition, kind: 'system', name, warnings };
}

/** Names that services may not use, because the platform has processes and databases with these names. */
const RESERVED = ['gateway', 'console', 'brokers', 'platform', 'operator', 'ledger', 'engine'];

/**
 * Checks that services fit together. `manifestOf` checks their routes.
 * @throws CodedError `declaration-invalid`
 */
export function assembleSystem(
  declaration: Omit<System, 'services'> & SystemDeclaration,
  services: readonly DeclaredService[],
): System {
  const names = services.map(({ name }) => name);
  const repeated = findRepeated(names);
  if (repeated) refuseDeclaration(`${declaration.name} has two services that are called ${repeated}`);
  const databases = services.flatMap((each) => Object.values(accessOf(each).databases));
  const reserved = [...names, ...databases].find((name) => RESERVED.includes(name));
  if (reserved) refuseDeclaration(`the platform needs the name ${reserved} for itself: choose another`);
  const shared = findRepeated(databases);
  if (shared) refuseDeclaration(`two services or ports would share the database ${shared}: rename one`);
  const unknown = declaration.replicated?.find((name) => !names.includes(name));
  if (unknown)
    refuseDeclaration(`${declaration.name} lists ${unknown} as replicated, which is not one of its services`);
  checkAbandoned(declaration.name, declaration.abandoned, names);
  checkSameTenants(declaration, services);
  const byName = new Map(services.map((each) => [each.name, each]));
  const external = externalContracts(declaration, names);
  checkInvariants(declaration, [...names, ...external.keys()]);
  checkRetention(declaration, services);
  for (const each of services) checkPartners(each, byName, external);
  checkUpstreams(declaration, [...RESERVED, ...names, ...external.keys()]);
  checkIdentify(declaration, services);
  checkSenderOwners(services);
  return { ...withFoldWarnings(declaration, services), services: inStartOrder(byName) };
}

/** Adds the warnings about views, projections and invariants that only the whole system shows. */
function withFoldWarnings(declaration: SystemDeclaration, services: readonly DeclaredService[]): SystemDeclaration {
  const { retention, invariants = [], warnings = [] } = declaration;
  if (!retention) return declaration;
  const all = [...services.flatMap(({ parts }) => parts), ...invariants].flatMap(({ folds }) => folds ?? []);
  const told = services.flatMap(warnOfOwnFolds);
  const untold = warnOfOutlived(all, services).filter((each) => !told.includes(each));
  return { ...declaration, warnings: [...new Set([...warnings, ...untold])] };
}

/** A stand-in keeps everything. */
function checkRetention(declaration: Omit<System, 'services'>, all: readonly DeclaredService[]): void {
  const services = all.filter(({ name }) => !declaration.stoodInFor?.includes(name));
  checkSamePeriod(declaration, services);
  const { external = [], stoodInFor = [] } = declaration;
  if (declaration.retention)
    checkFolds(services, declaration.invariants?.flatMap(({ folds }) => folds ?? []) ?? [], [
      ...external.map(({ service }) => service),
      ...stoodInFor,
    ]);
}

function externalContracts({ name, external = [] }: SystemDeclaration, own: string[]): Map<string, Contract> {
  if (!Array.isArray(external) || external.some((each: Contract) => typeof each?.service !== 'string'))
    refuseDeclaration(`the option external of ${name} must be a list of contracts`);
  const contracts = new Map(external.map((each: Contract) => [each.service, each]));
  const both = own.find((service) => contracts.has(service));
  if (both) refuseDeclaration(`${name} has the service ${both}, and lists it as external too`);
  return contracts;
}

const ADD_IT = 'add its service to the system, or its contract to external';

function checkPartners(
  { name, needs }: DeclaredService,
  all: Map<string, DeclaredService>,
  external: Map<string, Contract>,
): void {
  const contractOf = (service: string) => all.get(service)?.contract ?? external.get(service);
  const isHandled = (command: string) =>
    [...all.values()].some((each) => each.needs.handles.some((handled) => nameOf(handled) === command));
  const unhandled = needs.sends.find(
    (command) => hasOwnQueue(command) && !isHandled(nameOf(command)) && !external.has(command.service),
  );
  if (unhandled) refuseDeclaration(`${name} sends ${nameOf(unhandled)}, which nobody handles: ${ADD_IT}`);
  const unsent = needs.reads.find(({ service, type }) => !contractOf(service)?.events[type]);
  if (unsent) refuseDeclaration(`${name} reads ${nameOf(unsent)}, which nobody publishes: ${ADD_IT}`);
  const stray = needs.awaits.find(({ command, answer }) => command.service !== answer.service);
  if (stray)
    refuseDeclaration(
      `${name} waits for ${nameOf(stray.answer)} in answer to ${nameOf(stray.command)}, which ${stray.command.service} cannot send`,
    );
  const open = needs.asks?.find(({ service, type }) => !contractOf(service)?.questions?.[type]);
  if (open) refuseDeclaration(`${name} asks ${nameOf(open)}, which nobody answers: ${ADD_IT}`);
  const absent = needs.calls.find(({ service }) => !contractOf(service));
  if (absent) refuseDeclaration(`${name} calls ${absent.service}, which is not in the system`);
}

function checkUpstreams({ name, partOf, upstreams = [] }: SystemDeclaration, taken: string[]): void {
  if (!Array.isArray(upstreams) || upstreams.some((each: Upstream) => each?.kind !== 'upstream'))
    refuseDeclaration(`the upstreams of ${name} must be a list, each made by upstream(…)`);
  if (partOf !== undefined && upstreams.length > 0)
    refuseDeclaration(`${name} uses the gateway of ${partOf}: declare its upstreams in that system`);
  const repeated = findRepeated([
    ...new Set(taken),
    ...upstreams.flatMap(({ program, path }: Upstream) => [program.name, path]),
  ]);
  if (repeated) refuseDeclaration(`an upstream of ${name} has the name or path ${repeated}, which is taken`);
}

/** The gateway knows only the `identify` of its own release. A stand-in may bring that one. */
function checkIdentify(
  { name, partOf, stoodInFor }: Omit<System, 'services'>,
  services: readonly DeclaredService[],
): void {
  const own = services.find(
    (each) => each.parts.some(({ kind }) => kind === 'identify') && !stoodInFor?.includes(each.name),
  );
  if (partOf !== undefined && own)
    refuseDeclaration(
      `${name} uses the gateway of ${partOf}, which would never ask the identify of ${own.name}: declare it in that system`,
    );
}

function checkInvariants({ name, invariants = [] }: SystemDeclaration, known: string[]): void {
  if (!Array.isArray(invariants) || invariants.some((each: SystemInvariant) => !Array.isArray(each?.from)))
    refuseDeclaration(`the invariants of ${name} must be a list, each made by invariant(…) or audit(…)`);
  const absent = invariants
    .flatMap(({ from }: SystemInvariant) => from)
    .find(({ service }) => !known.includes(service));
  if (absent) refuseDeclaration(`an invariant of ${name} reads ${absent.service}, which is not in the system`);
}

function inStartOrder(all: Map<string, DeclaredService>): DeclaredService[] {
  const seen = new Set<DeclaredService>();
  const ordered: DeclaredService[] = [];
  const visit = (each: DeclaredService | undefined): void => {
    if (!each || seen.has(each)) return;
    seen.add(each);
    for (const { service } of each.needs.sends) visit(all.get(service));
    ordered.push(each);
  };
  all.forEach(visit);
  return ordered;
}

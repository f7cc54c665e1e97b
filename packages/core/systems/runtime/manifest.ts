import type { Clock } from '@tradewind/chassis/clock.ts';
import { httpErrors, type HttpClient } from '@tradewind/chassis/http/client.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { hasTail } from '@tradewind/chassis/http/router.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { toPublicRoute, type PublicRoute } from '../../http/public-route.ts';
import { checkRoles } from '../../http/roles.ts';
import { identificationOf } from '../../identify/identify.ts';
import type { Identification } from '../../identify/protocol.ts';
import type { Part } from '../../parts/part.ts';
import { programsOf, type Program } from '../../programs/program.ts';
import { accessOf, taskTopologyOf, type ServiceAccess } from '../../services/access.ts';
import { createParts, createService } from '../../services/runtime/create-service.ts';
import { SystemMemory } from '../../services/runtime/memory-ports.ts';
import { defaultsOf, type ServicePorts } from '../../services/runtime/service-ports.ts';
import type { DeclaredService } from '../../services/service.ts';
import { sourcesOf, type Source } from '../../sources/source.ts';
import type { System } from '../system.ts';

/** A system described as JSON, so that the gateway, the charts and tools can use it without loading its code. */
export interface Manifest extends Pick<
  System,
  'name' | 'title' | 'version' | 'description' | 'counts' | 'roles' | 'platformRole' | 'upstreams' | 'errors'
> {
  /** Whether the system has tenants. */
  tenants?: true;
  services: ServiceManifest[];
  routes: PublicRoute[];
  /** The programs of remote services and upstreams, if there are any. */
  programs?: Program[];
  identify?: Identification;
}

export interface ServiceManifest extends ServiceAccess {
  name: string;
  /** The path parameter whose value is logged as a request's `correlation_id`. */
  correlatedBy?: string;
  /** Whether the service's database has an event store. */
  store: boolean;
  /** The names of the service's command queues. */
  queues: string[];
  groups: { name: string; parks: boolean }[];
  /** The foreign topics that the service reads, if there are any. Their groups are among `groups`. */
  sources?: Source[];
}

export type { PublicRoute };

/** Paths that the gateway or every service answers itself. */
const TAKEN_PATH = /^\/(openapi\.json$|calls$|metrics$|(docs|console|health)(\/|$))/;

/** A start asks for the manifest several times, and building it creates every service. */
const manifests = new WeakMap<System, Manifest>();

/**
 * Builds a system's manifest.
 * @throws CodedError `declaration-invalid` for routes that cannot all be served
 */
export function manifestOf(system: System): Manifest {
  const manifest = manifests.get(system) ?? buildManifest(system);
  manifests.set(system, manifest);
  return manifest;
}

function checkCounts({ name, counts }: System, offered: Manifest['routes']): void {
  if (counts !== undefined && !offered.some(({ method, path }) => method === 'GET' && path === counts))
    refuseDeclaration(`${name} has its counts at ${counts}, but no service has a public GET of that path`);
}

function buildManifest(system: System): Manifest {
  const { name, title, version, description, counts, roles, tenants, services } = system;
  const routes = services.flatMap((each) => inspect(each).routes.map((route) => ({ service: each.name, route })));
  checkRoutes(routes);
  checkTails(routes);
  checkRoles(
    name,
    roles ?? [],
    routes.map(({ route }) => route),
  );
  const offered = routes.filter(({ route }) => route.audience === 'public').map(toPublicRoute);
  checkCounts(system, offered);
  return {
    name,
    ...(title !== undefined && { title }),
    ...(version !== undefined && { version }),
    ...(description !== undefined && { description }),
    ...(counts !== undefined && { counts }),
    ...(roles && { roles }),
    ...(system.errors && { errors: system.errors }),
    ...(tenants && tenantFieldsOf(system)),
    services: services.map(toServiceManifest),
    routes: offered,
    ...programFieldsOf(system),
    ...identifyFieldsOf(system),
  };
}

function identifyFieldsOf({ services }: System): Pick<Manifest, 'identify'> {
  const identify = identificationOf(services);
  return identify ? { identify } : {};
}

function programFieldsOf(system: System): Pick<Manifest, 'programs' | 'upstreams'> {
  const { name, roles = [], upstreams = [] } = system;
  checkRoles(name, roles, upstreams);
  const taken = upstreams.find(({ path }) => TAKEN_PATH.test(path));
  if (taken) refuseDeclaration(`an upstream has the path ${taken.path}, which the platform needs for itself`);
  const programs = programsOf(system);
  return { ...(programs.length > 0 && { programs }), ...(upstreams.length > 0 && { upstreams }) };
}

/**
 * Creates a service on simulated ports without starting it, to list its routes and problems, hand-written ones
 * included.
 */
export function inspect(declared: DeclaredService): Pick<Service, 'name' | 'routes' | 'problems'> {
  return createService(declared, ...withoutWorld(declared), {});
}

/** Tells whether the routes of a part are the user's. The other parts bring the platform's routes for operators. */
function hasOwnRoutes(part: Part | undefined): boolean {
  return (
    part?.serves !== undefined || ['state-route', 'route', 'webhook', 'router', 'custom'].includes(part?.kind ?? '')
  );
}

/** Lists the public routes that the user has declared or written. */
export function listOwnRoutes(declared: DeclaredService): Route[] {
  return createParts(declared, ...withoutWorld(declared), defaultsOf(declared))
    .flatMap(({ routes = [] }, at) => (hasOwnRoutes(declared.parts[at]) ? routes : []))
    .filter(({ audience }) => audience === 'public');
}

function withoutWorld(declared: DeclaredService): [ServicePorts, ServiceRuntime] {
  const runtime = {
    clock: stoppedClock,
    random: seededRandom(0),
    logger: pino({ level: 'silent' }),
    metrics: new Registry(),
  };
  return [new SystemMemory().portsOf(declared, runtime, { http: noHttp }), runtime];
}

const stoppedClock: Clock = {
  now: () => 0,
  elapsed: () => 0,
  sleep: () => new Promise(() => undefined),
  after: () => () => undefined,
};
const noHttp: HttpClient = {
  send: () => Promise.reject(httpErrors.error('http-unreachable')),
};

function tenantFieldsOf({ platformRole }: System): Pick<Manifest, 'tenants' | 'platformRole'> {
  return { tenants: true, ...(platformRole !== undefined && { platformRole }) };
}

function toServiceManifest(declared: DeclaredService): ServiceManifest {
  const { name, needs, correlatedBy } = declared;
  const sources = sourcesOf(declared);
  return {
    name,
    ...(correlatedBy !== undefined && { correlatedBy }),
    store: needs.store,
    ...accessOf(declared),
    queues: taskTopologyOf(declared).queues.map((queue) => queue.name),
    groups: needs.groups.map((group) => ({ name: group.name, parks: group.parks ?? false })),
    ...(sources.length > 0 && { sources }),
  };
}

/**
 * Refuses duplicate routes. Paths that differ only in parameter names are duplicates. An internal route can conflict
 * only within its own service.
 */
function checkRoutes(routes: { service: string; route: Route }[]): void {
  const seen = new Map<string, string>();
  for (const { service, route } of routes) {
    const { method, path, audience } = route;
    if (TAKEN_PATH.test(path))
      refuseDeclaration(`${service} has the route ${path}, which the platform needs for itself`);
    const shape = `${method} ${path.replaceAll(/\{[^}]*\}/g, '{}')}`;
    for (const key of [`${service} ${shape}`, ...(audience === 'public' ? [shape] : [])]) {
      const first = seen.get(key);
      if (first) refuseDeclaration(`${method} ${path} is declared twice: by ${first} and by ${service}`);
      seen.set(key, service);
    }
  }
}

/**
 * Refuses an internal route beneath a public wildcard path of the same service, since the gateway would forward to it.
 */
function checkTails(routes: { service: string; route: Route }[]): void {
  for (const { service, route: tail } of routes.filter(({ route }) => route.audience === 'public' && hasTail(route))) {
    const prefix = tail.path.split('/').slice(0, -1);
    const isBeneath = ({ path }: Route) => {
      const segments = path.split('/');
      const mayMatch = (own: string, index: number) =>
        own === segments[index] || own.includes('{') || segments[index]?.includes('{');
      return segments.length > prefix.length && prefix.every(mayMatch);
    };
    const exposed = routes.find(
      (each) => each.service === service && each.route.audience === 'internal' && isBeneath(each.route),
    );
    if (exposed)
      refuseDeclaration(
        `${prefix.join('/')} of ${service} would make its internal route ${exposed.route.path} public: choose another path`,
      );
  }
}

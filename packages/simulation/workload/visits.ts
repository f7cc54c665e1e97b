import { subjectToId } from '@tradewind/chassis/auth/subject.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Port } from '@tradewind/core/parts/part.ts';
import type { Answer, Inspector, RequestOptions, Visitor, Workload } from '@tradewind/core/systems/workload.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toMilliseconds } from '@tradewind/messages/duration.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { Registry } from 'prom-client';
import type { Breach } from '../checks/breach.ts';
import { playedTenants, TenantWatch } from '../checks/tenants.ts';
import { OPERATOR, type Clients } from '../client/clients.ts';
import { toRawContent, type GatewayReply, type GatewayRequest } from '../client/gateway-client.ts';
import { feed, publishPathOf, toPublished } from '../client/outsiders.ts';
import { DUPLICATE_CHANCE } from '../client/providers.ts';
import type { Driver } from '../driver.ts';
import { drawLatenessMs } from '../faults/deadlines.ts';
import { between, drawInstant, swarm, weighted, chance } from '../plan/draw.ts';
import type { Step } from '../plan/plan.ts';
import { plainAdapters } from '../ports/own-ports.ts';
import type { DriverRun } from '../runtime/driver-run.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { firstLineOf } from '../story/format.ts';
import { choicesOf } from './choices.ts';
import { describeRefusal, encodePath, toKey } from './requests.ts';

interface Visit extends Step {
  name: string;
  id: string;
}

type Who = Pick<Visitor, 'id' | 'tenant'>;
type Checks<Result> = Record<string, (inspector: Inspector) => Result | Promise<Result>>;
type Content = Pick<GatewayRequest, 'as' | 'key' | 'body' | 'headers' | 'raw'>;

/** A workload to run. If it `isGuessed` from schemas, requests of its set-up may be refused. */
export type PlayedWorkload = Workload & { isGuessed?: true };

/**
 * A sleep of at least this length ends a little late, often just at a deadline. So a visit that sleeps as long as a timeout
 * comes before it in some seeds, and after it in others.
 */
const LONG_SLEEP_MS = 5_000;
const SET_UP = 'set-up';
/** Thrown to end a visit at a request that shrinking has left out. */
const OMITTED = Symbol('omitted');

/**
 * Compiles a workload into a driver. Each visit has its own random stream, so that leaving one out does not change the
 * others.
 */
export function driverOf(workload: PlayedWorkload): Driver<Visit> {
  const { visits, count, settings, ignore, begins, away } = workload;
  return {
    kind: 'driver',
    settings,
    ignore,
    beginsAt: begins === undefined ? undefined : Date.parse(begins),
    awayMs: away === undefined ? undefined : toMilliseconds(away, 'the "away" of a workload'),
    plan(seed) {
      const random = seededRandom(`${seed}:steps`);
      const instants = Array.from({ length: count ?? between(random, 10, 14) }, () => drawInstant(random));
      const weights = swarm(random, Object.fromEntries(Object.keys(visits).map((name) => [name, 1])));
      const steps = instants
        .sort((a, b) => a - b)
        .map((at, index) => {
          const name = weighted(random, weights);
          return { at, name, id: `${name}-${index + 1}` };
        });
      return { steps };
    },
    begin: (simulation, clients) => new WorkloadRun(workload, simulation, clients),
  };
}

class WorkloadRun implements DriverRun<Visit> {
  readonly sometimes: Record<string, number> = {};
  readonly checkAlways: (() => void) | undefined;
  readonly #workload: PlayedWorkload;
  readonly #simulation: Simulation;
  readonly #clients: Clients;
  readonly #tenants: (string | undefined)[];
  readonly #watch: TenantWatch | undefined;

  constructor(workload: PlayedWorkload, simulation: Simulation, clients: Clients) {
    this.#workload = workload;
    this.#simulation = simulation;
    this.#clients = clients;
    this.checkAlways = workload.always && (() => this.#checkAlways());
    const { tenants } = simulation.system;
    this.#tenants = playedTenants(tenants);
    this.#watch = tenants && new TenantWatch(simulation, tenants);
  }

  setUp(): void {
    for (const tenant of this.#tenants)
      this.#play({ id: SET_UP, tenant }, 'the-set-up-works', async (visitor) => this.#workload.setUp?.(visitor));
  }

  perform({ name, id }: Visit): void {
    const tenant = this.#tenants[Number(/\d+$/.exec(id)) % this.#tenants.length];
    if (tenant) this.#watch?.noteVisit(id, tenant);
    this.#play({ id, tenant }, 'visits-succeed', async (visitor) => this.#workload.visits[name]?.(visitor));
  }

  counts(): Record<string, number> {
    return { visits: this.#simulation.plan.steps.length };
  }

  async findBreaches(): Promise<Breach[]> {
    const checked: Breach[] = [];
    for (const tenant of this.#tenants) checked.push(...(await this.#check(tenant)));
    const leaks = await this.#watch?.findBreaches((request) => this.#clients.gateway.send(request));
    return [...(leaks ?? []), ...checked];
  }

  #checkAlways(): void {
    for (const tenant of this.#tenants) void this.#judgeAlways(tenant);
  }

  /** Reports the first breach of each check that must always hold. */
  async #judgeAlways(tenant: string | undefined): Promise<void> {
    const { breaches } = this.#simulation;
    const found = await this.#judge(this.#workload.always, tenant);
    breaches.push(...found.filter((each) => !breaches.some(({ invariant }) => invariant === each.invariant)));
  }

  async #check(tenant: string | undefined): Promise<Breach[]> {
    const { checks, sometimes } = this.#workload;
    await this.#judgeAlways(tenant);
    return [
      ...(await this.#judge(checks, tenant)),
      ...(await this.#askEach(sometimes, tenant, (says, hasHappened) => {
        this.sometimes[says] = (this.sometimes[says] ?? 0) + Number(Boolean(hasHappened));
        return undefined;
      })),
    ];
  }

  #judge(checks: Checks<boolean | string> | undefined, tenant: string | undefined): Promise<Breach[]> {
    return this.#askEach(checks, tenant, (says, verdict) => {
      if (verdict === true) return undefined;
      const detail = verdict && typeof verdict === 'string' ? verdict : `the check returns ${String(verdict)}`;
      return { invariant: says, says, subject: tenant ?? '', detail, needsWorkload: true };
    });
  }

  /** Asks one check after another. A check that throws is a breach too. */
  async #askEach<Result>(
    all: Checks<Result> | undefined,
    tenant: string | undefined,
    toBreach: (says: string, result: Result) => Breach | undefined,
  ): Promise<Breach[]> {
    const inspector: Inspector = {
      tenant,
      get: (path, options) =>
        this.#send(
          { method: 'GET', path, ...callerOf(tenant, options), ...(options?.headers && { headers: options.headers }) },
          tenant,
        ),
      now: () => this.#simulation.clock.now(),
      use: (port) => this.#adapterOf(port),
    };
    const breaches: Breach[] = [];
    for (const [says, check] of Object.entries(all ?? {})) {
      try {
        const breach = toBreach(says, await check(inspector));
        if (breach) breaches.push(breach);
      } catch (error) {
        this.#simulation.trace.tell(() => ({ kind: 'error', who: 'check', error }));
        breaches.push({ invariant: 'checks-succeed', subject: says, detail: firstLineOf(error), needsWorkload: true });
      }
    }
    return breaches;
  }

  async #send(request: GatewayRequest, tenant: string | undefined): Promise<GatewayReply> {
    const reply = await this.#clients.gateway.send(request);
    if (tenant) this.#watch?.noteExchange({ tenant, request, reply });
    return reply;
  }

  #play({ id, tenant }: Who, invariant: string, visit: (visitor: Visitor) => Promise<unknown>): void {
    this.#clients.start(
      () => visit(this.#visitorOf({ id, tenant })),
      (error) => {
        if (error === OMITTED) return;
        this.#simulation.trace.tell(() => ({ kind: 'error', who: id, error }));
        this.#clients.report({ invariant, subject: id, detail: firstLineOf(error) });
      },
    );
  }

  #visitorOf({ id, tenant }: Who): Visitor {
    let sent = 0;
    const lateness = seededRandom(`${this.#simulation.plan.seed}:${id}:lateness`);
    const ask = async (method: GatewayRequest['method'], path: string, content: (name: string) => Content) => {
      const name = `${id}.${(sent += 1)}`;
      if (this.#clients.omits(scopedId(tenant, name))) return id === SET_UP ? NOT_SENT : Promise.reject(OMITTED);
      const request = { method, path: encodePath(path), who: scopedId(tenant, id), ...content(name) };
      const { status, headers, body: answered, text, cookie } = await this.#send(request, tenant);
      if (id === SET_UP && status >= 400 && !this.#workload.isGuessed)
        throw new Error(describeRefusal(method, path, { status, body: answered, text }));
      return { status, headers, body: answered, text, cookie };
    };
    const send = (method: GatewayRequest['method'], path: string, body?: object, options?: RequestOptions) =>
      ask(method, path, (name) => ({
        ...callerOf(tenant, options),
        ...(method !== 'GET' && { key: options?.key ?? toKey(name) }),
        ...(body && { body }),
        ...(options?.headers && { headers: options.headers }),
      }));
    return {
      id,
      tenant,
      random: choicesOf(seededRandom(`${this.#simulation.plan.seed}:${id}`)),
      get: (path, options) => send('GET', path, undefined, options),
      post: (path, body, options) => send('POST', path, body, options),
      send,
      deliver: (path, body, headers = {}) => ask('POST', path, () => ({ raw: toRawContent(body, headers) })),
      feed: async (...record) => {
        const name = scopedId(tenant, `${id}.${(sent += 1)}`);
        if (this.#clients.omits(name)) return id === SET_UP ? undefined : Promise.reject(OMITTED);
        const copies = chance(seededRandom(`${this.#simulation.plan.seed}:${name}`), DUPLICATE_CHANCE) ? 2 : 1;
        await feed(this.#simulation, { who: scopedId(tenant, id), id: name, copies }, record);
      },
      publish: (event, data) =>
        ask('POST', publishPathOf(this.#simulation, event), (name) => ({
          raw: toPublished(event, data, { id: name, tenant }),
        })),
      now: () => this.#simulation.clock.now(),
      sleep: async (time) => {
        const ms = typeof time === 'number' ? time : toMilliseconds(time, 'a sleep');
        await this.#clients.sleep(ms, id);
        if (ms >= LONG_SLEEP_MS) await this.#clients.sleep(drawLatenessMs(this.#simulation, id, lateness), id);
      },
    };
  }

  #adapterOf<Adapter>(port: Port<Adapter>): Adapter {
    const { plan, clock, logger, seed } = this.#simulation;
    // During a release, the workload is that of the old version.
    const version = plan.release && 'old';
    const system = this.#simulation.systemOf(version);
    const owner =
      system.services.find(({ ports }) => ports.includes(port)) ??
      refuseDeclaration(`no service of ${system.name} uses the port ${port?.name}`);
    const runtime = { clock, logger, random: seededRandom(`${seed}:checks`), metrics: new Registry() };
    return plainAdapters(this.#simulation, owner, runtime, version).get(port) as Adapter;
  }
}

/** The placeholder response that the set-up gets for a request that shrinking has left out. */
const NOT_SENT: Answer = { status: 200, headers: {}, body: {}, text: '', cookie: '' };

function callerOf(tenant: string | undefined, { customer, roles }: RequestOptions = {}): Pick<Content, 'as'> {
  if (customer === null) return {};
  if (roles && customer === undefined) throw new TypeError('a request with roles needs customer, the id of the user');
  const user = customer === undefined ? OPERATOR : `customer:${subjectToId(customer)}`;
  return { as: user + (tenant ? `;tenant=${tenant}` : '') + (roles ? `;roles=${roles.join(',')}` : '') };
}

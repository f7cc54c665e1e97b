import type { Port } from '@tradewind/core/parts/part.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import { findText } from '@tradewind/simulation/checks/find-text.ts';
import type { Clients } from '@tradewind/simulation/client/clients.ts';
import { toRawContent } from '@tradewind/simulation/client/gateway-client.ts';
import { feed } from '@tradewind/simulation/client/outsiders.ts';
import type { Fault } from '@tradewind/simulation/plan/faults.ts';
import { finalVersionOf } from '@tradewind/simulation/releases/plan.ts';
import type { DriverRun } from '@tradewind/simulation/runtime/driver-run.ts';
import { createPortCaller } from '@tradewind/simulation/runtime/port-call.ts';
import { portOperation } from '@tradewind/simulation/runtime/port-operation.ts';
import type { SimulatedProcess } from '@tradewind/simulation/runtime/process.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import { servicesOf } from '../../design/lookups.ts';
import type { Visit } from '../../design/visits.ts';
import { toFacts } from '../../oracles/facts.ts';
import type { Conditions, Observed } from '../../oracles/observed.ts';
import type { Client, Reply, Request } from '../client.ts';
import { Exchanges } from '../exchanges.ts';
import { erase, inspect } from '../inspect.ts';
import { Provider, type ProviderRequest } from '../provider.ts';
import type { Trial } from '../trial.ts';

/** A simulation jumps over long waits, so a beat can be far longer than any clock is wrong. */
export const SIMULATED = { beatMs: 3_600_000, cron: '0 * * * *' };
const SKEW_MS = 300_000;
/** The faults that can end the leases of a process which goes on running. */
const LAPSING = ['away', 'slow-server', 'slow', 'database-clock-jump'];

/** Plays the visits and the provider of a trial in one simulation, and observes the system when it has come to rest. */
export class SimulatedRun implements DriverRun<Visit> {
  observed: Observed | undefined;
  readonly #trial: Trial;
  readonly #simulation: Simulation;
  readonly #clients: Clients;
  readonly #client: Client;
  readonly #exchanges: Exchanges;
  readonly #provider: Provider;
  readonly #processes = new Set<SimulatedProcess>();

  constructor(trial: Trial, simulation: Simulation, clients: Clients) {
    this.#trial = trial;
    this.#simulation = simulation;
    this.#clients = clients;
    this.#client = {
      send: (request) => this.#send(request),
      sleep: (ms) => clients.sleep(ms),
      now: simulation.clock.now,
    };
    this.#exchanges = new Exchanges(trial.design, this.#client, SIMULATED.beatMs);
    this.#provider = new Provider(trial.design.provider ?? {}, simulation.clock, trial.seed);
  }

  setUp(): void {
    for (const visit of this.#trial.visits.filter(({ isSetUp }) => isSetUp)) this.perform(visit);
  }

  perform(visit: Visit): void {
    this.#clients.start(() => this.#exchanges.play(visit));
  }

  /** The provider is outside the process that calls it, so its calls go on while that process stands still. */
  adapt(port: Port, _: unknown, process: SimulatedProcess): unknown {
    if (port.name !== 'provider') return undefined;
    this.#processes.add(process);
    const callPort = createPortCaller(process);
    const operation = portOperation('port:provider', 'call', port.errors);
    const call = (request: ProviderRequest, signal?: AbortSignal) => {
      const stamped = { ...request, process: process.name, beganAt: this.#client.now() };
      return callPort(
        operation,
        () => this.#provider.take(stamped, signal),
        () => `${request.worker} ${request.data.mark}`,
      );
    };
    return { call };
  }

  *pendingWork(): Iterable<string> {
    if (this.#provider.running > 0) yield 'the provider has calls that run';
  }

  /** Only observes. The oracles are asked once the simulation has ended. */
  async findBreaches(): Promise<Breach[]> {
    const { durable, plan } = this.#simulation;
    const { design } = this.#trial;
    const events = servicesOf(design).flatMap((name) => durable.of(name).store.events.map(({ event }) => event));
    const edition = plan.release ? finalVersionOf(plan) : 'old';
    const known = { design, edition, facts: toFacts(design, events), exchanges: this.#exchanges.all } as const;
    const calls = [...this.#provider.calls];
    const readings = await inspect(this.#client, known);
    const erasure = await erase(
      this.#client,
      { design, readings },
      {
        erase: (customer, tenant) => this.#erase(customer, tenant),
        search: async (text) => findText(this.#storedData(), text),
      },
    );
    this.observed = {
      ...known,
      ...this.#conditions(),
      absent: plan.faults.flatMap((fault) => (fault.kind === 'away' ? fault.absentee.replace('store:', '') : [])),
      beatMs: SIMULATED.beatMs,
      skewMs: SKEW_MS,
      calls,
      readings,
      erasure,
    };
    return [];
  }

  async #erase(subject: string, tenant: string | undefined): Promise<boolean> {
    const body = { subject, accept: ['open-sagas', 'namesakes'] };
    for (const service of servicesOf(this.#trial.design)) {
      const { status } = await this.#send({
        method: 'POST',
        path: `/personal-data/${service}/erasures`,
        tenant,
        key: 'erasure',
        body,
      });
      // A service that only has views has no such route.
      if (status >= 300 && status !== 404) return false;
    }
    return true;
  }

  /** The topic of a source is its producer's, and not the system's. */
  #storedData(): object {
    const { durable } = this.#simulation;
    const topics = new Map(durable.log.topics.entries().filter(([name]) => name.startsWith('tradewind.')));
    const services = new Map(servicesOf(this.#trial.design).map((name) => [name, durable.of(name)]));
    return { topics, tasks: durable.tasks, services };
  }

  #conditions(): Conditions {
    const { faults, release } = this.#simulation.plan;
    const has = (kinds: string[]) => faults.some(({ kind }: Fault) => kinds.includes(kind));
    return {
      isCalm: faults.length === 0 && !release,
      leasesMayLapse: has(LAPSING),
      operatorsCancel: has(['cancellation']),
      standstills: new Map([...this.#processes].map(({ name, standstills }) => [name, standstills])),
    };
  }

  async #send(request: Request): Promise<Reply> {
    const { method, path, body, key, headers = {}, inlet } = request;
    const who = key?.replace(/\..*/, '');
    if (inlet === 'source') {
      const [name] = sourcesNamed(this.#simulation, path);
      await feed(this.#simulation, { who: who!, id: key!, copies: 1 }, [name!, body!, { key: who! }]);
      return { status: 202, headers: {}, text: '' };
    }
    const content = inlet
      ? { raw: toRawContent(JSON.stringify(body), headers) }
      : { as: callerOf(request), key, body, headers };
    const { status, headers: answered, text } = await this.#clients.gateway.send({ method, path, who, ...content });
    return { status, headers: answered, text };
  }
}

/** A release may have renamed a source. */
function sourcesNamed({ system }: Simulation, name: string): string[] {
  return system.services.flatMap(({ parts }) =>
    parts.flatMap((part) => (part.kind === 'source' && part.name?.endsWith(name) ? part.name : [])),
  );
}

function callerOf({ customer, tenant, roles, isIdentified }: Request): string | undefined {
  if (isIdentified) return undefined;
  const user = customer === undefined ? 'operator:admin' : `customer:${customer}`;
  return user + (tenant ? `;tenant=${tenant}` : '') + (roles ? `;roles=${roles.join(',')}` : '');
}

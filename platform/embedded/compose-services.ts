import { randomBytes } from 'node:crypto';
import { requireDatabaseUrl } from '@tradewind/access/brokers.ts';
import type { Environment } from '@tradewind/access/local-config.ts';
import { openServicesClient } from '@tradewind/balancer/undici/services-client.ts';
import { signCallers, verifyCallers } from '@tradewind/chassis/http/caller-proof.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { accessOf } from '@tradewind/declaration/access.ts';
import { createService, readSettings, type ServicePorts } from '@tradewind/declaration/runtime/create-service.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import type { PostgresLog } from '@tradewind/log/postgres/log.ts';
import { readLogLayout, readPartitions } from '@tradewind/service-runner/config.ts';
import { openStorage } from '@tradewind/service-runner/open-storage.ts';
import { ServiceResources } from '@tradewind/service-runner/resources.ts';
import type { StartupRetryWindow } from '@tradewind/service-runner/startup-retry.ts';
import type { Task, Tasks } from '@tradewind/tasks/port.ts';
import type { Registry } from 'prom-client';
import { closeAll } from './close-all.ts';

/** The readers of the log are woken for each record, so their polls only make up for a wakeup that was lost. */
export const LOG_POLL_MS = 1_000;

/** A service with the HTTP handler that serves its routes. */
export interface ComposedService {
  service: Service;
  handler: Handler;
  metrics: Registry;
}

/** The adapters and the configuration that all services of the process share. */
export interface SharedPorts {
  log: PostgresLog;
  tasks: Tasks;
  wakeup: Wakeup;
  databases: Record<string, string>;
  env: Environment;
  /**
   * Set if other processes run the same services on the same storage. The start then waits for a database that does not
   * answer.
   */
  amongOthers?: { retryWindow: StartupRetryWindow; isAlone(): boolean } | undefined;
}

/** Gives the services of one process their ports, and closes those at the end. */
export class ServiceComposer {
  /** The origin of each service, once it listens. */
  readonly origins = new Map<string, string>();
  readonly #handlers = new Map<string, Handler>();
  readonly #shared: SharedPorts;
  /** The secret with which services prove who calls them. */
  readonly #secret = randomBytes(32).toString('base64url');
  readonly #opened: { close(): Promise<void> }[] = [];

  constructor(shared: SharedPorts) {
    this.#shared = shared;
  }

  /** Whether services are called without a socket. The metrics and policies of the balancer come only with sockets. */
  get callsDirectly(): boolean {
    return this.#shared.amongOthers !== undefined || readLogLayout(this.#shared.env) === 'stores';
  }

  async compose(
    declared: DeclaredService,
    runtime: ServiceRuntime,
  ): Promise<ComposedService & Pick<ServicePorts, 'store' | 'lot'> & { declared: DeclaredService }> {
    const { log, tasks, wakeup, databases, env, amongOthers } = this.#shared;
    const access = accessOf(declared);
    const settings = readSettings(declared, env);
    // A PostgreSQL of this process has just answered, so opening a connection to it is not retried.
    const noRetry = { ...runtime, until: 0, signal: AbortSignal.abort() };
    const resources = new ServiceResources(declared.name, runtime, amongOthers?.retryWindow ?? noRetry, wakeup);
    this.#opened.push(resources);
    const url = (variable: string) => requireDatabaseUrl(databases, access.databases[variable] ?? variable);
    const layout = readLogLayout(env) ?? (amongOthers && 'stores-if-new');
    // An offered command would overtake those that another process has stored before.
    const offer = (messages: Task[], hurry: () => void) =>
      amongOthers?.isAlone() === false ? undefined : tasks.offer?.(messages, hurry);
    const near = access.log ? ({ log, offer, layout } as const) : undefined;
    const storage = await openStorage(declared, { url, settings, embedded: !amongOthers, near }, resources);
    const http = access.calls.length > 0 ? this.openHttp(runtime) : undefined;
    const ports = { ...storage, wakeup, http, log: access.log && log, tasks: access.tasks && tasks };
    const service = createService(declared, { ...ports, partitions: readPartitions(env) }, runtime, settings);
    const handler = verifyCallers(createServiceHandler(service, runtime), { secret: this.#secret }, runtime);
    this.#handlers.set(declared.name, withHealth(handler, service));
    return { ...storage, declared, service, handler, metrics: runtime.metrics };
  }

  /** Opens one service's HTTP client for calling the others, so that its calls are counted and traced as its own. */
  openHttp(runtime: ServiceRuntime): HttpClient {
    if (this.callsDirectly)
      return signCallers(
        createInProcessHttpClient((service) => this.#handlers.get(service), runtime.clock),
        this.#secret,
      );
    const endpointsOf = (service: string) => {
      const origin = this.origins.get(service);
      return origin === undefined ? undefined : [{ origin }];
    };
    const client = openServicesClient({ endpointsOf, ...runtime });
    this.#opened.push(client);
    return signCallers(client, this.#secret);
  }

  close(): Promise<void> {
    return closeAll(
      this.#opened
        .splice(0)
        .reverse()
        .map((each) => () => each.close()),
    );
  }
}

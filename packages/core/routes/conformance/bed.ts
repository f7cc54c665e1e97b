import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import type { HttpRequest } from '@tradewind/chassis/http/client.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { gateway, type GatewaySettings } from '@tradewind/gateway/service.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { SystemTestBed, type Replica } from '../../../../test/harness/system-test-bed.ts';
import type { ServicePorts } from '../../services/runtime/service-ports.ts';
import type { DeclaredService } from '../../services/service.ts';
import { manifestOf } from '../../systems/runtime/manifest.ts';
import { assembleSystem, type SystemDeclaration } from '../../systems/system.ts';

interface Sent {
  as?: string;
  body?: unknown;
  headers?: Record<string, string>;
}

/** A system behind its gateway, with two replicas of each service that take requests in turn. */
export class RoutesBed extends SystemTestBed {
  /** The requests that services have got, from the gateway or from each other. */
  readonly forwarded: HttpRequest[] = [];
  services: readonly DeclaredService[] = [];
  door!: Handler;
  settings: Partial<GatewaySettings> = {};
  readonly #replicas = new Map<string, Replica[]>();

  async open(declaration: SystemDeclaration, change?: (real: ServicePorts) => Partial<ServicePorts>): Promise<this> {
    const whole = assembleSystem(declaration, declaration.services as DeclaredService[]);
    const direct = createInProcessHttpClient((name) => {
      const replica = this.#replicas.get(name)?.reverse()[0];
      return replica && withHealth(replica.handler, replica.service);
    }, this.clock);
    const http = { send: (request: HttpRequest) => (this.forwarded.push(request), direct.send(request)) };
    const start = (declared: DeclaredService) =>
      this.start(declared, { ports: (real) => ({ http, ...change?.(real) }) });
    for (const each of (this.services = whole.services))
      this.#replicas.set(each.name, [await start(each), await start(each)]);
    const runtime = {
      clock: this.clock,
      random: this.random,
      logger: pino({ level: 'silent' }),
      metrics: new Registry(),
    };
    const tokens = { verify: async (token: string) => decodeCaller(token) };
    this.door = gateway(manifestOf(whole), { http, tokens }, runtime, this.settings).handler;
    return this;
  }

  /** Sends a request to the gateway: as an operator and without a key, unless the options say otherwise. */
  async send(line: string, { as = 'operator:olga', body, headers: own }: Sent = {}) {
    const [method = '', path = ''] = line.split(' ');
    const all = { ...(as && { authorization: `Bearer ${as}` }), 'content-type': 'application/json', ...own };
    const {
      status,
      headers,
      body: sent,
    } = await this.door({ method, path, headers: all, body: Buffer.from(JSON.stringify(body) ?? '') });
    const text = sent.toString();
    return {
      status,
      headers,
      body: text !== '' && headers['content-type']?.includes('json') ? JSON.parse(text) : text,
    };
  }
}

export const keyed = (key: string) => ({ 'idempotency-key': key });

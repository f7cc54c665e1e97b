import { decodeWrite } from '@tradewind/core/http/write-token.ts';
import { firstOf, toStoredTenant, type Tenants } from '@tradewind/core/tenants/tenants.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { tenantOf } from '@tradewind/messages/tenant.ts';
import type { GatewayReply, GatewayRequest } from '../client/gateway-client.ts';
import type { Simulation } from '../runtime/simulation.ts';
import type { Breach } from './breach.ts';

/** The tenant that never writes, and so must find nothing. */
const STRANGER = 'stranger';
const MOST_PROBES = 24;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;
const WORD = /[\p{L}\p{N}]/u;

/** Lists the tenants that a simulation plays; `[undefined]` for a system without tenants. */
export function playedTenants(tenants: Tenants | undefined): (string | undefined)[] {
  return tenants ? [firstOf(tenants) ?? 'north', firstOf(tenants) === 'south' ? 'north' : 'south'] : [undefined];
}

/** A request of a visitor, and its final answer. */
interface Exchange {
  tenant: string;
  request: GatewayRequest;
  reply: GatewayReply;
}

/**
 * Finds leaks between tenants. It follows marks: the id of each visit, and each id that the system has made up for a
 * write. A mark belongs to one tenant, so another must not meet it in an answer or an event, unless it has sent it.
 */
export class TenantWatch {
  readonly #simulation: Simulation;
  readonly #tenants: Tenants;
  readonly #owners = new Map<string, string>();
  readonly #exchanges: Exchange[] = [];

  constructor(simulation: Simulation, tenants: Tenants) {
    this.#simulation = simulation;
    this.#tenants = tenants;
  }

  noteVisit(id: string, tenant: string): void {
    this.#owners.set(id, tenant);
  }

  noteExchange(exchange: Exchange): void {
    const { tenant, request, reply } = exchange;
    const { id } = asRecord(reply.body) as { id?: unknown };
    const isMadeUp =
      request.method !== 'GET' && typeof id === 'string' && UUID.test(id) && !toText(request).includes(id);
    if (isMadeUp && !this.#owners.has(id)) this.#owners.set(id, tenant);
    this.#exchanges.push(exchange);
  }

  /** @param send sends a request of the stranger. */
  async findBreaches(send: (request: GatewayRequest) => Promise<GatewayReply>): Promise<Breach[]> {
    const leaks = [...this.#inAnswers(), ...this.#inEvents(), ...(await this.#probe(send))];
    return leaks.map(([subject, detail]) => ({ invariant: 'tenants-stay-apart', subject, detail }));
  }

  *#inAnswers(): Iterable<[string, string]> {
    for (const [tenant, own] of Map.groupBy(this.#exchanges, (each) => each.tenant)) {
      const marks = this.#foreignMarks(tenant);
      for (const { request, reply } of own) {
        const subject = `${request.method} ${request.path}`;
        const mark = marks.find((each) => hasMark(reply.text, each));
        if (mark) yield [subject, this.#describe(tenant, mark)];
        const { stream } = decodeWrite(String(asRecord(reply.body).after)) ?? {};
        if (stream !== undefined && !this.#isStreamOf(tenant, stream))
          yield [subject, `the tenant ${tenant} is answered with a write to ${stream}`];
      }
    }
  }

  *#inEvents(): Iterable<[string, string]> {
    const { system, durable } = this.#simulation;
    const events = system.services.flatMap(({ name }) => durable.of(name).store.events.map(({ event }) => event));
    for (const [stream, own] of Map.groupBy(events, ({ source, subject }) => `${source}/${subject}`))
      if (new Set(own.map(({ tenant }) => tenant)).size > 1) yield [stream, 'the stream has events of two tenants'];
    for (const [tenant, own] of Map.groupBy(events, (event) => event.tenant ?? firstOf(this.#tenants)))
      yield* this.#inEventsOf(tenant, own);
  }

  *#inEventsOf(tenant: string | undefined, events: Envelope[]): Iterable<[string, string]> {
    const marks = this.#foreignMarks(tenant);
    for (const { subject, data } of events.filter(({ subject }) => subject !== 'personal-data:erasures')) {
      const text = JSON.stringify(data) ?? '';
      const mark = marks.find((each) => hasMark(text, each));
      if (mark) yield [subject, this.#describe(tenant ?? '(none)', mark)];
    }
  }

  /** Repeats reads as the stranger, with the same user and roles, and tries each route without parameters. */
  async #probe(send: (request: GatewayRequest) => Promise<GatewayReply>): Promise<[string, string][]> {
    const leaks: [string, string][] = [];
    const marks = [...this.#owners.keys()];
    for (const request of this.#probes()) {
      const { status, text } = await send(request);
      const found = status < 300 ? marks.filter((each) => hasMark(text, each)) : [];
      const [mark] = found;
      if (mark === undefined) continue;
      // A route that only repeats what it was asked says the same of an id that nobody has.
      const unknown = (given = '') => found.reduce((all, each) => all.replaceAll(each, `${STRANGER}-0`), given);
      const isAsked = found.every((each) => hasMark(toText(request), each));
      const other = isAsked && (await send({ ...request, path: unknown(request.path), as: unknown(request.as) }));
      if (!other || other.text !== unknown(text)) leaks.push([`GET ${request.path}`, this.#describe(STRANGER, mark)]);
    }
    return leaks;
  }

  /** Chooses the reads to repeat, of all routes in turn. */
  #probes(): GatewayRequest[] {
    const { findRoute, manifest } = this.#simulation.system;
    const reads = this.#exchanges.filter(({ request, reply }) => request.method === 'GET' && reply.status === 200);
    const made = reads.map(({ request: { path, as = '' } }) => ({
      path,
      as: as.replace(/;tenant=[^;]*/, `;tenant=${STRANGER}`),
    }));
    const lists = manifest.routes.filter(
      ({ method, path }) => method === 'GET' && !/\{|^\/(log|parked|dead-letters|sagas)\b/.test(path),
    );
    const all = [...lists.map(({ path }) => ({ path, as: `operator:admin;tenant=${STRANGER}` })), ...made];
    const routeOf = ({ path }: { path: string }) => {
      const match = findRoute('GET', path.replace(/\?.*/s, ''));
      return match.type === 'found' ? match.entry : undefined;
    };
    const ranked = [...Map.groupBy(all, routeOf).values()].flatMap((own) => own.map((each, rank) => ({ each, rank })));
    return ranked
      .sort((a, b) => a.rank - b.rank)
      .filter(({ rank }, at) => rank === 0 || at < MOST_PROBES)
      .map(({ each }) => ({ method: 'GET', ...each }));
  }

  #foreignMarks(tenant: string | undefined): string[] {
    const sent = this.#exchanges.flatMap((each) => (each.tenant === tenant ? toText(each.request) : [])).join('\n');
    return [...this.#owners].flatMap(([mark, owner]) => (owner === tenant || hasMark(sent, mark) ? [] : [mark]));
  }

  #isStreamOf(tenant: string, stream: string): boolean {
    const stored = toStoredTenant(this.#tenants, tenant);
    return stored === undefined ? tenantOf(stream) === undefined : stream.includes(`-${stored}/`);
  }

  #describe(tenant: string, mark: string): string {
    return `the tenant ${tenant} gets ${mark}, which only the tenant ${this.#owners.get(mark)} knows`;
  }
}

function toText({ path, as, body, raw }: GatewayRequest): string {
  return [path, as, JSON.stringify(body), raw?.body.toString()].join(' ');
}

/** Whether a text has a mark as a whole: `guest-12` does not have `guest-1`. */
function hasMark(text: string, mark: string): boolean {
  for (let at = text.indexOf(mark); at >= 0; at = text.indexOf(mark, at + 1))
    if (!WORD.test(text.charAt(at - 1)) && !/\d/.test(text.charAt(at + mark.length))) return true;
  return false;
}

import { devNull } from 'node:os';
import { encodeCaller } from '@tradewind/chassis/http/caller.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { PATH_PARAMETER } from '@tradewind/chassis/http/path-template.ts';
import { withQuery } from '@tradewind/chassis/http/query-string.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger, type LogEntry } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { isAggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { EventWriter } from '@tradewind/core/parts/own-events.ts';
import type { Part } from '@tradewind/core/parts/part.ts';
import type { OwnRoute } from '@tradewind/core/routes/own-route-types.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import { createService, declareBrokers } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import { service, type DeclaredService } from '@tradewind/core/services/service.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { contract, type Contract, type Named } from '@tradewind/messages/contract.ts';
import { PARTITIONS, topicOf } from '@tradewind/messages/names.ts';
import { Registry } from 'prom-client';
import type { RouteTestRequest, RouteTestResult } from './route-test.ts';

type Played = Pick<OwnRoute, 'method' | 'path' | 'uses'>;

const LINEAGE = { correlationid: 'given', causationid: 'given' };
const CAUGHT_UP_WITHIN_MS = 5_000;

/** Runs a service of one route and the parts that it uses, on the adapters in memory, for one request. */
export async function playRoute(
  part: Part,
  route: Played,
  history: readonly Named[],
  request: RouteTestRequest,
): Promise<RouteTestResult> {
  const declared = service(contractOf(route), [part]);
  const errors: unknown[] = [];
  const observe = ({ fields }: LogEntry) => void errors.push(fields['err']);
  const logger = systemLogger({ level: 'error', file: devNull, observe });
  const runtime = { clock, random, logger, metrics: new Registry() };
  const bugs: unknown[] = [];
  const memory = new SystemMemory();
  const ports = { ...memory.portsOf(declared, runtime), reportBug: (_: string, error: unknown) => bugs.push(error) };
  const running = createService(declared, ports, runtime);
  try {
    await declareBrokers(declared, ports, (_, step) => step());
    for (const event of history) await store(event, route, { declared, ports, runtime });
    await running.start();
    await untilCaughtUp(declared, ports);
    const { events } = memory.of(declared.name).store;
    const before = events.length;
    const { status, headers, body, cookies = [] } = await createServiceHandler(running, runtime)(toRaw(route, request));
    if (status === 500 || bugs.length > 0) throw bugs[0] ?? errors.at(-1);
    const decoder = new Decoder(Object.values(declared.contract.events));
    const written = events.slice(before).flatMap(({ event }) => (decoder.find(event) ? decoder.decode(event) : []));
    const text = body.toString();
    return {
      status,
      headers,
      cookies,
      body: headers['content-type']?.includes('json') ? JSON.parse(text) : text,
      events: written.map(({ type, data }) => ({ type, data })),
    };
  } finally {
    await running.stop();
    await Promise.all([ports.log?.close(), ports.tasks?.close()]);
  }
}

/** A route does not know its service, but its aggregates and sagas do. */
function contractOf({ uses }: Played): Contract {
  return uses.find(isAggregate)?.contract ?? uses.find(isSaga)?.definition.contract ?? contract('given');
}

interface Bed {
  declared: DeclaredService;
  ports: ServicePorts;
  runtime: ServiceRuntime;
}

/** Appends an event to the stream of its aggregate. If the route uses none for it, the event goes to the views alone. */
async function store(event: Named, { method, path, uses }: Played, { declared, ports, runtime }: Bed): Promise<void> {
  const idIn = (field: string) => asRecord(event.data)[field];
  const owners = uses
    .filter(isAggregate)
    .filter(({ contract: own, rules }) => own.events[event.type] && idIn(rules.id));
  const aggregate = owners.find(({ rules }) => Object.hasOwn(rules.evolve, event.type)) ?? owners[0];
  if (aggregate) {
    const id = String(idIn(aggregate.rules.id));
    const events = new EventWriter({ ...declared, runtime }, id, LINEAGE).events([event]);
    await ports.store?.append([{ stream: `${aggregate.storedAs}-${id}`, expected: 'any', events }]);
    return;
  }
  const read = uses.filter(isView).flatMap(({ fold }) => fold.events);
  const known = read.find(({ type }) => type === event.type);
  if (!known)
    throw new TypeError(`no aggregate or view in the "uses" of ${method} ${path} has the event ${event.type}`);
  const writer = new EventWriter({ contract: contract(known.service), runtime }, 'given', LINEAGE);
  const envelope = { ...writer.message(known, event.data), subject: random.id(), streamversion: 1 };
  await ports.log?.ensureTopics([{ name: topicOf(known.service), partitions: PARTITIONS }]);
  await ports.log?.publish(topicOf(known.service), [{ key: 'given', envelope }]);
}

async function untilCaughtUp({ needs }: DeclaredService, { store: own, log }: ServicePorts): Promise<void> {
  const isBehind = async () => {
    if (own && (await own.backlog('log')).rows > 0) return true;
    const lags = await Promise.all(needs.groups.map(({ name }) => log?.lag(name) ?? Promise.resolve([])));
    return lags.some((lag) => lag.length === 0 || lag.some(({ committed, next }) => committed < next));
  };
  for (const end = clock.elapsed() + CAUGHT_UP_WITHIN_MS; await isBehind(); await clock.sleep(2))
    if (clock.elapsed() > end) throw new Error('a view of the route has not folded the given events');
}

function toRaw({ method, path }: Played, request: RouteTestRequest): RawRequest {
  const { params = {}, query = {}, body, headers = {} } = request;
  const filled = path.replaceAll(PATH_PARAMETER, (_, name: string) => encodeURIComponent(params[name] ?? ''));
  const caller = encodeCaller(toCaller(request));
  return {
    method,
    path: withQuery(filled, Object.entries(query)),
    headers: {
      'content-type': 'application/json',
      ...Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])),
      ...(caller !== undefined && { 'x-caller': caller }),
    },
    body: Buffer.from(JSON.stringify(body) ?? ''),
  };
}

function toCaller({ customer }: RouteTestRequest): Caller {
  if (customer === undefined) return { role: 'operator', name: 'test' };
  if (customer === null) return { role: 'anonymous' };
  return typeof customer === 'string'
    ? { role: 'customer', customerId: customer }
    : { role: 'customer', customerId: customer.id, roles: customer.roles };
}

import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { FinishedSpan } from '../finished-span.ts';
import { openTracer } from '../open-tracer.ts';

interface Received {
  resourceSpans: {
    resource: { attributes: { key: string; value: { stringValue?: string } }[] };
    scopeSpans: { spans: { name: string; traceState?: string }[] }[];
  }[];
}

/** A fake collector that accepts OTLP as JSON. */
let collector: Server;
const received: Received['resourceSpans'] = [];
let last: IncomingMessage;
let endpoint: string;
let env: Record<string, string>;
const variables = {
  OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
  OTEL_TRACES_SAMPLER: 'parentbased_always_off',
  OTEL_RESOURCE_ATTRIBUTES: 'deployment.environment.name=test',
};

beforeAll(async () => {
  collector = createServer((request, response) => {
    const parts: Buffer[] = [];
    request
      .on('data', (part: Buffer) => parts.push(part))
      .on('end', () => {
        last = request;
        if (request.headers['content-type'] === 'application/json')
          received.push(...(JSON.parse(Buffer.concat(parts).toString()) as Received).resourceSpans);
        response.writeHead(200, { 'content-type': 'application/json' }).end('{}');
      });
  }).listen(0, '127.0.0.1');
  await once(collector, 'listening');
  endpoint = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  env = { ...variables, OTEL_EXPORTER_OTLP_ENDPOINT: endpoint };
});
afterAll(() => {
  collector.closeAllConnections();
  collector.close();
});

const parent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
const attributeOf = ({ resource }: Received['resourceSpans'][number], name: string) =>
  resource.attributes.find(({ key }) => key === name)?.value.stringValue;

test('a collector gets the spans of each service under its name, as the variables say; so does the process itself', async () => {
  const problems: unknown[] = [];
  const collected: FinishedSpan[] = [];
  const services = ['gateway', 'orders'];
  for (const service of services) {
    const { tracer, close } = await openTracer({
      service,
      env,
      clock,
      logger: { warn: (problem: unknown) => void problems.push(problem) },
      collect: (span) => void collected.push(span),
    });
    tracer.start(`work of ${service}`, { parent }).end();
    tracer.start('left out by the sampler').end();
    await close();
  }
  const seen = received.map((each) => [
    attributeOf(each, 'service.name'),
    attributeOf(each, 'deployment.environment.name'),
    each.scopeSpans.flatMap(({ spans }) => spans.map(({ name }) => name)),
  ]);
  expect(seen).toEqual(services.map((service) => [service, 'test', [`work of ${service}`]]));
  expect(collected.map(({ service, name }) => [service, name])).toEqual(
    services.map((each) => [each, `work of ${each}`]),
  );
  expect(problems).toEqual([]);
});

test('a process of one service is named as the variables say', async () => {
  const { tracer, close } = await openTracer({
    service: 'orders',
    env: { ...env, OTEL_SERVICE_NAME: 'shop-orders' },
    clock,
    logger: { warn: () => undefined },
  });
  tracer.start('work', { parent }).end();
  await close();
  expect(attributeOf(received.at(-1)!, 'service.name')).toBe('shop-orders');
});

async function exportOneSpan(more: Record<string, string>, tracestate?: string): Promise<void> {
  const options = { service: 'orders', env: { ...env, ...more }, clock, logger: { warn: () => undefined } };
  const { tracer, close } = await openTracer(options);
  tracer.start('work', { parent, tracestate }).end();
  await close();
}

test("a span has its caller's tracestate", async () => {
  await exportOneSpan({}, 'ot=th:8,congo=t61');
  expect(received.at(-1)?.scopeSpans[0]?.spans[0]?.traceState).toBe('ot=th:8,congo=t61');
});

test('the variables for traces go before the general ones, and their words count in any case', async () => {
  await exportOneSpan({
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${endpoint}/as/written`,
    OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'HTTP/Protobuf',
    OTEL_EXPORTER_OTLP_COMPRESSION: 'GZIP',
    OTEL_EXPORTER_OTLP_HEADERS: 'x-tenant=Shop%201',
  });
  expect(last.url).toBe('/as/written');
  expect(last.headers).toMatchObject({
    'content-type': 'application/x-protobuf',
    'content-encoding': 'gzip',
    'x-tenant': 'Shop 1',
  });
});

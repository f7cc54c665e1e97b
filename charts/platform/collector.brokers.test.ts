import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { describeWith, describeWithImage } from '../../test/harness/describe-with.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { renderManifests, valueArguments } from '../test/helm.ts';
import { findManifest } from '../test/manifest.ts';

const IMAGE = 'otel/opentelemetry-collector-contrib:0.155.0';
/** Values that make the collector print the traces that it keeps. */
const VALUES = {
  'collector.decisionSeconds': 1,
  'collector.sharePercent': 0,
  'collector.exporters.debug': { verbosity: 'normal', use_internal_logger: false },
};

interface Span {
  service: string;
  name: string;
  status?: number;
  parent?: string;
  failed?: boolean;
  ms?: number;
  sagaState?: string;
}

/** Encodes a span in OTLP, as services send it. */
const toOtlp = (traceId: string, { service, name, status, parent, failed, ms = 5, sagaState }: Span) => ({
  resource: { attributes: [{ key: 'service.name', value: { stringValue: service } }] },
  scopeSpans: [
    {
      spans: [
        {
          traceId,
          spanId: randomBytes(8).toString('hex'),
          ...(parent !== undefined && { parentSpanId: parent }),
          name,
          kind: 2,
          startTimeUnixNano: '1000000000',
          endTimeUnixNano: String(1_000_000_000 + ms * 1_000_000),
          attributes: [
            ...(status === undefined ? [] : [{ key: 'http.response.status_code', value: { intValue: status } }]),
            ...(sagaState ? [{ key: 'tradewind.saga.state', value: { stringValue: sagaState } }] : []),
          ],
          status: { code: failed ? 2 : 0 },
        },
      ],
    },
  ],
});

const accepted: Span = { service: 'gateway', name: 'POST /orders', status: 202 };
const notified: Span = { service: 'notifications', name: 'process notifications.orders' };
const saga = (...states: string[]) => states.map((sagaState) => ({ service: 'rooms', name: 'saga', sagaState }));
const traces: Record<string, Span[]> = {
  settled: [accepted, notified],
  refused: [{ ...accepted, status: 422 }],
  'with an error': [accepted, { ...notified, failed: true }],
  slow: [accepted, { ...notified, ms: 2_500 }],
  'not settled': [accepted],
  'asked for': [{ ...accepted, parent: 'b7ad6b7169203331' }, notified],
  'open saga': saga('started'),
  'confirmed saga': saga('started', 'confirmed'),
  'cancelled saga': saga('started', 'cancelled'),
};

describeWith('helm', () =>
  describeWithImage(IMAGE, () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-collector-'));
    let container: string;
    let url: string;
    beforeAll(async () => {
      const manifests = renderManifests(['values-traces.yaml'], ...valueArguments(VALUES));
      const { 'collector.yaml': config = '' } = findManifest(manifests, 'ConfigMap', 'collector').data!;
      writeFileSync(path.join(folder, 'collector.yaml'), config);
      const options = ['--user', '0', '--publish', '127.0.0.1::4318', '--volume', `${folder}:/given:ro`];
      container = (await docker('run', '--detach', ...options, IMAGE, '--config=/given/collector.yaml')).trim();
      url = `http://${(await docker('port', container, '4318/tcp')).trim()}/v1/traces`;
    });
    afterAll(async () => {
      await docker('rm', '--force', container);
      rmSync(folder, { recursive: true });
    });

    test('it keeps traces of orders that fail, are slow or were asked for, and none of the others', async () => {
      const ids = new Map(Object.keys(traces).map((name) => [name, randomBytes(16).toString('hex')]));
      const resourceSpans = [...ids].flatMap(([name, id]) => traces[name]!.map((span) => toOtlp(id, span)));
      const send = () =>
        fetch(url, {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify({ resourceSpans }),
          signal: AbortSignal.timeout(1_000), // A request that is sent before the collector listens may get no answer.
        }).catch(() => undefined);
      await waitUntil('the collector takes spans', async () => (await send())?.status === 200);
      const kept = async () => {
        const said = await docker('logs', container);
        return [...ids].filter(([, id]) => said.includes(id)).map(([name]) => name);
      };
      await waitUntil('it judges them', async () => (await kept()).length > 0, { withinMs: 20_000 });
      expect(await kept()).toEqual(['with an error', 'slow', 'not settled', 'asked for', 'open saga']);
    });
  }),
);

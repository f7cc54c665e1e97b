import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { readQueries } from '../../test/dashboard.ts';
import { findSilentPanels } from '../../test/find-silent-panels.ts';
import { describeWith } from '../../../test/harness/describe-with.ts';
import { REPLICAS, startObservedPlatform, type ObservedPlatform } from '../../test/observed-platform.ts';
import type { Series } from '../../test/prometheus.ts';

const queries = [...readQueries('load-balancing'), ...readQueries('failover')];
const LOAD = { perSecond: 10, readsPerSecond: 20 };
const WITHIN = { withinMs: 20_000, everyMs: 250 };

describeWith('prometheus', () => {
  let platform: ObservedPlatform;

  beforeAll(async () => {
    platform = await startObservedPlatform({ ...LOAD, replicas: REPLICAS });
  }, 90_000);
  afterAll(() => platform.stop());

  /** Returns the last value of each series of a panel. */
  async function look(panel: string): Promise<{ labels: Series['labels']; value: number }[]> {
    const { expression = '' } = queries.find((each) => each.panel === panel) ?? {};
    return (await platform.query(expression)).map(({ labels, points }) => ({
      labels,
      value: points.at(-1)?.[1] ?? 0,
    }));
  }
  const ofOrders = async (panel: string): Promise<number[]> =>
    (await look(panel)).filter(({ labels }) => labels['service'] === 'orders').map(({ value }) => value);

  test('every panel shows something', async () => {
    expect(await findSilentPanels(platform)).toEqual([]);
  });

  test('a histogram names the trace of a request, which Prometheus keeps', async () => {
    const traceId = '0af7651916cd43dd8448eb211c80319c';
    await platform.readUnder(traceId);
    const isKept = async () => (await platform.findTraces('http_request_duration_seconds')).includes(traceId);
    await waitUntil('it is there', isKept, WITHIN);
  });

  test('a replica that hangs loses its share, and gets it back', async () => {
    const isShared = async () => (await ofOrders('Share of the traffic')).filter((share) => share > 0.2).length === 3;
    await waitUntil('three replicas of orders share the traffic', isShared, WITHIN);
    await platform.control('orders-2', 'hang');
    await waitUntil('one is ejected', async () => (await ofOrders('Active')).includes(0), WITHIN);
    await waitUntil('it gets nothing', async () => (await ofOrders('Share of the traffic')).includes(0), WITHIN);
    const takeRequests = async () => (await ofOrders('Processes that take requests'))[0];
    await waitUntil('two take requests', async () => (await takeRequests()) === 2, WITHIN);
    await platform.control('orders-2', 'revive');
    await waitUntil('three share it again', isShared, WITHIN);
  }, 60_000);

  test('when the replica that publishes for the others hangs, one of them takes over', async () => {
    const findLeader = async () =>
      (await look('Leaders')).find(({ labels, value }) => labels['process']?.startsWith('orders') && value > 0)?.labels[
        'process'
      ];
    await waitUntil('one leads', async () => (await findLeader()) !== undefined, WITHIN);
    const before = (await findLeader()) ?? '';
    await platform.control(before, 'hang');
    const isTakenOver = async () => ![undefined, before].includes(await findLeader());
    await waitUntil('another one leads', isTakenOver, WITHIN);
    await platform.control(before, 'revive');
  }, 60_000);

  test('when the gateway that serves is killed, the other one is seen to serve', async () => {
    const serving = async () =>
      (await look('Gateways')).filter(({ value }) => value === 1).map(({ labels }) => labels['process'] ?? '');
    await waitUntil('one of two serves', async () => (await serving()).length === 1, WITHIN);
    const [before = ''] = await serving();
    // The gateway may die before it passes the response on.
    await platform.control(before, 'kill').catch(() => undefined);
    const isTakenOver = async () => {
      const now = await serving();
      return now.length === 1 && now[0] !== before;
    };
    await waitUntil('the other one serves', isTakenOver, WITHIN);
  }, 60_000);
});

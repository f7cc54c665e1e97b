import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { readQueries } from '../../test/dashboard.ts';
import { findSilentPanels } from '../../test/find-silent-panels.ts';
import { describeWith } from '../../../test/harness/describe-with.ts';
import { startObservedPlatform, type ObservedPlatform } from '../../test/observed-platform.ts';

describeWith('prometheus', () => {
  let platform: ObservedPlatform;

  beforeAll(async () => {
    platform = await startObservedPlatform({ perSecond: 2, readsPerSecond: 4 });
  }, 90_000);
  afterAll(() => platform.stop());

  test('every panel shows something when all services are one process, except that which compares replicas', async () => {
    expect(await findSilentPanels(platform)).toEqual([expect.stringMatching(/^Share of the traffic /)]);
  });

  test("the ledger's verdict shows once there is one", async () => {
    const { expression = '' } = readQueries('service-levels').find(({ panel }) => panel === 'Last verdict') ?? {};
    const shows = (value: number) => async () => (await platform.query(expression))[0]?.points.at(-1)?.[1] === value;
    await waitUntil('no verdict', shows(0), { withinMs: 20_000 });
    await platform.checkLedger();
    await waitUntil('it holds', shows(1), { withinMs: 20_000 });
  }, 60_000);
});

import { rmSync } from 'node:fs';
import { afterAll, expect, jest, test } from '@jest/globals';
import { createFolder } from '../../../../test/bed/bed.ts';
import { sql } from '../../../../test/harness/database.ts';
import { depot, type DepotRelease } from '../../../../test/systems/sample-depot.ts';
import { openHost } from '../host.ts';
import { startEmbedded } from '../start.ts';

jest.setTimeout(120_000);

const data = createFolder('left');
afterAll(() => rmSync(data, { recursive: true }));

/** Starts a release on the data folder, lends a tool, and stops. @returns the answer's status, and what was said. */
async function run(release: DepotRelease, toolId = 'drill'): Promise<[number, ...string[]]> {
  const said: string[] = [];
  const system = { ...depot(release), file: '', serviceFiles: new Map() };
  const platform = await startEmbedded({ system, data, port: 0, say: (line) => void said.push(line) });
  const authorization = `Bearer ${await platform.token({ operator: 'olga' })}`;
  const { status } = await fetch(`${platform.origin}/lend`, {
    method: 'POST',
    headers: { authorization, 'idempotency-key': crypto.randomUUID(), 'content-type': 'application/json' },
    body: JSON.stringify({ toolId, rentalId: 'r1' }),
  }).finally(() => platform.stop());
  return [status, ...said.filter((line) => line.includes('is no longer used'))];
}

test('a renamed service or port is refused until its data is given up, and the way back only warns', async () => {
  expect(await run({})).toEqual([200]);
  const host = await openHost({ data, system: 'depot', port: 0, say: () => undefined });
  await host
    .openDatabases(['till', 'depot', 'brokers'])
    .then(({ till }) => sql(till, 'create table coins as select 1 as cents'))
    .finally(() => host.stop());

  await expect(run({ port: 'cash' })).rejects.toThrow(/^cash would start with an empty database.* formerly: 'till'/);
  for (let time = 0; time < 2; time += 1)
    await expect(run({ service: 'yard' })).rejects.toThrow(/^yard would start .* keep contract\('depot', …\)/);
  expect(await run({ service: 'yard', abandonedServices: ['depot'] })).toEqual([200]);
  expect(await run({})).toEqual([409, expect.stringContaining('The database of yard')]);
});

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { createResolver, toEndpoints } from './resolver.ts';

const resolve = createResolver();

test('a name has an endpoint for each address of one family', async () => {
  expect(await resolve({ type: 'dns', host: '127.0.0.1', port: '80', tier: 0 })).toEqual([
    { origin: 'http://127.0.0.1:80' },
  ]);
  expect(await resolve({ type: 'dns', host: '::1', port: '80', tier: 0 })).toEqual([{ origin: 'http://[::1]:80' }]);
  const [one, two, six] = [
    { address: '10.0.0.1', family: 4 },
    { address: '10.0.0.2', family: 4 },
    { address: 'fd00::1', family: 6 },
  ];
  expect(toEndpoints([six, two, one, two], '81')).toEqual([
    { origin: 'http://10.0.0.1:81' },
    { origin: 'http://10.0.0.2:81' },
  ]);
  expect(toEndpoints([], '81')).toEqual([]);
});

test('a file is read as it is now', async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'endpoints-'));
  const address = { type: 'file', path: path.join(folder, 'orders'), tier: 0 } as const;
  await expect(resolve(address)).rejects.toMatchObject({ code: 'ENOENT' });
  for (const origin of ['http://a:1', 'http://b:1']) {
    await writeFile(address.path, origin);
    expect(await resolve(address)).toEqual([{ origin }]);
  }
  await rm(folder, { recursive: true });
});

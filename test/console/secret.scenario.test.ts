import { rmSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { withBed } from '../bed/bed.ts';
import { launch } from '../bed/launch.ts';
import { Project } from '../bed/project.ts';
import { today } from '../bed/versions.ts';
import { consoleHeaders } from './headers.ts';

const file = path.join(import.meta.dirname, 'mistakes/system.ts');

test.each([
  ['one process', {}],
  ['a process for each service', { REPLICAS: '1' }],
])(
  'with %s, a changed secret ends the tokens that the old one gave, and no others',
  (_, settings) =>
    withBed('secret', async (bed) => {
      const project = new Project(bed, 'shop', { checkout: today, env: { TRADEWIND_SYSTEM: file, ...settings } });
      const system = await launch(project, 'embedded', { args: [file] });
      const openSession = async () => {
        const headers = consoleHeaders({ consoleSecret: project.read('.tradewind/console-secret').trim() });
        const answer = await fetch(`${system.origin()}/console/api/session`, { headers });
        return ((await answer.json()) as { token: string }).token;
      };
      const client = await system.connect();
      const statusOf = async (token: string) => (await client.send('/sagas/order', undefined, { token })).status;
      const old = await openSession();
      expect(await statusOf(old)).toBe(200);
      rmSync(path.join(project.folder, '.tradewind/console-secret'));
      await system.roll();
      const tokens = [old, await openSession(), client.options.token];
      expect(await Promise.all(tokens.map(statusOf))).toEqual([401, 200, 200]);
    }),
  120_000,
);

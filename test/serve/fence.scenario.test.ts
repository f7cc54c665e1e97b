import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { readFormat } from '@tradewind/chassis/postgres/fence.ts';
import { FORMAT } from '@tradewind/chassis/postgres/standard.ts';
import { withBed } from '../bed/bed.ts';
import { launch } from '../bed/launch.ts';
import { Project } from '../bed/project.ts';
import { today } from '../bed/versions.ts';
import { sql, withClient } from '../harness/database.ts';

test(
  'a process with another key store leaves the fence down',
  () =>
    withBed('fence', async (bed) => {
      const forum = new Project(bed, path.join(today.root, 'test/systems/forum'), { checkout: today });
      const system = await launch(forum, 'serve');
      const url = system.databaseUrl('users');
      await (await system.connect()).call('/users/ada/email', { email: 'ada@example.org' });
      await system.processes[0]!.stop();
      await sql(url, 'drop function tradewind_fence cascade');

      const empty = pathToFileURL(new Project(bed, 'other-keys').folder).href;
      const refused = await forum.with({ PERSONAL_KEYS_URL: empty, PORT: '0' }).start('serve').ended;
      expect(refused).toMatchObject({
        code: 2,
        err: expect.stringContaining('PERSONAL_KEYS_URL: this store has none'),
      });
      expect(await withClient(url, readFormat)).toBe(0);

      await system.add();
      expect(await withClient(url, readFormat)).toBe(FORMAT);
    }),
  120_000,
);

import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { testServer } from '../../../test/harness/database.ts';
import { projectionBugs } from '../../../test/planted-bugs/tables.ts';

test.each([{ name: 'no bug', foundAs: 'is sound' }, ...projectionBugs])(
  "with $name, the test on a seed's log says: $foundAs",
  async ({ name, foundAs }) => {
    const env = { ...process.env, TEST_DATABASE_URL: await testServer() };
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [path.join(import.meta.dirname, '../../../test/planted-bugs/play-projection.ts'), name],
      { env },
    );
    expect(stdout).toContain(foundAs);
  },
  120_000,
);

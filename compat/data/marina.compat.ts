import path from 'node:path';
import { expect, test } from '@jest/globals';
import { createFolder } from '../../test/bed/bed.ts';
import { today, versionOf, type Version } from '../../test/bed/versions.ts';
import { sql } from '../../test/harness/database.ts';
import { findRelease, releases } from '../releases.ts';
import { findFileOf } from './clients/find-file.ts';
import { enterMarina, type Marina, type MarinaClient } from './clients/marina/marina.ts';
import { say } from '../harness/progress.ts';
import { startVersion, type RunningVersion } from '../harness/running-version.ts';
import { startedReleases } from '../harness/scope.ts';
import { folderOn, hasUpgraded } from './upgraded.ts';

const withTenants = releases.slice(releases.indexOf(findRelease('0.4.0')));

test.each(withTenants.filter((each) => startedReleases.includes(each)))(
  "the marina and its client of $version work on that release, and go on with its data on today's",
  async (release) => {
    const clientFile = findFileOf(release, path.join(import.meta.dirname, 'clients/marina'));
    const { client } = (await import(clientFile)) as { client: MarinaClient };
    const folder = createFolder('marina');
    const systemOn = (each: Version) =>
      findFileOf(release, path.join(folderOn(each, 'marina'), hasUpgraded(each) ? 'upgraded' : '.'));
    const version = await versionOf(release);

    const stored = await runOn(version, { system: systemOn(version), folder }, async (marina, running) => {
      await client.begin(marina, 'released');
      await client.resume(marina, 'released');
      await client.begin(marina, 'upgraded');
      return readStored(client, marina, running);
    });
    await runOn(today, { system: systemOn(today), folder }, async (marina, running) => {
      expect(await readStored(client, marina, running)).toMatchObject(stored);
      await client.resume(marina, 'upgraded');
      await client.begin(marina, 'later');
      await expectLedgerToHold(running);
    });
  },
);

/** Runs the marina on a data folder for as long as `act` takes. */
async function runOn<Result>(
  version: Version,
  options: { system: string; folder: string },
  act: (marina: Marina, running: RunningVersion) => Promise<Result>,
): Promise<Result> {
  say(`The marina of ${path.basename(options.system, '.ts')} runs on ${version.name}`);
  const running = await startVersion(version, options);
  try {
    return await act(await enterMarina(running), running);
  } finally {
    await running.stop();
  }
}

/** Reads each list as each tenant. The claims are read too, since a start would replace renamed ones in silence. */
async function readStored({ lists, claimsIn }: MarinaClient, { north, south }: Marina, running: RunningVersion) {
  const replies = await Promise.all(lists.flatMap((list) => [north.poll(list), south.poll(list)]));
  const claims = "select name, data from levels where name like 'unique:%' order by name";
  return {
    lists: replies.map(({ body }) => body),
    claims: claimsIn ? await sql(running.databaseUrl(claimsIn), claims) : [],
  };
}

async function expectLedgerToHold(running: RunningVersion): Promise<void> {
  expect(await running.tradewind('ledger', 'check', '--wait', '120s')).toMatchObject({ code: 0 });
}

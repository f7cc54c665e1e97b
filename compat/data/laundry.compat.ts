import path from 'node:path';
import { expect, test } from '@jest/globals';
import { createFolder } from '../../test/bed/bed.ts';
import { today, versionOf, type Version } from '../../test/bed/versions.ts';
import { findRelease, releases } from '../releases.ts';
import { Laundry } from './clients/laundry.ts';
import { say } from '../harness/progress.ts';
import { startVersion } from '../harness/running-version.ts';
import { startedReleases } from '../harness/scope.ts';
import { folderOn } from './upgraded.ts';

const withRetention = releases.slice(releases.indexOf(findRelease('0.6.0')));

test.each(withRetention.filter((each) => startedReleases.includes(each)))(
  "the laundry's programs work on $version and on today's, which lets the release's data expire",
  async (release) => {
    const [version, folder] = [await versionOf(release), createFolder('laundry')];
    await runOn(version, folder, async (laundry) => {
      await laundry.handIn('released');
      await laundry.expectExpiry('released');
      await laundry.handIn('upgraded');
    });
    await runOn(today, folder, async (laundry) => {
      await laundry.expectExpiry('released');
      await laundry.expectExpiry('upgraded');
      await laundry.handIn('later');
    });
  },
);

/** Runs the laundry on a data folder for as long as `act` takes, and then makes the checks that need no data. */
async function runOn(version: Version, folder: string, act: (laundry: Laundry) => Promise<void>): Promise<void> {
  say(`The laundry runs on ${version.name}`);
  const system = path.join(folderOn(version, 'laundry'), 'system.ts');
  const running = await startVersion(version, { system, folder });
  try {
    const laundry = await Laundry.enter(running);
    await act(laundry);
    if (version !== today) return;
    await laundry.expectUpstream();
    await laundry.expectDryRun();
    expect(await running.tradewind('ledger', 'check', '--allow-in-flight')).toMatchObject({ code: 0 });
  } finally {
    await running.stop();
  }
}

import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, describe, test } from '@jest/globals';
import { today, versionOf } from '../../test/bed/versions.ts';
import { releases, type Release } from '../releases.ts';
import type { Client } from './clients/client.ts';
import { findClient } from './clients/find-client.ts';
import { Shop } from './clients/shop.ts';
import { say } from './harness/progress.ts';
import { startVersion, type RunningVersion } from './harness/running-version.ts';
import { isShort, testedAlone } from './harness/scope.ts';

/** Whether a client makes all checks of another one, with the same settings. */
function includes({ settings, checks }: Client, other: Client): boolean {
  const own = Object.values(checks);
  return isDeepStrictEqual(settings, other.settings) && Object.values(other.checks).every((each) => own.includes(each));
}

const clients: { release: Release; client: Client }[] = [];
for (const release of releases) clients.push({ release, client: await findClient(release) });

for (const [at, { release, client }] of clients.entries()) {
  const { settings, checks } = client;
  // A client that a later one includes needs no run of its own on today's code.
  const isIncluded = clients.slice(at + 1).some((later) => includes(later.client, client));
  const runsOnRelease = !isShort && testedAlone.includes(release);
  const versions = [...(runsOnRelease ? [await versionOf(release)] : []), ...(isIncluded ? [] : [today])];
  for (const version of versions)
    describe(`a client of ${release.version} on ${version.name}`, () => {
      let running: RunningVersion | undefined;
      let shop: Shop;

      beforeAll(async () => {
        say(`A client of ${release.version} runs on ${version.name}`);
        running = await startVersion(version, version === today ? { settings } : {});
        shop = await Shop.create(running);
      });
      afterAll(() => running?.stop());

      for (const [name, check] of Object.entries(checks)) test(name, () => check(shop));
    });
}

import { afterAll, beforeAll, describe, test } from '@jest/globals';
import { releases } from '../releases.ts';
import type { Client } from './clients/client.ts';
import { findClient } from './clients/find-client.ts';
import { Shop } from './clients/shop.ts';
import { say } from './harness/progress.ts';
import { RunningVersion } from './harness/running-version.ts';
import { isShort } from './harness/scope.ts';
import { today, versionOf } from './harness/version.ts';

const seen = new Set<Client>();
for (const release of releases) {
  const client = await findClient(release);
  const { settings, checks } = client;
  // Several releases may share a client, which runs on today's code once.
  const versions = [...(isShort ? [] : [await versionOf(release)]), ...(seen.has(client) ? [] : [today])];
  seen.add(client);
  for (const version of versions)
    describe(`a client of ${release.version} on ${version.name}`, () => {
      let running: RunningVersion | undefined;
      let shop: Shop;

      beforeAll(async () => {
        say(`A client of ${release.version} runs on ${version.name}`);
        running = await RunningVersion.start(version, version === today ? { settings } : {});
        shop = await Shop.create(running);
      });
      afterAll(() => running?.stop());

      for (const [name, check] of Object.entries(checks)) test(name, () => check(shop));
    });
}

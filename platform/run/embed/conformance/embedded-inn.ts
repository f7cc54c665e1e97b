import { afterAll, beforeAll } from '@jest/globals';
import { testDatabase } from '../../../../test/harness/database.ts';
import { embed } from '../embed.ts';
import type { Embedded } from '../types.ts';

export const INN = new URL('../../../../test/systems/sample-inn.ts', import.meta.url);
export const env = { PERSONAL_KEYS_IN_DATABASE: 'true', LOG_LEVEL: 'silent' };

/** Runs the inn on a database of its own during the tests of a file. A test may replace `inn`. */
export function useInn(): { inn: Embedded; url: string } {
  const world = {} as { inn: Embedded; url: string; drop(): Promise<void> };
  beforeAll(async () => {
    Object.assign(world, await testDatabase());
    world.inn = await embed(INN, { databaseUrl: world.url, env });
  });
  afterAll(async () => {
    await world.inn.stop();
    await world.drop();
  });
  return world;
}

/** Returns the input of a stay of the customer `ada`. */
export function stayOf(stayId: string) {
  return { stayId, roomId: `room of ${stayId}`, guestId: 'ada', name: 'Ada Lovelace' };
}

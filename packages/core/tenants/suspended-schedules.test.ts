import { afterEach, expect, test } from '@jest/globals';
import { aggregate, contract, id, post, schedule, service, worker, z } from 'tradewind';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import type { Closure, Closures } from './closures.ts';

const member = z.object({ memberId: id });
const club = contract('club', { commands: { Join: member, Charge: member }, events: { Joined: member } });
const MINUTE_MS = 60_000;

const bed = new SystemTestBed();
afterEach(() => bed.stop());

/** An adapter of the port that keeps its closures in memory. */
function closuresInMemory(): Closures {
  const all = new Map<string, Closure>();
  return {
    list: async () => [...all.values()],
    advance: async (closure) => void all.set(closure.tenant, closure),
    resume: async (tenant) => void all.delete(tenant),
    close: async () => undefined,
  };
}

test("a suspended tenant's schedule pauses while that of another goes on, and then makes up its ticks", async () => {
  const charges: Record<string, number> = { north: 0, south: 0 };
  const parts = [
    aggregate(club, 'member', { id: 'memberId', initial: {}, decide: { Join: club.Joined }, evolve: {} }),
    worker(club.Charge, { run: (_, { tenant = '' }) => void (charges[tenant] = (charges[tenant] ?? 0) + 1) }),
    schedule('fee', { key: 'memberId', startOn: club.Joined, cron: '* * * * *', missed: 'all', send: club.Charge }),
    post('/members', club.Join),
  ] as const;
  const closures = closuresInMemory();
  const replica = await bed.start(service(club, parts, { tenants: true }), { ports: () => ({ closures }) });
  for (const tenant of ['north', 'south'])
    await bed.request(replica, `POST /members?tenant=${tenant}`, { body: { memberId: 'ada' } });
  await closures.advance({ tenant: 'north', state: 'suspended', by: 'olga', at: new Date(0).toISOString() });
  await bed.clock.sleep(3 * MINUTE_MS + 5_000);
  expect(charges).toEqual({ north: 0, south: 3 });
  await closures.resume('north');
  await bed.clock.sleep(5 * MINUTE_MS);
  expect(charges).toEqual({ north: 8, south: 8 });
});

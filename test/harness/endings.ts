import { expect } from '@jest/globals';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import type { Replica, SystemTestBed } from './system-test-bed.ts';

/** Waits until a saga has ended, and returns what its route says then. */
export async function ending(bed: SystemTestBed, replica: Replica, path: string, withinMs = 60_000) {
  for (let waited = 0; ; waited += 250) {
    const { body } = await bed.request(replica, `GET ${path}`);
    if (body.status === 'ended' || waited >= withinMs) return body;
    await bed.clock.sleep(250);
  }
}

/** Asks the ledger about these services, once their work has had time to end. */
export async function expectLedgerToHold(bed: SystemTestBed, ...services: DeclaredService[]): Promise<void> {
  await bed.clock.sleep(2_000);
  const whole = assembleSystem(
    system('tested', { platformRole: 'platform', services, tenants: services[0]?.tenants }),
    services,
  );
  const { invariants } = await check(whole, memorySources(whole, bed.memory, bed.clock), { now: Infinity });
  expect(invariants.flatMap(({ breaches }) => breaches.first)).toEqual([]);
  expect(invariants.filter(({ inFlight }) => inFlight > 0)).toEqual([]);
}

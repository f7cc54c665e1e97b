import { expect, test } from '@jest/globals';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { billingService, CarrierBed, ordersService } from '../../../test/systems/carrier/bed.ts';

/** `WAITING_SAGAS=1000` plays the promised size and outages of six hours, which takes minutes, and prints its figures. */
const SAGAS = Number(process.env['WAITING_SAGAS'] ?? 12);
const OUTAGE_MS = (process.env['WAITING_SAGAS'] ? 6 : 1) * 3_600_000;
const MAX_EVENTS = 20;

test(
  'sagas wait long for a provider and for a service, add few events and no dead letter, and all end',
  async () => {
    const bed = new CarrierBed();
    const { bills } = await bed.open();
    const carrier = bed.carrierService();
    for (let n = 0; n < 2; n += 1) await bed.start(carrier);
    const msUntil = async (isReached: () => boolean) => {
      const began = bed.clock.now();
      while (!isReached() && bed.clock.now() - began < 600_000) await bed.clock.sleep(1_000);
      return bed.clock.now() - began;
    };
    try {
      await bills.stop();
      bed.goDown();
      await bed.place(SAGAS);
      await bed.clock.sleep(OUTAGE_MS);
      const forProvider = { ...(await bed.depthOf()), probes: bed.calls.length - SAGAS };
      bed.comeBack();
      const shippedMs = await msUntil(() => bed.happened('carrier').length === SAGAS);
      await bed.clock.sleep(OUTAGE_MS);
      const forService = await bed.depthOf('billing.bill');
      await bed.start(billingService);
      const endedMs = await msUntil(() => bed.outcomes['confirmed'] === SAGAS);
      await bed.clock.sleep(60_000);

      const events = ['orders', 'carrier', 'billing'].flatMap((name) => bed.stored(name));
      const bySaga = [...Map.groupBy(events, ({ correlationid }) => correlationid).values()];
      const mostEvents = Math.max(...bySaga.map(({ length }) => length));
      if (process.env['WAITING_SAGAS'])
        process.stderr.write(`${JSON.stringify({ forProvider, shippedMs, forService, endedMs, mostEvents })}\n`);
      expect(bed.outcomes).toEqual({ confirmed: SAGAS });
      expect(mostEvents).toBeLessThanOrEqual(MAX_EVENTS);
      expect(forProvider.waiting).toBeLessThanOrEqual(1.2 * SAGAS);
      expect(forProvider.probes).toBeLessThanOrEqual(OUTAGE_MS / 1_000 + 20);
      expect(Math.max(shippedMs, endedMs)).toBeLessThanOrEqual(36_000);
      const empty = { waiting: 0, dead: 0 };
      expect([await bed.depthOf(), await bed.depthOf('billing.bill')]).toEqual([empty, empty]);
      await expectLedgerToHold(bed, ordersService, billingService, carrier);
    } finally {
      await bed.stop();
    }
  },
  240_000 + 2_000 * SAGAS,
);

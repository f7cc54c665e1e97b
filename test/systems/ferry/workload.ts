import assert from 'node:assert/strict';
import { workload } from 'tradewind';
import { bank } from './system.ts';

const FERRIES = ['north', 'south'];

export default workload({
  count: 20,
  visits: {
    async rider({ id, get, post, random, sleep }) {
      const ferryId = random.pick(FERRIES);
      const slowMs = random.pick([0, 0, 1_500, 5_000]);
      const { body } = await post('/trips', { tripId: id, ferryId, fare: 12.5, slowMs }, { customer: id });
      assert.equal((await get(`/trips/${id}?after=${body.after}`, { customer: id })).body.fare, 1250, 'the own trip');
      const signatures = random.int(0, 2);
      for (let n = 0; n < signatures; n += 1) await post('/signatures', { tripId: id, ferryId });
      if (random.chance(0.6)) return;
      await sleep(random.pick([0, 20, 2_500]));
      await post(`/trips/${id}/cancel`, undefined, { customer: id });
    },
    async canceller({ id, post, random }) {
      await post('/trips', { tripId: id, ferryId: random.pick(FERRIES), fare: 12.5, slowMs: 0 }, { customer: id });
      await post(`/trips/${id}/cancel`, undefined, { customer: id });
    },
    async saver({ id, get, post }) {
      const [own, other] = [{ customer: id }, { customer: 'stranger' }];
      const topUp = (amount: number, as: object) => post('/wallets', { walletId: id, amount }, as);
      await Promise.all([topUp(1, { ...own, key: id }), topUp(1, { ...own, key: id }), topUp(2, own)]);
      assert.equal((await topUp(0, own)).status, 409, 'a refusal');
      assert.equal((await topUp(5, other)).status, 404, "another's wallet is changed");
      assert.equal((await get(`/wallets/${id}`, other)).status, 404, "another's wallet is shown");
      assert.equal((await get(`/wallets/${id}`, own)).body.state.balance, 300, 'the balance');
      assert.deepEqual((await get('/trips', other)).body.items, [], "others' trips are listed");
    },
  },
  checks: {
    'a confirmed trip is paid once, and no other': async ({ get, use }) => {
      const { charges } = await use(bank).statement();
      for (const { tripId, status } of (await get('/trips')).body.items) {
        const paid = charges.reduce((sum, each) => sum + (each.tripId === tripId ? each.cents : 0), 0);
        if (paid !== (status === 'confirmed' ? 1250 : 0)) return `${tripId} is ${status}, and has paid ${paid}`;
      }
      return true;
    },
    'no refund overtakes its charge': async ({ use }) => (await use(bank).statement()).early.join() || true,
    'each trip has changed twice, and is listed under its last status': async ({ get }) =>
      (await get('/trips?status=asked')).body.items.length === 0 &&
      (await get('/trips')).body.items.every(({ changes }: { changes: number }) => changes === 2),
    'no trip is aboard two ferries': async ({ get }) => {
      const states = await Promise.all(FERRIES.map(async (each) => (await get(`/ferries/${each}`)).body.state));
      const aboard = states.flatMap((state) => state?.aboard ?? []);
      return new Set(aboard).size === aboard.length;
    },
  },
});

import { expect } from '@jest/globals';
import type { Session } from '../session.ts';
import { expectProblem } from '../shop.ts';
import { deliver, type MarinaClient } from './marina.ts';

const lease = (warden: Session, berthId: string, skipper: string) =>
  warden.post('/berths', { body: { berthId, skipper }, key: berthId });

const paymentFor = (berthId: string) => ({ deliveryId: berthId, harbour: 'north', berthId, cents: 100 });

async function readWhenPaid(warden: Session, berthId: string, least: number) {
  return (await warden.poll<{ cents: number }>(`/berths/${berthId}`, ({ cents }) => cents >= least)).body;
}

/** Both tenants use the same ids, idempotency keys and delivery ids. */
export const client: MarinaClient = {
  lists: ['/berths'],

  async begin(marina, id) {
    const { north, south } = marina;
    const payment = paymentFor(id);
    expect(await lease(north, id, 'ada')).toMatchObject({ status: 200, body: { id } });
    expectProblem(await deliver(marina, payment, 'another secret'), 400, 'webhook-unverified');
    expect((await deliver(marina, { ...payment, cents: 0 })).body).toMatchObject({ outcome: 'ignored' });
    expect(await deliver(marina, payment)).toMatchObject({ status: 200, body: { outcome: 'done' } });
    expect(await readWhenPaid(north, id, 1)).toMatchObject({ berthId: id, skipper: 'ada', cents: 100 });

    expect(await south.get(`/berths/${id}`)).toMatchObject({ status: 404 });
    expect(await south.get(`/berths/${id}?tenant=north`)).toMatchObject({ status: 403 });
    expect(await lease(south, id, 'bob')).toMatchObject({ status: 200, body: { id } });
    expect((await deliver(marina, { ...payment, harbour: 'south', cents: 7 })).body).toMatchObject({ outcome: 'done' });
    expect(await readWhenPaid(south, id, 1)).toMatchObject({ berthId: id, skipper: 'bob', cents: 7 });
  },

  async resume(marina, id) {
    const { north, south } = marina;
    const payment = paymentFor(id);
    expect(await lease(north, id, 'ada')).toMatchObject({ status: 200, headers: { 'idempotent-replay': 'true' } });
    expect(await deliver(marina, payment)).toMatchObject({ status: 200, body: { outcome: 'repeated' } });
    await deliver(marina, { ...payment, deliveryId: `${id}-rest`, cents: 20 });
    expect(await readWhenPaid(north, id, 101)).toMatchObject({ skipper: 'ada', cents: 120 });
    expect(await readWhenPaid(south, id, 1)).toMatchObject({ skipper: 'bob', cents: 7 });
  },
};

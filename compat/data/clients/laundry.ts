import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from '@jest/globals';
import { Session, type Target } from './session.ts';
import { expectProblem } from './shop.ts';

type Bags = { items: { bagId: string; status: string }[] };

/** The status that a bag of each fabric comes to. */
const STATUSES = { cotton: 'ready', silk: 'returned', paper: 'returned', wool: 'handed-in' };

/** A program that calls the system in ../laundry, as written against 0.6.0. */
export class Laundry {
  readonly #target: Target;
  readonly #customer: Session;

  private constructor(target: Target, customer: Session) {
    this.#target = target;
    this.#customer = customer;
  }

  static async enter(target: Target): Promise<Laundry> {
    return new Laundry(target, await Session.open(target, '--customer', 'ada'));
  }

  /** Stores an open and a closed aggregate, and a saga for each kind of answer that the remote program has. */
  async handIn(batch: string): Promise<void> {
    const customer = this.#customer;
    for (const bagId of [`${batch}-open`, `${batch}-closed`])
      expect(await customer.post('/hooks', { body: { bagId } })).toMatchObject({ status: 200 });
    expect(await customer.post(`/hooks/${batch}-closed/collect`)).toMatchObject({ status: 200 });
    for (const [fabric, expected] of Object.entries(STATUSES)) {
      const bagId = `${batch}-${fabric}`;
      expect(await customer.post('/bags', { body: { bagId, fabric } })).toMatchObject({ status: 202 });
      await customer.poll<Bags['items'][0]>(`/bags/${bagId}`, ({ status }) => status === expected);
    }
  }

  /** Waits until what has ended of a batch is gone, and checks that what is open has stayed. */
  async expectExpiry(batch: string): Promise<void> {
    const customer = this.#customer;
    const own = ({ items }: Bags) => items.filter(({ bagId }) => bagId.startsWith(batch));
    const { body } = await customer.poll<Bags>('/bags', (bags) => own(bags).length <= 1);
    expect(own(body)).toMatchObject([{ bagId: `${batch}-wool` }]);
    const again = { bagId: `${batch}-cotton`, fabric: 'cotton' };
    expectProblem(await customer.post('/bags', { body: again }), 410, 'id-expired');
    while ((await customer.get(`/hooks/${batch}-closed`)).status === 200) await sleep(100);
    expectProblem(await customer.post(`/hooks/${batch}-closed/collect`), 410, 'id-expired');
    expect(await customer.get(`/hooks/${batch}-open`)).toMatchObject({ status: 200 });
  }

  async expectUpstream(): Promise<void> {
    const { body } = await this.#customer.get('/prices/shirts?size=m', { 'x-caller-id': 'grace' });
    expect(body).toMatchObject({
      url: '/shirts?size=m',
      headers: { 'x-caller-id': 'ada', 'x-caller-roles': 'customer' },
    });
    expect(body).not.toHaveProperty('headers.authorization');
    expect(await new Session(this.#target.origin).get('/prices/shirts')).toMatchObject({ status: 401 });
  }

  async expectDryRun(): Promise<void> {
    const { code, out } = await this.#target.tradewind(
      'storage',
      'expire',
      '--dry-run',
      '--retention',
      '90d',
      '--json',
    );
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({
      horizon: expect.any(Number),
      blockers: [],
      services: ['machines', 'counter'].map((service) => ({ service, records: 0, sagas: 0, aggregates: 0 })),
    });
  }
}

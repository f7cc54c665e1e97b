import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { ChargeStore, NewChargeRecord } from '../charge-store.ts';

interface ChargeStoreFixture {
  store: ChargeStore;
  /** Opens the same records again. */
  openAnother(): Promise<ChargeStore>;
  close(): Promise<void>;
}

const newRecord = (key: string, more: Partial<NewChargeRecord> = {}): NewChargeRecord => ({
  key,
  orderId: `order-of-${key}`,
  amount: { amount: 9_000_000_000, currency: 'EUR' },
  paymentMethod: 'card-ok',
  status: 'taken',
  reference: `reference-of-${key}`,
  at: Date.UTC(2026, 1, 3, 4, 5, 6, 789),
  ...more,
});

/** The conformance suite that every store of the provider's records must pass. */
export function chargeStoreConformance(adapter: string, open: () => Promise<ChargeStoreFixture>): void {
  describe(`the provider's book in ${adapter}`, () => {
    let opened: ChargeStoreFixture;
    let book: ChargeStore;
    beforeAll(async () => {
      opened = await open();
      book = opened.store;
    });
    afterAll(() => opened.close());

    test('of two refunds of a part with one number, one is recorded', async () => {
      const outcome = { status: 'refunded', reference: 'r' } as const;
      const both = ['one', 'other'].map((key) => ({
        chargeKey: 'parts',
        number: 1,
        key,
        amount: 10 ** 15,
        outcome,
        at: 7,
      }));
      const added = await Promise.all(both.map((each) => book.addPartRefund(each)));
      expect(added.toSorted()).toEqual([false, true]);
      expect(await book.partRefunds('parts')).toEqual([both[added.indexOf(true)]]);
      expect(await book.partRefunds('none')).toEqual([]);
    });

    test('of charges that come together each gets the record of its key, also beside one that is refused', async () => {
      const refused = book.record(newRecord('together\0')).catch(() => undefined);
      const charges = [newRecord('together-2'), newRecord('together-1', { status: 'declined' })];
      const again = newRecord('together-2', { reference: 'second' });
      const record = () => Promise.all([...charges, again].map((each) => book.record(each)));
      const [first, declined, second] = await record();
      expect([first?.charges, declined?.charges, second]).toEqual([1, 0, first]);
      expect(await record()).toEqual([first, declined, first]);
      await refused;
    });

    test('an entry is found as it was entered', async () => {
      const wanted = { ...newRecord('a'), charges: 1, refunds: 0, refundAllowed: false };
      expect(await book.record(newRecord('a'))).toEqual(wanted);
      expect(await book.find('a')).toEqual(wanted);
      expect(await book.find('b')).toBeUndefined();
    });

    test('a key keeps its first outcome', async () => {
      await book.record(newRecord('first'));
      expect(await book.record(newRecord('first', { status: 'declined', reference: 'other' }))).toMatchObject({
        status: 'taken',
        reference: 'reference-of-first',
        charges: 1,
      });
    });

    test('of many charges at once under one key, one takes the money', async () => {
      const entries = await Promise.all(
        Array.from({ length: 10 }, (_, index) => book.record(newRecord('many', { reference: `r${index}` }))),
      );
      expect(new Set(entries.map((each) => each.reference)).size).toBe(1);
      expect(await book.find('many')).toMatchObject({ charges: 1 });
    });

    test('money goes back once', async () => {
      await book.record(newRecord('back'));
      await Promise.all([book.refund('back', 5), book.refund('back', 5)]);
      expect(await book.refund('back', 6)).toMatchObject({
        status: 'refunded',
        charges: 1,
        refunds: 1,
        amount: { amount: 9_000_000_000 },
      });
    });

    test('a refund that finds nothing closes the key permanently', async () => {
      expect(await book.refund('closed', 1_000)).toEqual({
        key: 'closed',
        orderId: '',
        amount: { amount: 0, currency: 'XXX' },
        paymentMethod: '',
        reference: '',
        status: 'closed',
        charges: 0,
        refunds: 0,
        refundAllowed: false,
        at: 1_000,
      });
      expect(await book.record(newRecord('closed'))).toMatchObject({ status: 'closed', charges: 0 });
    });

    test('a charge and a refund at once end in money taken and given back, or in none taken', async () => {
      for (let round = 0; round < 10; round += 1) {
        await Promise.all([book.record(newRecord(`race-${round}`)), book.refund(`race-${round}`, 1)]);
        const found = await book.find(`race-${round}`);
        expect(['refunded 1 1', 'closed 0 0']).toContain(`${found?.status} ${found?.charges} ${found?.refunds}`);
      }
    });

    test('a declined charge stays declined after a refund', async () => {
      await book.record(newRecord('declined', { status: 'declined' }));
      expect(await book.refund('declined', 1)).toMatchObject({ status: 'declined', charges: 0, refunds: 0 });
    });

    test('a record says whether its refund was allowed', async () => {
      await book.record(newRecord('allowed'));
      await book.allowRefund('allowed');
      await book.allowRefund('of nothing');
      expect(await book.find('allowed')).toMatchObject({ refundAllowed: true, status: 'taken' });
    });

    test('all entries come in pages by key, also to another reader', async () => {
      const added = Array.from({ length: 7 }, (_, index) => `page-${index}`);
      await Promise.all(added.map((key) => book.record(newRecord(key))));
      const other = await opened.openAnother();
      const keys: string[] = [];
      for (let after = ''; ;) {
        const page = await other.list(after, 3);
        keys.push(...page.map((each) => each.key));
        if (page.length < 3) break;
        after = page.at(-1)!.key;
      }
      expect(keys).toEqual([...keys].sort());
      expect(keys.filter((key) => key.startsWith('page-'))).toEqual(added);
    });
  });
}

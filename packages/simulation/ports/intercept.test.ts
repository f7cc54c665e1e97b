import { expect, test } from '@jest/globals';
import { intercept, type MethodCall } from './intercept.ts';

function watch<Adapter>(adapter: Adapter): [Adapter, string[]] {
  const calls: string[] = [];
  const note = ({ method, isAsync, invoke }: MethodCall) => (
    calls.push(`${isAsync ? 'async ' : ''}${method}`),
    invoke()
  );
  return [intercept(adapter, note) as Adapter, calls];
}

test('an instance of a class keeps its private fields and its class', async () => {
  class Bank {
    #charges = 0;
    readonly book = new Map([['a', 1]]);
    async charge() {
      return (this.#charges += 1);
    }
  }
  const [bank, calls] = watch(Object.freeze(new Bank()));
  expect([await bank.charge(), bank.book.get('a'), bank instanceof Bank]).toEqual([1, 1, true]);
  expect(calls).toEqual(['async charge']);
});

test('methods are found in nested objects, after a spread, and where the adapter is a function', () => {
  const [client, calls] = watch({ payments: { create: () => 1 } });
  const [send, sends] = watch(async (text: string) => text);
  ({ ...client }).payments.create();
  void send('hello');
  expect([calls, sends]).toEqual([['payments.create'], ['async call']]);
});

test("an adapter's classes stay classes, what a builder returns is watched too, and plain data can be cloned", () => {
  class CardError extends Error {}
  const [bank, calls] = watch({
    errors: { CardError },
    account: () => ({ charge: async () => 1 }),
    limits: { most: 5 },
  });
  void bank.account().charge();
  expect(new CardError() instanceof bank.errors.CardError).toBe(true);
  expect(structuredClone(bank.limits)).toEqual({ most: 5 });
  expect(calls).toEqual(['account', 'async account.charge']);
});

import { test } from 'node:test';
import { given } from 'tradewind/testing';
import { account } from './accounts.ts';
import { accounts } from './contracts.ts';

const opened = accounts.Opened({ accountId: 'ada', points: 100 });
const entry = (points: number) => ({ accountId: 'ada', transferId: 't1', points });

test('a withdrawal lowers the balance', () => {
  given(account, opened)
    .when(accounts.Withdraw(entry(30)))
    .thenEvents(accounts.Withdrawn(entry(30)))
    .thenState({ isOpen: true, balance: 70 });
});

test('nobody withdraws more than they have', () => {
  given(account, opened)
    .when(accounts.Withdraw(entry(101)))
    .thenRefused('too-few-points');
});

import { test } from 'node:test';
import { given } from 'tradewind/testing';
import { accounts } from './contracts.ts';
import { transferring } from './transfers.ts';

const transfer = { transferId: 't1', from: 'ada', to: 'bob', points: 30 };
const ofAda = { accountId: 'ada', transferId: 't1', points: 30 };
const ofBob = { ...ofAda, accountId: 'bob' };

test('a transfer withdraws, then deposits', () => {
  given(transferring)
    .whenStarted(transfer)
    .thenSent(accounts.Withdraw(ofAda))
    .when(accounts.Withdrawn(ofAda))
    .thenSent(accounts.Deposit(ofBob))
    .when(accounts.Deposited(ofBob))
    .thenConfirmed();
});

test('the sender gets the points back if the deposit is refused', () => {
  given(transferring, transfer, accounts.Withdrawn(ofAda))
    .whenRefused(accounts.Deposit)
    .thenSent(accounts.Restore(ofAda))
    .thenCancelled('deposit-rejected');
});

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { aggregate, contract, get, id, post, saga, service, worker, z } from 'tradewind';
import { given } from 'tradewind/testing';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import type { Saga } from './saga.ts';

const claim = z.object({ claimId: id });
const claims = contract('claims', { commands: { Approve: claim, Ask: claim }, events: { Approved: claim } });
const approvals = aggregate(claims, 'approvals', {
  id: 'claimId',
  initial: 0,
  decide: { Approve: claims.Approved },
  evolve: {},
});
const ask = worker(claims.Ask, { run() {} });
const payout = saga(claims, 'payout', { input: claim, id: 'claimId' });
const key = 'claimId';
const first = { name: 'first', key } as const;
const second = { name: 'second', key } as const;
const twoWaits = payout.waitFor(claims.Approved, first).waitFor(claims.Approved, second);

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

async function begin(part: Saga<{ claimId: string }, unknown, never>) {
  const routes = [post('/approvals', claims.Approve), post('/claims', part), get('/claims/{id}', part)];
  const declared = service(claims, [approvals, ask, part, ...routes]);
  const replica = await bed.start(declared);
  const progress = async () => {
    await bed.clock.sleep(3_000);
    const { body } = await bed.request(replica, 'GET /claims/c1');
    return body.outcome ?? body.steps;
  };
  await bed.request(replica, 'POST /claims', { body: { claimId: 'c1' } });
  const approve = () => bed.request(replica, 'POST /approvals', { body: { claimId: 'c1' } }).then(progress);
  return { declared, replica, progress, approve };
}

const asking = { done: claims.Approved, timeout: '1h' } as const;

test.each([
  ['one after the other', twoWaits],
  ['side by side', payout.waitFor(claims.Approved, first).waitFor(claims.Approved, { ...second, alongside: true })],
  ['still to come', payout.wait('1s').waitFor(claims.Approved, first).waitFor(claims.Approved, second)],
  [
    'steps that a callback answers',
    payout
      .step(claims.Ask, { ...asking, ...first, mayStay: true })
      .step(claims.Ask, { ...asking, ...second, mayStay: true }),
  ],
  [
    'such a step and a wait',
    payout.step(claims.Ask, { ...asking, ...first, mayStay: true }).waitFor(claims.Approved, second),
  ],
])('one event ends one of two waits: %s', async (_, part) => {
  const { declared, approve } = await begin(part);
  expect([await approve(), await approve()]).toEqual([['second'], 'confirmed']);
  await expectLedgerToHold(bed, declared);
});

test("the answer to a saga's own command does not end its wait as well", async () => {
  const { progress, approve } = await begin(
    payout.step(claims.Approve, { ...asking, mayStay: true }).waitFor(claims.Approved, second),
  );
  expect([await progress(), await approve()]).toEqual([['second'], 'confirmed']);
});

test("an answer that its step no longer needs ends the saga's wait", () => {
  const forms = contract('forms', { commands: { Submit: claim }, events: { Submitted: claim, Accepted: claim } });
  const submitting = saga(forms, 'submitting', { input: claim, id: 'claimId' })
    .step(forms.Submit, { done: [forms.Submitted, forms.Accepted], mayStay: true })
    .waitFor(forms.Accepted, { key });
  const data = { claimId: 'c1' };
  given(submitting, data, forms.Submitted(data)).when(forms.Accepted(data)).thenConfirmed();
  expect(() => given(submitting, data).when(forms.Accepted(data)).thenConfirmed()).toThrow();
});

test('an event that is delivered again ends no second wait, even when the inbox has forgotten it', async () => {
  const { declared, replica, progress, approve } = await begin(twoWaits);
  await approve();
  const envelope = bed.stored('claims').find(({ type }) => type.includes('.approved.'))!;
  await replica.ports.store!.prune({ inbox: Infinity, answers: 0 });
  await replica.ports.log!.publish('tradewind.claims', [{ key: envelope.partitionkey, envelope }]);
  expect([await progress(), await approve()]).toEqual([['second'], 'confirmed']);
  await expectLedgerToHold(bed, declared);
});

test('a test by `given` needs both events too', () => {
  const approved = claims.Approved({ claimId: 'c1' });
  const once = given(twoWaits, { claimId: 'c1' }).when(approved);
  expect(() => once.thenConfirmed()).toThrow();
  once.when(approved).thenConfirmed();
});

import { expect, test } from '@jest/globals';
import { aggregate, contract, id, personal, post, saga, service, z } from 'tradewind';
import { play, withVisit } from '../conformance/play.ts';

const claim = z.object({ claimId: id, memberId: id, name: personal(z.string(), { subject: 'memberId' }) });
const denial = claim.extend({ reason: personal(z.string(), { subject: 'memberId' }) });
const claims = contract('claims', { commands: { Assess: claim }, events: { Accepted: claim, Denied: denial } });
const assessment = aggregate(claims, 'assessment', {
  id: 'claimId',
  initial: {},
  decide: {
    Assess: (data) =>
      data.claimId === 'never' ? claims.Accepted(data) : claims.Denied({ ...data, reason: 'an earlier illness' }),
  },
  evolve: {},
});

async function breachesWith(options: { detail?: () => string }, name = 'Ada Lovelace') {
  const step = { done: claims.Accepted, rejected: claims.Denied, mayStay: true, ...options };
  const claiming = saga(claims, 'claim', { input: claim, id: 'claimId' }).step(claims.Assess, step);
  const services = [service(claims, [assessment, claiming, post('/claims', claiming)])];
  const visit = withVisit(services, ({ post: send }) =>
    send('/claims', { claimId: 'claim-of-ada', memberId: 'm1', name }),
  );
  return (await play(visit, [])).breaches;
}

test('a personal value that is copied in clear is a breach, which names its field and its place', async () => {
  expect(await breachesWith({ detail: () => 'an earlier illness' })).toEqual([
    {
      invariant: 'personal-values-stay-sealed',
      subject: 'reason',
      detail: expect.stringMatching(/earlier illness.*claims\/store/),
    },
  ]);
});

test.each(['Ada Lovelace', 'claim-of-ada'])(
  'the name %s is no breach where it is sealed, or is also sent as an id',
  async (name) => {
    expect(await breachesWith({}, name)).toEqual([]);
  },
);

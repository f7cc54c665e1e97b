// A system with schedules and reactions, so that the simulation finds the bugs that are planted in them.
import { aggregate, contract, id, invariant, on, port, post, saga, schedule, service, system, z } from 'tradewind';

const member = z.object({ memberId: id });
const fee = member.extend({ feeId: id, at: z.iso.datetime() });
const round = z.object({ runId: id, at: z.iso.datetime() });

const members = contract('members', {
  commands: { Join: member, Leave: member },
  events: { Joined: member, Left: member },
});
const office = contract('office', {
  commands: { Bill: fee, Gift: member, Sweep: round },
  events: { Billed: fee, Gifted: member, Swept: round },
});

const membership = aggregate(members, 'membership', {
  id: 'memberId',
  initial: {},
  decide: { Join: members.Joined, Leave: members.Left },
  evolve: {},
});
const account = aggregate(office, 'account', {
  id: 'memberId',
  initial: {},
  decide: { Bill: office.Billed, Gift: office.Gifted },
  evolve: {},
});
const hall = aggregate(office, 'hall', { id: 'runId', initial: {}, decide: { Sweep: office.Swept }, evolve: {} });

/** A post office that sends one letter for each key. */
function postOffice(letters: Map<string, string>) {
  return {
    send: async (key: string, memberId: string) => void letters.set(key, memberId),
    sent: async () => [...letters.values()],
  };
}
export const mail = port('mail', {
  open: () => postOffice(new Map()),
  simulate: ({ durable }) => postOffice(durable(() => new Map<string, string>())),
});

const billing = saga(office, 'billing', { input: fee, id: 'feeId' })
  .step(office.Bill, { done: office.Billed, attempts: Infinity, mayStay: true })
  .wait('40d');

const membersOnly = { key: 'memberId', startOn: members.Joined, endOn: members.Left, zone: 'Europe/Berlin' } as const;
const parts = [
  schedule('fee', { ...membersOnly, every: 'month', atStart: true, missed: 'all', start: billing }),
  schedule('sweep', { cron: '0 3 * * *', zone: 'Europe/Berlin', missed: 'latest', send: office.Sweep }),
  on(members.Joined).run(({ memberId }, { use, key }) => use(mail).send(key, memberId), { uses: [mail] }),
];

const oneGift = invariant('a member gets one gift for joining', {
  from: [members, office],
  key: 'memberId',
  initial: 0,
  on: { Joined: (owed) => owed + 1, Gifted: (owed) => owed - 1 },
  holds: (owed) => owed === 0 || `${owed} gifts are owed`,
});

const oneFee = invariant('a member is billed once for a day', {
  from: [office],
  key: 'memberId',
  initial: [] as string[],
  on: { Billed: (days, { at }) => [...days, at.slice(0, 10)] },
  holds: (days) => new Set(days).size === days.length,
  always: true,
});

export default system('club', {
  services: [
    service(members, [
      membership,
      on(members.Joined).send(office.Gift),
      post('/members', members.Join),
      post('/members/{memberId}/leave', members.Leave),
    ]),
    service(office, [account, hall, ...parts]),
  ],
  invariants: [oneGift, oneFee],
  workload: './workload.ts',
});

import { beforeAll, expect, test } from '@jest/globals';
import type { Design } from '../design/design.ts';
import type { Action, Visit } from '../design/visits.ts';
import { playSimulated } from '../play/simulated/play.ts';
import type { Fact } from './facts.ts';
import { judge } from './judge.ts';
import type { Observed } from './observed.ts';

const service = 'north';
const access = { who: 'owner', listsShown: true } as const;
const design: Design = {
  personal: true,
  parts: [
    { kind: 'aggregate', name: 'entry1', service, id: 'caseId', isEntry: true },
    { kind: 'aggregate', name: 'stock2', service, id: 'thingId', access },
    { kind: 'worker', name: 'job3', service, limits: { atOnce: 1 } },
    {
      kind: 'saga',
      name: 'order4',
      service,
      steps: [
        { kind: 'send', to: 'job3', effect: 'undo', hasData: true },
        { kind: 'waitFor', entries: ['entry1'], deadline: { beats: 1 } },
      ],
    },
    { kind: 'reaction', name: 'react5', service, on: 'stock2', limits: { each: { by: 'thingId', atOnce: 1 } } },
    {
      kind: 'view',
      name: 'list6',
      service,
      key: 'customerId',
      sources: [{ part: 'stock2' }],
      indexes: ['sort'],
      access,
    },
  ],
};

const visit = (name: string, customer: string, parts: string[]): Visit => {
  const actions = parts.map((part, number): Action => ({ number, part, does: 'do', amount: number + 1 }));
  return { name, at: 0, customer, tenant: 'red', thing: 0, actions };
};
const visits = [
  visit('paid', 'ada', ['order4', 'entry1', 'stock2', 'stock2']),
  visit('unpaid', 'eve', ['order4', 'stock2']),
];

let sound: Observed;
beforeAll(async () => {
  const { findings, counts, observed } = await playSimulated({ seed: 1, design, visits, isCalm: true });
  expect(findings).toEqual([]);
  expect(counts).toMatchObject({ 'confirmed sagas': 1, 'cancelled sagas': 1, erasures: 1 });
  sound = observed!;
}, 60_000);

const factOf = ({ facts }: Observed, verb: string, part: string): Fact =>
  facts.findLast((fact) => fact.verb === verb && fact.part === part)!;
const callsOf = ({ calls }: Observed, name: string) => calls.filter(({ worker, undoes }) => worker === name && !undoes);

function drop(observed: Observed, fact: Fact): void {
  observed.facts.splice(observed.facts.indexOf(fact), 1);
}

function rewrite({ readings }: Observed, path: string, change: (text: string) => string): void {
  for (const { reply } of readings.filter(({ request }) => request.path.startsWith(path)))
    reply.text = change(reply.text);
}

/** What a faulty runtime could have left in the place of the sound run, by the oracle that must object. */
const FORGERIES: [oracle: string, forge: (observed: Observed) => unknown][] = [
  ['each-cause-has-its-effect', (run) => drop(run, factOf(run, 'Did', 'stock2'))],
  ['each-cause-has-its-effect', (run) => run.calls.splice(run.calls.indexOf(callsOf(run, 'react5')[0]!), 1)],
  ['each-effect-has-one-cause', (run) => run.facts.push({ ...factOf(run, 'Did', 'entry1'), version: 2 })],
  ['sagas-follow-their-steps', (run) => drop(run, factOf(run, 'Undid', 'job3'))],
  [
    'sagas-follow-their-steps',
    (run) => rewrite(run, '/inspect/order4/unpaid', (text) => text.replace('cancelled', 'confirmed')),
  ],
  [
    'an-event-in-time-is-not-lost',
    (run) => {
      const paid = run.exchanges.find(({ action }) => action.part === 'entry1')!;
      Object.assign(paid.sent, { number: 1_000 });
      factOf(run, 'Did', 'entry1').data.caseId = 'unpaid';
      run.readings.find(({ part }) => part === 'entry1')!.about = 'unpaid';
    },
  ],
  ['an-undo-matches-its-step', (run) => (factOf(run, 'Undid', 'job3').data.fee = 50)],
  ['an-undo-follows-its-step', (run) => callsOf(run, 'job3').forEach((call) => (call.endedAt += 7_200_000))],
  ['the-provider-holds-what-events-say', (run) => (callsOf(run, 'job3')[0]!.result = 'failed')],
  ['the-provider-sees-the-limits-hold', (run) => (callsOf(run, 'job3')[0]!.endedAt += 60_000)],
  [
    'effects-keep-the-order-of-their-stream',
    (run) => (callsOf(run, 'react5').find(({ data }) => data.mark.endsWith('~paid.2'))!.endedAt += 60_000),
  ],
  [
    'a-failing-command-backs-off',
    (run) => run.calls.push(...Array.from({ length: 50 }, () => callsOf(run, 'react5')[0]!)),
  ],
  ['decisions-see-the-past', (run) => (factOf(run, 'Did', 'stock2').data.seen = 0)],
  ['no-request-changes-anothers-data', (run) => (factOf(run, 'Did', 'stock2').data.customerId = 'eve')],
  [
    'what-is-served-equals-its-events',
    (run) => rewrite(run, '/inspect/stock2', (text) => text.replace('"total":', '"total":1')),
  ],
  [
    'what-is-served-equals-its-events',
    (run) => rewrite(run, '/inspect/list6', (text) => text.replace('paid.2#0', 'paid.3#1')),
  ],
  ['a-view-loses-no-event', (run) => rewrite(run, '/inspect/list6', () => '{"items":[]}')],
  ['indexes-agree-with-rows', (run) => rewrite(run, '/inspect/list6?limit=200&sort', () => '{"items":[]}')],
  ['no-value-reaches-another', (run) => rewrite(run, '/list6', (text) => `${text} all~eve~unpaid.1`)],
  ['a-route-shows-only-its-fields', (run) => rewrite(run, '/stock2', (text) => `${text} staff-only`)],
  ['an-erasure-leaves-nothing', (run) => run.erasure!.left.push('events')],
  [
    'a-refused-request-has-no-effect',
    (run) => (run.exchanges.find(({ action }) => action.part === 'stock2')!.reply.status = 409),
  ],
  ['requests-get-their-answers', (run) => (run.exchanges[0]!.reply.status = 400)],
];

test.each(FORGERIES)('%s objects to forgery %#', (oracle, forge) => {
  const forged = structuredClone(sound);
  forge(forged);
  expect(judge(forged).map((finding) => finding.oracle)).toContain(oracle);
});

import assert from 'node:assert/strict';
import { workload, type Visitor } from 'tradewind';
import { provider } from './system.ts';

/** Longer than any process is paused, so a call that began before its command was withdrawn has ended by then. */
const LAST_CALL_ENDS = '10s';

interface Story {
  waits: [{ command: { id: string } }];
}

async function waitFor(visitor: Visitor, path: string, isMet: (body: ReturnType<typeof JSON.parse>) => unknown) {
  for (;;) {
    const { body } = await visitor.get(path);
    if (isMet(body)) return body;
    await visitor.sleep('1s');
  }
}

const reach = (visitor: Visitor, step: string) =>
  waitFor(visitor, `/sagas/rental/${visitor.id}`, ({ steps }) => steps?.includes(step));

/** The simulation's own operator may cancel a rental first. Such a rental is written off, so that its saga can end. */
async function isWrittenOff({ id, get, post }: Visitor): Promise<boolean> {
  if ((await get(`/sagas/rental/${id}`)).body.state === 'running') return false;
  await post('/by-hand', { rentalId: id, call: 'writeOff' });
  return true;
}

/** @returns the rental at this step; undefined if it was cancelled before */
async function reachUncancelled(visitor: Visitor, step: string): Promise<Story | undefined> {
  const story = await waitFor(
    visitor,
    `/sagas/rental/${visitor.id}`,
    ({ state = 'running', steps }) => state !== 'running' || steps?.includes(step),
  );
  return (await isWrittenOff(visitor)) ? undefined : story;
}

/** Ends a failing step by hand, and makes its call at the provider once the command is withdrawn. */
async function mend(visitor: Visitor, step: 'charge' | 'void', { waits }: Story, answer?: object) {
  const { id, post, sleep } = visitor;
  await sleep(visitor.random.pick([0, 50, 3_000]));
  const body = { step, reason: 'done at the desk', ...(answer && { data: answer }) };
  const { status } = await post(`/sagas/rental/${id}/${answer ? 'answer' : 'skip'}`, body);
  if (status !== 200 && answer && (await isWrittenOff(visitor))) return;
  assert.equal(status, 200, 'the step ends');
  const undoes = step === 'void' ? `&undoes=rentals.rental:charge:0:${id}` : '';
  await waitFor(
    visitor,
    `/dead-letters/rentals/command?id=${waits[0].command.id}${undoes}`,
    (report) => report.superseded,
  );
  await sleep(LAST_CALL_ENDS);
  await post('/by-hand', { rentalId: id, call: step });
}

export default workload({
  count: 4,
  visits: {
    async skipper(visitor) {
      await visitor.post('/rentals', { rentalId: visitor.id, failing: 'void' });
      if (!(await reachUncancelled(visitor, 'returned'))) return;
      await visitor.post(`/rentals/${visitor.id}/cancel`);
      await mend(visitor, 'void', await reach(visitor, 'void'));
    },
    async answerer(visitor) {
      const rental = { rentalId: visitor.id, failing: 'charge' };
      await visitor.post('/rentals', rental);
      const story = await reachUncancelled(visitor, 'charge');
      if (!story) return;
      await mend(visitor, 'charge', story, { ...rental, chargeId: 'by hand' });
      await visitor.post(`/rentals/${visitor.id}/cancel`);
    },
  },
  checks: {
    'each rental is charged once and voided once': async ({ use }) => {
      const counts = await use(provider).count();
      const kept = Object.keys(counts).filter((call) => !counts[call.replace(/^\w+/, 'writeOff')]);
      const calls = kept.flatMap((call) => ['charge', 'void'].map((verb) => call.replace(/^\w+/, verb)));
      const wrong = calls.find((call) => counts[call] !== 1);
      return wrong === undefined || `${wrong} was made ${counts[wrong] ?? 0} times`;
    },
  },
});

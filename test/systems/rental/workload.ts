import assert from 'node:assert/strict';
import { workload, type Visitor } from 'tradewind';
import { provider } from './system.ts';

/** Longer than any process is paused, so a call that began before its command was withdrawn has ended by then. */
const LAST_CALL_ENDS = '10s';

async function waitFor(visitor: Visitor, path: string, isMet: (body: ReturnType<typeof JSON.parse>) => unknown) {
  for (;;) {
    const { body } = await visitor.get(path);
    if (isMet(body)) return body;
    await visitor.sleep('1s');
  }
}

const reach = (visitor: Visitor, step: string) =>
  waitFor(visitor, `/sagas/rental/${visitor.id}`, ({ steps }) => steps?.includes(step));

/** Ends a failing step by hand, and makes its call at the provider once the command is withdrawn. */
async function mend(visitor: Visitor, step: 'charge' | 'void', answer?: object) {
  const { id, post, sleep } = visitor;
  const { waits } = await reach(visitor, step);
  await sleep(visitor.random.pick([0, 50, 3_000]));
  const body = { step, reason: 'done at the desk', ...(answer && { data: answer }) };
  assert.equal((await post(`/sagas/rental/${id}/${answer ? 'answer' : 'skip'}`, body)).status, 200, 'the step ends');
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
      await reach(visitor, 'returned');
      await visitor.post(`/rentals/${visitor.id}/cancel`);
      await mend(visitor, 'void');
    },
    async answerer(visitor) {
      const rental = { rentalId: visitor.id, failing: 'charge' };
      await visitor.post('/rentals', rental);
      await mend(visitor, 'charge', { ...rental, chargeId: 'by hand' });
      await visitor.post(`/rentals/${visitor.id}/cancel`);
    },
  },
  checks: {
    'each rental is charged once and voided once': async ({ use }) => {
      const counts = await use(provider).count();
      const calls = Object.keys(counts).flatMap((call) => ['charge', 'void'].map((verb) => call.replace(/^\w+/, verb)));
      const wrong = calls.find((call) => counts[call] !== 1);
      return wrong === undefined || `${wrong} was made ${counts[wrong] ?? 0} times`;
    },
  },
});

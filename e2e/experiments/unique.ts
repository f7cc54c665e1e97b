import { deepStrictEqual } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../test/bed/client.ts';
import { experiment } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import type { Project } from '../../test/bed/project.ts';
import type { RunningSystem } from '../../test/bed/running-system.ts';
import type { ServingProcess } from '../../test/bed/serving-process.ts';

// Races sign-ups of examples/tickets for their addresses over two processes, and rolls the rule back and out: e2e/README.md.

const [SIGN_UPS, ADDRESSES, KILLED_AFTER_WINS] = [200, 20, 3];
/** Within this time, all processes know of an erasure, and of what a process without the rule has written. */
const KNOWN_WITHIN_MS = 5_000;

let tickets: Project;
let client: Client;
const accepted: string[] = [];

/** @returns `ok`, or the code of the refusal */
async function signUp(customerId: string, mailbox: string): Promise<string> {
  const body = { customerId, name: 'Ada', email: `${mailbox}@example.com` };
  const key = `${customerId}-${mailbox}`;
  const reply = await client.send<{ code: string }>('/customers?tenant=north', body, { key });
  if (reply.status === 200) accepted.push(customerId);
  return reply.status === 200 ? 'ok' : reply.body.code;
}

function expectAnswers(what: string, answers: string[], expected: Record<string, number>): void {
  const counts = Object.fromEntries([...Map.groupBy(answers, String)].map(([answer, all]) => [answer, all.length]));
  deepStrictEqual(counts, expected);
  console.log(`✓ ${what}: ${JSON.stringify(counts)}`);
}

async function race(victim: ServingProcess): Promise<void> {
  const mailboxOf = (n: number) => `wanted-${Math.floor((n * ADDRESSES) / SIGN_UPS)}`;
  let killed: Promise<unknown> | undefined;
  const answers = await Promise.all(
    Array.from({ length: SIGN_UPS }, async (_, n) => {
      const answer = await signUp(`c${n}`, n % 3 === 0 ? mailboxOf(n).toUpperCase() : mailboxOf(n));
      if (accepted.length >= KILLED_AFTER_WINS) killed ??= victim.stop('SIGKILL');
      return answer;
    }),
  );
  await killed;
  const lost = SIGN_UPS - ADDRESSES;
  expectAnswers(`The race, with a kill and ${client.retried.length} retries`, answers, {
    ok: ADDRESSES,
    'value-taken': lost,
  });
  deepStrictEqual(new Set(answers.flatMap((answer, n) => (answer === 'ok' ? mailboxOf(n) : []))).size, ADDRESSES);
  await victim.start();
  const again = answers.flatMap((answer, n) => (answer === 'ok' ? [] : signUp(`c${n}`, `other-${n}`)));
  expectAnswers('The losers, with other addresses', await Promise.all(again), { ok: lost });
}

async function eraseAndSignUp(): Promise<void> {
  await signUp('leaver', 'left');
  await tickets.tradewind('personal-data', 'erase', 'leaver', '--confirm', 'leaver', '--tenant', 'north');
  await sleep(KNOWN_WITHIN_MS);
  const answers = await Promise.all([signUp('heir-1', 'left'), signUp('heir-2', 'left')]);
  expectAnswers("Two who want an erased person's address", answers, { ok: 1, 'value-taken': 1 });
}

async function rollBackAndOut(system: RunningSystem): Promise<void> {
  const stopLoad = startLoad({ perSecond: 20 }, (n) => signUp(`r${n}`, `rolled-${n}`));
  tickets.write('customers.ts', tickets.read('customers.ts').replace(/^ *unique: .*\n/m, ''));
  await system.roll();
  expectAnswers('A duplicate without the rule', [await signUp('twin', 'rolled-0')], { ok: 1 });
  tickets.copyExample('tickets');
  await system.roll();
  const load = await stopLoad();
  expectAnswers('Sign-ups during a rollback and a rollout', load, { ok: load.length });
  await sleep(KNOWN_WITHIN_MS);
  const late = await Promise.all(load.map((_, n) => signUp(`late-${n}`, `rolled-${n}`)));
  expectAnswers('Others who want those addresses', late, { 'value-taken': load.length });
  await expectBreaches(['customer-north/twin has the same email as customer-north/r0']);
  await client.send('/customers/twin/email?tenant=north', { email: 'twin@example.com' });
}

async function expectBreaches(expected: string[]): Promise<void> {
  const { invariants } = await tickets.checkLedger(accepted.map((id) => `north/${id}`));
  const found = invariants.flatMap(({ breaches }) => breaches.first.map((each) => `${each.subject} ${each.detail}`));
  const judged = invariants.find(({ name }) => name === 'values-are-unique')?.judged;
  deepStrictEqual({ found, judged }, { found: expected, judged: accepted.length });
  console.log(
    `✓ The ledger, of ${judged} customers: ${found.join('; ') || `all ${invariants.length} invariants hold`}`,
  );
}

await experiment(async (bed) => {
  tickets = await installProject(bed, { example: 'tickets' });
  const system = await launch(tickets, 'serve', { processes: 2 });
  client = await system.connect();
  await race(system.processes[0]!);
  await expectBreaches([]);
  await eraseAndSignUp();
  await rollBackAndOut(system);
  await expectBreaches([]);
});

import { deepStrictEqual } from 'node:assert';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RetryingClient } from '@tradewind/client/client.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { RETRY_WINDOW_MS } from '../harness/compose-test-bed.ts';
import { packTradewind, UsersProject } from '../harness/users-project.ts';
import { rollOnServe } from './rolling.ts';

// Races sign-ups of examples/tickets for their addresses over two processes, and rolls the rule back and out: e2e/README.md.

const [SIGN_UPS, ADDRESSES, KILLED_AFTER_WINS] = [200, 20, 3];
/** Within this time, all processes know of an erasure, and of what a process without the rule has written. */
const KNOWN_WITHIN_MS = 5_000;

const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-unique-'));
chmodSync(folder, 0o755);
const tickets = path.join(folder, 'tickets');
const files = new UsersProject(tickets);
console.log(`Installing the tarball in ${folder}`);
await files.install(await packTradewind(folder));
files.copyExample('tickets');
const running = await rollOnServe(tickets, { folder, databasePort: (await findFreePorts(1))[0] ?? 0 });
const token = running.project.tradewind('token', '--role', 'operator', '--ttl', '24h');
const client = new RetryingClient({ origin: running.origin, token: () => token, retryWindowMs: RETRY_WINDOW_MS });
const accepted: string[] = [];

/** @returns `ok`, or the code of the refusal */
async function signUp(customerId: string, mailbox: string): Promise<string> {
  const body = { customerId, name: 'Ada', email: `${mailbox}@example.com` };
  const key = `${customerId}-${mailbox}`;
  const reply = await client.send({ method: 'POST', path: '/customers?tenant=north', key, body });
  if (reply.status === 200) accepted.push(customerId);
  return reply.status === 200 ? 'ok' : (reply.body as { code: string }).code;
}

function expectAnswers(what: string, answers: string[], expected: Record<string, number>): void {
  const counts = Object.fromEntries([...Map.groupBy(answers, String)].map(([answer, all]) => [answer, all.length]));
  deepStrictEqual(counts, expected);
  console.log(`✓ ${what}: ${JSON.stringify(counts)}`);
}

async function race(): Promise<void> {
  const mailboxOf = (n: number) => `wanted-${Math.floor((n * ADDRESSES) / SIGN_UPS)}`;
  let killed: Promise<unknown> | undefined;
  const answers = await Promise.all(
    Array.from({ length: SIGN_UPS }, async (_, n) => {
      const answer = await signUp(`c${n}`, n % 3 === 0 ? mailboxOf(n).toUpperCase() : mailboxOf(n));
      if (accepted.length >= KILLED_AFTER_WINS) killed ??= running.serving[0]?.stop('SIGKILL');
      return answer;
    }),
  );
  await killed;
  const lost = SIGN_UPS - ADDRESSES;
  expectAnswers(`The race, with a kill and ${client.resent} retries`, answers, { ok: ADDRESSES, 'value-taken': lost });
  deepStrictEqual(new Set(answers.flatMap((answer, n) => (answer === 'ok' ? mailboxOf(n) : []))).size, ADDRESSES);
  await running.serving[0]?.start();
  const again = answers.flatMap((answer, n) => (answer === 'ok' ? [] : signUp(`c${n}`, `other-${n}`)));
  expectAnswers('The losers, with other addresses', await Promise.all(again), { ok: lost });
}

async function eraseAndSignUp(): Promise<void> {
  await signUp('leaver', 'left');
  await running.project.tradewind('personal-data', 'erase', 'leaver', '--confirm', 'leaver', '--tenant', 'north');
  await sleep(KNOWN_WITHIN_MS);
  const answers = await Promise.all([signUp('heir-1', 'left'), signUp('heir-2', 'left')]);
  expectAnswers("Two who want an erased person's address", answers, { ok: 1, 'value-taken': 1 });
}

async function rollBackAndOut(): Promise<void> {
  const load: Promise<string>[] = [];
  const timer = setInterval(() => load.push(signUp(`r${load.length}`, `rolled-${load.length}`)), 50);
  files.write('customers.ts', files.read('customers.ts').replace(/^ *unique: .*\n/m, ''));
  await running.roll();
  expectAnswers('A duplicate without the rule', [await signUp('twin', 'rolled-0')], { ok: 1 });
  files.copyExample('tickets');
  await running.roll();
  clearInterval(timer);
  expectAnswers('Sign-ups during a rollback and a rollout', await Promise.all(load), { ok: load.length });
  await sleep(KNOWN_WITHIN_MS);
  const late = await Promise.all(load.map((_, n) => signUp(`late-${n}`, `rolled-${n}`)));
  expectAnswers('Others who want those addresses', late, { 'value-taken': load.length });
  await expectBreaches(['customer-north/twin has the same email as customer-north/r0']);
  const body = { email: 'twin@example.com' };
  await client.send({ method: 'POST', path: '/customers/twin/email?tenant=north', key: 'twin', body });
}

async function expectBreaches(expected: string[]): Promise<void> {
  files.write('accepted.txt', accepted.map((id) => `north/${id}`).join('\n'));
  const options = ['--json', '--wait', '60s', '--acknowledged', 'accepted.txt'];
  const { invariants } = JSON.parse(await running.project.judge('ledger', 'check', ...options)) as CheckResult;
  const found = invariants.flatMap(({ breaches }) => breaches.first.map((each) => `${each.subject} ${each.detail}`));
  const judged = invariants.find(({ name }) => name === 'values-are-unique')?.judged;
  deepStrictEqual({ found, judged }, { found: expected, judged: accepted.length });
  console.log(
    `✓ The ledger, of ${judged} customers: ${found.join('; ') || `all ${invariants.length} invariants hold`}`,
  );
}

try {
  await race();
  await expectBreaches([]);
  await eraseAndSignUp();
  await rollBackAndOut();
  await expectBreaches([]);
} finally {
  files.write('serve.log', running.logged?.() ?? '');
  await client.close();
  await running.stop();
}
rmSync(folder, { recursive: true });

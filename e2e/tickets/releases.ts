import { chmodSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defaultPorts } from '@tradewind/compose/servers/docker.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { edit, releases } from '../../test/planted-bugs/releases.ts';
import { prepareCompose, toVariables } from '../harness/compose-test-bed.ts';
import { packTradewind, UsersProject } from '../harness/users-project.ts';
import { Buyers } from './buyers.ts';
import { rollOnCompose, rollOnServe } from './rolling.ts';

// Rolls releases of examples/tickets out and back under load, with no command of an operator: e2e/README.md.

const topology = process.env.TOPOLOGY || 'serve';
const perSecond = Number(process.env.LOAD) || 3;
const BETWEEN_RELEASES_MS = 4_000;
const SEQUENCE = ['prepared', 'first', 'prepared', 'written', 'prepared', 'written', 'unprepared'] as const;

const { data: folder, project: containers = '', ports = defaultPorts } = await prepareCompose('releases');
chmodSync(folder, 0o755);
const tickets = path.join(folder, 'tickets');
const data = path.join(tickets, '.tradewind');
const [port = 0, databasePort = 0] = await findFreePorts(2);
const env = { ...toVariables(ports), PROJECT: containers, DATA: data, PORT: String(port), REPLICAS: '2' };

console.log('Installing the tarball');
await new UsersProject(tickets).install(await packTradewind(folder));
new UsersProject(tickets).copyExample('tickets');
const running = await (topology === 'compose'
  ? rollOnCompose(new UsersProject(tickets, { ...env, TOPOLOGY: topology }), { name: containers }, port)
  : rollOnServe(tickets, { folder, databasePort }));

/** Counts the warnings and errors that all processes have logged, by their texts. */
function countComplaints(): Map<string, number> {
  const logs = path.join(data, 'logs');
  const logged =
    running.logged?.() ??
    readdirSync(logs)
      .map((name) => readFileSync(path.join(logs, name), 'utf8'))
      .join('\n');
  const lines = logged.split('\n').filter((line) => /^\{"level":[456]0,/.test(line));
  const texts = lines.map((line) => (JSON.parse(line) as { msg: string }).msg);
  return new Map([...Map.groupBy(texts, (text) => text)].map(([text, all]) => [text, all.length]));
}

async function release(name: (typeof SEQUENCE)[number], buyers: Buyers): Promise<void> {
  const before = countComplaints();
  running.project.copyExample('tickets');
  if (name !== 'first') edit(tickets, releases[name]);
  await running.roll();
  await sleep(BETWEEN_RELEASES_MS);
  console.log(`The release "${name}" runs, with ${buyers.orders.length} orders accepted.`);
  for (const [text, count] of countComplaints())
    if (count > (before.get(text) ?? 0)) console.log(`    ${count - (before.get(text) ?? 0)} × ${text.slice(0, 160)}`);
}

async function run(): Promise<boolean> {
  const buyers = new Buyers(
    running.origin,
    await running.project.tradewind('token', '--role', 'operator', '--ttl', '24h'),
  );
  const stopLoad = buyers.start(perSecond);
  await sleep(BETWEEN_RELEASES_MS);
  for (const name of SEQUENCE) await release(name, buyers);
  await stopLoad();
  const { holds, says } = await buyers.judge();
  const rows = await buyers.judgeRows();
  await buyers.close();
  running.project.write('accepted.txt', buyers.orders.join('\n'));
  const options = ['--json', '--wait', '120s', '--acknowledged', 'accepted.txt'];
  const ledger = JSON.parse(await running.project.judge('ledger', 'check', ...options)) as CheckResult;
  const broken = ledger.invariants.filter((each) => !each.holds || each.inFlight > 0);
  const left = await Promise.all(['parked', 'dead-letters'].map((each) => running.project.judge(each, 'list')));
  const isClean = left.every((text) => /^(Nothing|No |There is no )/.test(text));
  console.log(`${holds ? '✓' : '✗'} ${topology}: ${says}`);
  console.log(`${rows.holds ? '✓' : '✗'} ${rows.says}`);
  console.log(`${isClean ? '✓' : '✗'} ${left.join(' ')}`);
  console.log(
    broken.length === 0 ? `✓ All ${ledger.invariants.length} invariants hold.` : `✗ ${JSON.stringify(broken)}`,
  );
  return holds && rows.holds && isClean && broken.length === 0;
}

const holds = await run().finally(() => running.stop());
if (holds) rmSync(folder, { recursive: true });
else console.log(`The data and the logs are in ${folder}`);
process.exit(holds ? 0 : 1);

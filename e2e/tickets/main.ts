import { chmodSync, createWriteStream, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { composeDown, defaultPorts } from '@tradewind/compose/servers/docker.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { prepareCompose, toVariables } from '../harness/compose-test-bed.ts';
import { packTradewind, UsersProject } from '../harness/users-project.ts';
import { Deployment } from '../hotel/deployment.ts';
import { Buyers } from './buyers.ts';

// Runs examples/tickets from the tarball, kills it with SIGKILL under load, and asks the ledger: e2e/README.md.

const topology = process.env.TOPOLOGY || 'embedded';
const perSecond = Number(process.env.LOAD) || 5;
const KILLS = 6;
const BETWEEN_KILLS_MS = 5_000;

/** A running system. `kill` returns once what it has killed is ready again. */
interface Running {
  kill(turn: number): Promise<string>;
  stop(): Promise<void>;
}

const { data: folder, project: containers = '', ports = defaultPorts } = await prepareCompose('tickets');
chmodSync(folder, 0o755);
const data = path.join(folder, 'tickets/.tradewind');
const [port = 0] = await findFreePorts(1);
const origin = `http://127.0.0.1:${port}`;
const env = { ...toVariables(ports), PROJECT: containers, DATA: data, PORT: String(port), TOPOLOGY: topology };
const project = new UsersProject(path.join(folder, 'tickets'), env);

async function startEmbedded(): Promise<Running> {
  const isReady = () =>
    fetch(`${origin}/health/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  const start = async () => {
    const started = project.start('start');
    started.child.stderr?.pipe(createWriteStream(path.join(folder, 'start.log'), { flags: 'a' }));
    await started.waitUntil('the system is ready', isReady);
    return started;
  };
  let launched = await start();
  return {
    async kill() {
      await launched.stop('SIGKILL');
      launched = await start();
      return 'the process';
    },
    stop: async () => void (await launched.stop()),
  };
}

async function startOnCompose(): Promise<Running> {
  const deployment = new Deployment(project);
  const servers = { name: containers, folder: path.join(data, 'compose'), ports };
  const stop = () => deployment.stop().then(() => composeDown(servers, { volumes: true }));
  const processes = await deployment.waitUntilUp().catch((error: unknown) => stop().then(() => Promise.reject(error)));
  const services = processes.filter(({ name }) => name !== 'gateway');
  return {
    async kill(turn) {
      const service = services[turn % services.length];
      if (!service?.kill()) throw new Error(`${service?.name} does not run`);
      await sleep(500);
      await service.waitUntilReady(120_000);
      return service.name;
    },
    stop,
  };
}

async function run(running: Running): Promise<boolean> {
  const buyers = new Buyers(() => origin, await project.tradewind('token', '--role', 'operator', '--ttl', '24h'));
  const stopLoad = buyers.start(perSecond);
  for (let turn = 0; turn < KILLS; turn += 1) {
    await sleep(BETWEEN_KILLS_MS);
    console.log(`Killed ${await running.kill(turn)}, with ${buyers.orders.length} orders accepted.`);
  }
  await stopLoad();
  const { holds, says } = await buyers.judge();
  await buyers.close();
  project.write('accepted.txt', buyers.orders.join('\n'));
  const options = ['--json', '--wait', '120s', '--acknowledged', 'accepted.txt'];
  const ledger = JSON.parse(await project.judge('ledger', 'check', ...options)) as CheckResult;
  const broken = ledger.invariants.filter((each) => !each.holds || each.inFlight > 0);
  console.log(`${holds ? '✓' : '✗'} ${topology}: ${says}`);
  console.log(
    broken.length === 0 ? `✓ All ${ledger.invariants.length} invariants hold.` : `✗ ${JSON.stringify(broken)}`,
  );
  return holds && broken.length === 0;
}

console.log('Installing the tarball');
await project.install(await packTradewind(folder));
project.copyExample('tickets');
const running = await (topology === 'compose' ? startOnCompose() : startEmbedded());
const holds = await run(running).finally(() => running.stop());
if (holds) rmSync(folder, { recursive: true });
else console.log(`The data and the logs are in ${folder}.`);
process.exit(holds ? 0 : 1);

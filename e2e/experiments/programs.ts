// Runs team A's project of the parcels with its real programs: the check of the protocol, and two `serve` processes under load.
import { randomBytes } from 'node:crypto';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import type { ProgramReport } from '@tradewind/run/programs/check/rules.ts';
import kafkajs from 'kafkajs';
import { describeFailures, type Client } from '../../test/bed/client.ts';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startLoad } from '../../test/bed/load.ts';
import type { Project } from '../../test/bed/project.ts';
import { installPython } from '../../test/bed/python.ts';
import { readNumber, readParts } from '../../test/bed/settings.ts';
import { ROOT } from '../../test/bed/versions.ts';
import { saslSettings, startKafka } from '../../test/brokers/containers.ts';
import { poll } from '../../test/harness/wait-until.ts';

const PLACES = ['depot', 'van', 'door'];
/** Each planted bug, by the rule that it breaks. */
const BUGS = {
  repeats: ['if body is None:', 'if True:'],
  overlaps: [' + "begin immediate"', ''],
  verifies: ['if not hmac.', 'if signature and not hmac.'],
  undoes: ['return "released"', 'return "unreachable"'],
} as const;

const PARTS = { check: plantBugs, load: serveUnderLoad };
const [parts, perSecond] = [readParts(['check', 'load']), readNumber('LOAD', 5)];

await experiment(async (bed) => {
  const project = await installProject(bed);
  cpSync(path.join(ROOT, 'examples/parcels/shipping'), project.folder, { recursive: true });
  installPython(project, 'routing/requirements.txt');
  for (const part of parts) await PARTS[part](project.with({ ROUTING_FILE: project.path(`${part}.db`) }));
});

async function plantBugs(project: Project): Promise<void> {
  const right = project.read('routing/app.py');
  for (const [rule, [line, wrong]] of [...Object.entries(BUGS), ['none', ['', '']] as const]) {
    project.write('routing/app.py', right.replace(line, wrong));
    const { rules } = JSON.parse(await project.judge('programs', 'check', 'routing', '--json')) as ProgramReport;
    const [first] = rules.filter(({ broken }) => broken > 0);
    const says = first
      ? `breaks ${first.rule}, ${first.broken} of ${first.tried} times: ${first.example}`
      : 'no rule is broken';
    report(`planted bug: ${rule}`, { holds: (first?.rule ?? 'none') === rule, says });
  }
}

async function serveUnderLoad(project: Project): Promise<void> {
  // No second release runs beside `serve`, so the other team's service joins this system.
  cpSync(path.join(ROOT, 'examples/parcels/billing'), project.path('billing'), { recursive: true });
  const system = project.read('system.ts').replace('external: [billing],', '');
  project.write('system.ts', system.replace('services: [', "services: ['./billing/billing.ts', "));
  const scan = await startScanners(project);
  const [routing, claims] = [
    await startPair(project, 'ROUTING', 'python3', 'routing/app.py'),
    await startPair(project, 'CLAIMS', 'node', 'claims/app.js'),
  ];
  const served = await launch(project, 'serve', { processes: 2 });
  const client = await served.connect();
  const customer = await served.connect({ token: await project.tradewind('token', '--customer', 'ada'), retryOn: [0] });
  await scan('bad', '{');
  const stopLoad = startLoad({ perSecond }, async (n) => {
    const parcelId = `p-${n}`;
    await client.send('/parcels', { parcelId, cents: 490, town: n % 5 ? 'Bergen' : 'Atlantis' });
    for (const place of [...PLACES, 'depot'])
      await scan(parcelId, JSON.stringify({ scanId: `${n}-${place}`, parcelId, place }));
    await customer.send('/claims/');
    return parcelId;
  });
  const faults = {
    'a Python replica is killed': () => routing.restart(0),
    'both Python replicas hang, until sagas give up': () => routing.hang(35_000),
    'an Express replica is killed': () => claims.restart(0),
    'the first consumer is killed': () => served.kill('shipping', 0),
    'the second consumer is killed': () => served.kill('shipping', 1),
  };
  for (const [what, fault] of Object.entries(faults)) await sleep(4_000).then(() => (console.log(what), fault()));
  const parcels = await stopLoad();
  const failures = [...client.failures, ...customer.failures];
  report('failed requests', { holds: failures.length === 0, says: describeFailures(failures) });
  await judgeScans(project, client, parcels);
  report('ledger', await judgeLedger(project, parcels));
  const outcomes = await Promise.all(parcels.map((id) => client.call<{ outcome: string }>(`/parcels/${id}`)));
  const shipped = outcomes.filter(({ outcome }) => outcome === 'confirmed').length;
  const counts =
    "select (select count(*) from slots) as slots, count(*) as undone from answers where body like '%released%'";
  const { slots, undone } = new DatabaseSync(project.env.ROUTING_FILE!).prepare(counts).get()!;
  const says = `${slots} slots for ${shipped} shipped parcels of ${parcels.length}; ${undone} were released after the hang`;
  report("the program's own database", { holds: slots === shipped && Number(undone) > 0, says });
}

async function judgeScans(project: Project, client: Client, parcels: string[]): Promise<void> {
  await poll('the last scan', async () => (await client.call<{ lag?: number }>('/sources/scans')).lag === 0);
  const status = await project.judge('status');
  report('status', {
    holds: status.includes('shipping.source.scans has 1 parked record'),
    says: status.match(/.*source.*/g)?.join('; ') ?? status,
  });
  await project.tradewind('parked', 'drop', 'shipping.source.scans', '1', '--reason', 'not JSON');
  await project.checkLedger();
  const trails = await Promise.all(parcels.map((id) => client.call<{ places: string[] }>(`/parcels/${id}/trail`)));
  const right = trails.filter(({ places }) => places.join() === PLACES.join()).length;
  report('scans', {
    holds: right === parcels.length,
    says: `${right} of ${parcels.length} parcels have each scan once, in order`,
  });
}

/** Starts another team's Kafka, with a login. @returns the function that writes to its topic */
async function startScanners({ bed, env }: Project) {
  const sasl = { mechanism: 'plain', username: 'admin', password: randomBytes(8).toString('hex') } as const;
  const { brokers, remove } = await startKafka(saslSettings({ admin: sasl.password }));
  bed.defer(remove);
  for (const [name, value] of Object.entries({ brokers, ...sasl }))
    env[`SCANS_KAFKA_${name.toUpperCase()}`] = String(value);
  const kafka = new kafkajs.Kafka({ brokers, sasl, logLevel: kafkajs.logLevel.NOTHING });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await admin
    .createTopics({ topics: [{ topic: 'scans', numPartitions: 3 }], waitForLeaders: false })
    .finally(() => admin.disconnect());
  await producer.connect();
  bed.defer(() => producer.disconnect());
  return (key: string, value: string) => producer.send({ topic: 'scans', messages: [{ key, value }] });
}

/** Starts two replicas of a program, and gives the project their addresses and their secret. */
async function startPair(project: Project, name: string, ...command: [string, string]) {
  const [ports, secret] = [await findFreePorts(2), randomBytes(16).toString('hex')];
  const start = (at: number) =>
    project.with({ HOST: '127.0.0.1', PORT: String(ports[at]), TRADEWIND_SECRET: secret }).launch(...command);
  const replicas = [start(0), start(1)];
  const signal = (signal: NodeJS.Signals) => replicas.forEach(({ child }) => child.kill(signal));
  project.env[`${name}_PROGRAM_URL`] = ports.map((port) => `http://127.0.0.1:${port}`).join();
  project.env[`${name}_PROGRAM_SECRET`] = secret;
  return {
    hang: (ms: number) => (signal('SIGSTOP'), sleep(ms).then(() => signal('SIGCONT'))),
    async restart(at: number) {
      replicas[at]!.child.kill('SIGKILL');
      await sleep(2_000);
      replicas[at] = start(at);
    },
  };
}

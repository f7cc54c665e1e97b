import { afterAll, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { runTradewind } from '../../../test/harness/run-tradewind.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { handOver, SOCKET_VARIABLE } from '../job/hand-over.ts';
import { runJob } from '../job/run.ts';
import { mapAdminPorts } from './admin-ports.ts';
import { takeLease } from './lease.ts';
import { SERVICES } from './pause.ts';
import { openPortForward } from './port-forward.ts';

// Some tests start dozens of Node.js processes, one after another.
jest.setTimeout(240_000);

/** These tests start and read kubectl as an external program; test/fixtures/kubectl.js stands in for it and its cluster. */
const cluster = { context: 'there', namespace: 'tradewind' };
const pathBefore = process.env.PATH;
let bin: string;
let folder: string;

beforeAll(() => {
  bin = mkdtempSync(path.join(tmpdir(), 'tradewind-kubectl-'));
  symlinkSync(path.resolve(import.meta.dirname, '../../../test/fixtures/kubectl.js'), path.join(bin, 'kubectl'));
  symlinkSync(process.execPath, path.join(bin, 'node'));
  process.env.PATH = `${bin}:${pathBefore}`;
});
afterAll(() => {
  process.env.PATH = pathBefore;
  rmSync(bin, { recursive: true });
});
beforeEach(() => {
  folder = mkdtempSync(path.join(bin, 'cluster-'));
  process.env.KUBECTL_FOLDER = folder;
  for (const name of ['ledger', 'operator', 'recover'])
    put(`cronjob-${name}.json`, {
      metadata: { name },
      spec: { jobTemplate: { spec: { template: { spec: { containers: [{ name }] } } } } },
    });
});

function put(file: string, value: object): void {
  writeFileSync(path.join(folder, file), JSON.stringify(value));
}
const calls = () =>
  readFileSync(path.join(folder, 'calls'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as string[]);

test('a program in the cluster: its lines, its exit code, and nothing left behind', async () => {
  put('play.json', { lines: ['one', 'two'], code: 3 });
  const lines: string[] = [];
  expect(
    await runJob(cluster, {
      cronJob: 'ledger',
      args: ['x'],
      files: { at: '/there', texts: { ids: 'o-1', more: 'o-2' } },
      onLine: (text) => lines.push(text),
    }),
  ).toBe(3);
  expect(lines).toEqual(['one', 'two']);
  expect(calls().every((call) => call.slice(0, 4).join(' ') === '--context there --namespace tradewind')).toBe(true);
  const files = readdirSync(folder)
    .filter((each) => each.startsWith('configmap-'))
    .sort()
    .map((each) => JSON.parse(readFileSync(path.join(folder, each), 'utf8')) as object);
  const metadata = { ownerReferences: [{ kind: 'Job', uid: 'uid-1' }] };
  expect(files).toEqual([
    expect.objectContaining({ data: { ids: 'o-1' } }),
    expect.objectContaining({ data: { more: 'o-2' } }),
  ]);
  expect(files).toMatchObject([{ metadata }, { metadata }]);
  // The Job is deleted, and in a real cluster so is everything that it owns.
  expect(readdirSync(folder).filter((each) => each.startsWith('job-'))).toEqual([]);
});

test.each([0, 1, 2])(
  'a log that breaks off is read on, no line twice and none left out, also when the first %d lines are in another file by then',
  async (rotated) => {
    put('play.json', { lines: ['one', 'two', 'three', 'four'], code: 0, breaks: 2, rotated });
    const lines: string[] = [];
    expect(await runJob(cluster, { cronJob: 'ledger', args: [], onLine: (text) => lines.push(text) })).toBe(0);
    expect(lines).toEqual(['one', 'two', 'three', 'four']);
  },
);

test('a command that needs the servers is done where they are; both its streams and its exit code are ours', async () => {
  put('play.json', { lines: ['stderr| in flight 2', 'a letter'], code: 1 });
  const ran = await runTradewind(folder, [
    '--topology',
    'kubernetes',
    '--context=there',
    'dead-letters',
    'list',
    '--queue',
    'q',
  ]);
  expect(ran).toEqual({ code: 1, out: 'a letter', err: 'in flight 2', shown: '' });
  expect(calls()[0]).toEqual([
    '--context',
    'there',
    '--namespace',
    'tradewind',
    'get',
    'cronjob',
    'operator',
    '-o',
    'json',
  ]);
});

test('Ctrl-C ends what is under way in the cluster, and leaves nothing behind', async () => {
  put('play.json', { lines: ['an event'], code: 0, hangs: true });
  const stop = new AbortController();
  const ran = await runTradewind(folder, ['--topology', 'kubernetes', 'events', 'tail', '--follow'], {
    interrupted: () => stop.signal,
    out: () => stop.abort(),
  });
  expect(ran).toMatchObject({ code: 130, err: '' });
  expect(readdirSync(folder).filter((each) => each.startsWith('job-'))).toEqual([]);
});

test('what is not there is one line, exit 2', async () => {
  rmSync(path.join(folder, 'cronjob-ledger.json'));
  const ran = await runTradewind(folder, ['ledger', 'check'], { env: { TOPOLOGY: 'kind', CLUSTER: 'mine' } });
  expect(ran).toEqual({
    code: 2,
    out: '',
    shown: '',
    err: 'tradewind: kubectl: Error from server: cronjob "ledger" not found',
  });
  expect(calls()[0]?.slice(0, 2)).toEqual(['--context', 'kind-mine']);
  expect(await runTradewind(folder, ['token', '--role', 'operator'], { env: { TOPOLOGY: 'moon' } })).toMatchObject({
    code: 2,
    err: expect.stringContaining('TOPOLOGY must be one of'),
  });
});

test('status is told by a Job in the cluster, and by each pod that is reached', async () => {
  const summary = {
    gateway: 'http://gateway:8080',
    services: { orders: 'unready' },
    queues: [],
    groups: [{ group: 'orders.saga', lag: 1 }],
    brokers: { log: 'kafka', tasks: 'rabbitmq' },
  };
  put('job-any.json', {});
  put('play.json', { lines: JSON.stringify(summary, null, 2).split('\n'), code: 1 });
  const status = (...more: string[]) =>
    runTradewind(folder, ['status', ...more], { env: { TOPOLOGY: 'kubernetes', KUBECTL_FOLDER: folder } });
  const { code, out, err } = await status('--json');
  expect({ code, err }).toEqual({ code: 1, err: '' });
  expect(JSON.parse(out)).toEqual({
    ...summary,
    processes: [{ process: 'pod-1', error: expect.any(String) }],
    incidents: [expect.objectContaining({ kind: 'service-unready', services: ['orders'] })],
  });
  expect((await status()).out).toMatch(/^SERVICE +STATE\norders +unready$[^]*^PROCESS +STATE\npod-1 +\S+/m);
});

test('recover stops the services only for a repair, and starts them as they were before an earlier run died', async () => {
  const selected = 'app.kubernetes.io/component=service,app.kubernetes.io/part-of=tradewind';
  const deployment = (name: string, replicas: number, annotations = {}) =>
    put(`deployment-${name}.json`, {
      selected,
      metadata: { name, annotations },
      spec: { replicas, selector: { matchLabels: { name } } },
    });
  const recover = (...more: string[]) => runTradewind(folder, ['recover', '--topology', 'kubernetes', ...more]);
  const changes = () =>
    calls().flatMap((call) => {
      if (call.includes('create') && call.includes('--output')) return 'Job';
      return call.includes('patch') ? `${call.at(-5)} ${/"replicas":(\d+)/.exec(call.join())?.[1]}` : [];
    });
  deployment('orders', 3);
  deployment('rooms', 0, { 'tradewind.dev/replicas-before-recover': '2' });
  put('play.json', { lines: [], code: 3, codes: { '--services-stopped': 1 } });
  expect((await recover('--dry-run')).code).toBe(3);
  expect((await recover()).code).toBe(1);
  expect(changes()).toEqual(['Job', 'Job', 'orders 0', 'rooms 0', 'Job', 'orders 3', 'rooms 2']);
});

test('recover raises the KafkaTopics of its release, but none that another release reads', async () => {
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const metadata = { name: 'billing', labels: { 'app.kubernetes.io/instance': 'money' } };
  for (const name of ['tradewind.orders', 'tradewind.rooms'])
    put(`kafkatopics.kafka.strimzi.io-${name}.json`, { metadata: { name }, spec: { partitions: 4 }, status });
  const acls = [{ resource: { type: 'topic', name: 'tradewind.orders' } }];
  put('kafkausers.kafka.strimzi.io-billing.json', { metadata, spec: { authorization: { acls } } });
  put('deployment-billing.json', { selected: SERVICES, metadata });
  put('play.json', { lines: [], code: 0 });
  const raise = (...more: string[]) =>
    runTradewind(folder, ['recover', '--topology', 'kubernetes', '--partitions', '12', ...more]);
  expect(await raise()).toMatchObject({
    code: 2,
    err: expect.stringContaining('billing of the release money reads tradewind.orders'),
  });
  expect((await raise('--only', 'rooms')).code).toBe(0);
  const patches = calls().filter((call) => call.includes('patch'));
  expect(patches.map((call) => [call.at(-5), call.at(-1)])).toEqual([
    ['tradewind.rooms', '{"spec":{"partitions":12}}'],
  ]);
});

test('a recover that is refused leaves the services stopped for as long as the Job of another repairs', async () => {
  put('deployment-orders.json', {
    selected: 'app.kubernetes.io/component=service,app.kubernetes.io/part-of=tradewind',
    metadata: { name: 'orders' },
    spec: { replicas: 3, selector: { matchLabels: { name: 'orders' } } },
  });
  const job = (flag: string, conditions: object[] = []) => ({
    metadata: { name: 'recover-other' },
    spec: { template: { spec: { containers: [{ args: ['recover', flag] }] } } },
    status: { conditions },
  });
  const recover = () => runTradewind(folder, ['recover', '--topology', 'kubernetes']);
  const orders = (): unknown => JSON.parse(readFileSync(path.join(folder, 'deployment-orders.json'), 'utf8'));

  put('play.json', { lines: [], code: 3, codes: { '--services-stopped': 2 }, otherJobs: [job('--services-stopped')] });
  expect(await recover()).toMatchObject({ code: 2, err: expect.stringContaining('Another `tradewind recover`') });
  expect(orders()).toMatchObject({ spec: { replicas: 0 } });

  const ended = job('--services-stopped', [{ type: 'Complete', status: 'True' }]);
  put('play.json', { lines: [], code: 0, otherJobs: [ended, job('--dry-run')] });
  expect((await recover()).code).toBe(0);
  expect(orders()).toMatchObject({ spec: { replicas: 3 } });
});

test('a recover is refused while another holds the Lease, and makes no Job', async () => {
  put('play.json', { lines: [], code: 0 });
  const recover = (...more: string[]) => runTradewind(folder, ['recover', '--topology', 'kubernetes', ...more]);
  const other = await takeLease(cluster, 'recover', { signal: new AbortController().signal, onWait: () => undefined });
  if ('holder' in other) throw new Error('the Lease is taken');
  try {
    expect(await recover()).toMatchObject({ code: 2, err: expect.stringContaining(`process ${process.pid}`) });
    const others = calls().filter((call) => !call.includes('lease') && !call.includes('--filename'));
    expect(others.map((call) => call.slice(2, 4))).toEqual([['get', 'clusters.postgresql.cnpg.io']]);
    expect((await recover('--dry-run')).code).toBe(0);
  } finally {
    await other.release();
  }
  expect((await recover()).code).toBe(0);
});

test('a recover takes over the Lease of one that has died, and runs without a Lease if it may write none', async () => {
  const recover = () => runTradewind(folder, ['recover', '--topology', 'kubernetes']);
  put('play.json', { lines: ['all agrees'], code: 0 });
  put('lease-recover.json', {
    metadata: { name: 'recover', resourceVersion: '7' },
    spec: { holderIdentity: 'dead', leaseDurationSeconds: 1 },
  });
  expect(await recover()).toMatchObject({ code: 0, out: 'all agrees' });
  expect(readdirSync(folder)).not.toContain('lease-recover.json');
  put('play.json', { lines: ['all agrees'], code: 0, forbidsLeases: true });
  expect(await recover()).toMatchObject({ code: 0, out: 'all agrees', err: expect.stringContaining('Leases') });
});

test('the admin port of each pod is reached by itself, and let go of', async () => {
  put('job-any.json', {}); // The fake kubectl has a pod for as long as there is a Job.
  put('play.json', { lines: [], code: 0 });
  const reached = await mapAdminPorts(cluster, async (pod, origin) => [
    pod,
    origin,
    await (await fetch(origin)).text(),
  ]);
  expect(reached).toEqual([['pod-1', expect.stringMatching(/^http:\/\/127/), expect.stringMatching(/^by \d+$/)]]);
  expect(
    calls()
      .find((call) => call.includes('pods'))
      ?.join(' '),
  ).toContain('!job-name'); // Pods of Jobs have no admin port.
  expect(calls().at(-1)?.slice(4)).toEqual(['port-forward', '--address', '127.0.0.1', 'pod/pod-1', ':9090']);
  await expect(fetch(reached[0]?.[1] ?? '')).rejects.toThrow();
});

test.each([
  ['its pod goes', 'die'],
  ['kubectl hangs after a refused connection', 'hang/an error occurred forwarding 35723 -> 8080: connection refused'],
  ['kubectl gets no more streams', 'hang/error creating error stream for port 35723 -> 8080: Timeout occurred'],
])('a port-forward is opened again on the same port when %s, and closed for good', async (_, fault) => {
  const gateway = await openPortForward(cluster, 'gateway', 8080);
  const answer = () =>
    fetch(gateway.origin, { headers: { connection: 'close' }, signal: AbortSignal.timeout(5_000) }).then(
      (response) => response.text(),
      () => '',
    );
  const answerOtherThan = async (former: string) => {
    let text = '';
    await waitUntil('a port-forward answers', async () => !['', former].includes((text = await answer())));
    return text;
  };
  const first = await answerOtherThan('');
  await fetch(`${gateway.origin}/${fault}`, { headers: { connection: 'close' } }).catch(() => undefined);
  const second = await answerOtherThan(first);
  expect([first, second]).toEqual([expect.stringMatching(/^by \d+$/), expect.stringMatching(/^by \d+$/)]);
  await gateway.close();
  expect(await answer()).toBe('');
});

test('breaches that a Job lists are acknowledged in a ConfigMap, and nothing is if the Job fails', async () => {
  const ledger = (...args: string[]) => runTradewind(folder, ['ledger', ...args], { env: { TOPOLOGY: 'kind' } });
  const acknowledge = () => ledger('acknowledge', 'sagas-end', 'o-1', '--reason', 'refunded', '--by', 'olga');
  put('play.json', { lines: ['stderr| tradewind: "o-1" has no open breach of sagas-end'], code: 2 });
  expect(await acknowledge()).toMatchObject({ code: 2, out: '', err: expect.stringContaining('no open breach') });
  const breach = { invariant: 'sagas-end', subject: 'o-1', detail: 'was placed 2 times', digest: 'abc' };
  put('play.json', { lines: ['[', JSON.stringify(breach), ']'], code: 0 });
  expect(await acknowledge()).toMatchObject({
    code: 0,
    out: expect.stringContaining('Acknowledgement 1 has 1 breach'),
  });
  const stored = () => readFileSync(path.join(folder, 'configmap-ledger-acknowledgements.json'), 'utf8');
  expect(stored()).toContain('abc');
  expect(await ledger('withdraw', '1', '--reason', 'it was not', '--by', 'olga')).toMatchObject({ code: 0 });
  expect(stored()).not.toContain('abc');
});

// Only Linux has the abstract sockets on which a Job hands an export over.
(process.platform === 'linux' ? test : test.skip)("a tenant's export comes from its Job's socket", async () => {
  put('play.json', { lines: [], breaks: 0, hangs: true });
  const [file, lines] = [
    path.join(folder, 'north.ndjson'),
    [`"${'é'.repeat(300_000)}"\n`, '{"kind":"counts","counts":[]}\n'],
  ];
  const running = runTradewind(folder, ['tenants', 'export', 'north', '--output', file, '--topology', 'kubernetes']);
  await waitUntil('the command reads', () => existsSync(path.join(folder, 'calls')) && calls().flat().includes('exec'));
  const findJob = () => readdirSync(folder).find((name) => name.startsWith('job-'));
  const [{ env }] = JSON.parse(readFileSync(path.join(folder, findJob()!), 'utf8')).spec.template.spec.containers;
  await handOver(
    Readable.from(lines),
    env.find(({ name }: { name: string }) => name === SOCKET_VARIABLE).value,
    AbortSignal.abort(),
  );
  expect(await running).toMatchObject({ code: 0, err: '' });
  expect([readFileSync(file, 'utf8'), findJob()]).toEqual([lines.join(''), undefined]);
});

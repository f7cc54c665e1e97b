import { randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { imageOf } from '../../test/brokers/images.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { renderManifests } from '../test/helm.ts';
import { podOf, findManifest, type Manifest } from '../test/manifest.ts';
import { mountedFiles } from '../test/mounted.ts';

/** A unique local IPv6 network, which is not routed anywhere. */
const SUBNET = `fd${randomBytes(1).toString('hex')}:${randomBytes(2).toString('hex')}::`;
/** The exit code of `timeout` when its command was still running. */
const TIMED_OUT = 124;
const patience = { withinMs: 240_000, everyMs: 1_000 };
const hostOf = (at: number) => `rabbitmq-${at}.rabbitmq-nodes.tradewind.svc.cluster.local`;

describeWith('helm', () => {
  const folder = mkdtempSync('/var/tmp/tradewind-rabbitmq-');
  chmodSync(folder, 0o755); // The server's user must be able to read the folder.
  const containers: string[] = [];
  const networks: string[] = [];
  afterEach(async () => {
    for (const id of containers.splice(0)) await docker('rm', '--force', '--volumes', id);
  });
  afterAll(async () => {
    for (const id of networks) await docker('network', 'rm', id);
    rmSync(folder, { recursive: true });
  });
  const ctl = (...words: string[]) => docker('exec', containers[0] ?? '', 'rabbitmqctl', '--quiet', ...words);
  const runningNodes = async () =>
    (
      JSON.parse(await ctl('cluster_status', '--formatter', 'json')) as { running_nodes: string[] }
    ).running_nodes.sort();

  /** Starts a container with the files, variables and command of the chart's pod. `env` goes before the chart's. */
  async function startNode(manifests: Manifest[], env: Record<string, string>, options: string[]): Promise<void> {
    const { 'rabbitmq.conf': conf = '', enabled_plugins: plugins = '' } =
      findManifest(manifests, 'ConfigMap', 'rabbitmq').data ?? {};
    for (const [file, text] of Object.entries({
      ...mountedFiles(manifests, 'rabbitmq'),
      'server/rabbitmq.conf': conf,
      'server/enabled_plugins': plugins,
    })) {
      mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
      writeFileSync(path.join(folder, file), text);
    }
    const container = podOf(findManifest(manifests, 'StatefulSet', 'rabbitmq'))!.spec.containers[0]!;
    const { command: [program = '', ...args] = [] } = container;
    const mounts = {
      '': '/etc/tradewind',
      'server/rabbitmq.conf': '/etc/rabbitmq/rabbitmq.conf',
      'server/enabled_plugins': '/etc/rabbitmq/enabled_plugins',
    };
    const variables = { ...Object.fromEntries((container.env ?? []).map(({ name, value }) => [name, value])), ...env };
    containers.push(
      await docker(
        ...['run', '--detach', '--label', 'tradewind.test', '--user', '999', ...options],
        ...Object.entries(mounts).flatMap(([from, to]) => ['--volume', `${path.join(folder, from)}:${to}:ro`]),
        ...Object.entries(variables).flatMap(([name, value]) => ['--env', `${name}=${value}`]),
        ...['--entrypoint', program, imageOf('rabbitmq'), ...args],
      ),
    );
  }

  /** Makes a network in which the nodes have the names of the chart's pods. */
  async function prepareCluster(manifests: Manifest[], name: string) {
    const { startupProbe } = podOf(findManifest(manifests, 'StatefulSet', 'rabbitmq'))!.spec.containers[0]!;
    const own = await docker('network', 'create', '--internal', `${path.basename(folder)}-${name}`);
    networks.push(own);
    const start = (at: number, from: Manifest[], ...options: string[]) => {
      const env = { POD_NAME: `rabbitmq-${at}`, POD_IP: '127.0.0.1', RABBITMQ_NODENAME: `rabbit@${hostOf(at)}` };
      // A node can exit at its start while its peer is also starting. The kubelet starts it again, and so does Docker here.
      const restart = ['--restart', 'on-failure'];
      return startNode(from, env, ['--network', own, '--network-alias', hostOf(at), ...restart, ...options]);
    };
    const hasStarted = (at: number) =>
      docker('exec', containers[at] ?? '', ...(startupProbe?.exec?.command ?? [])).then(
        () => true,
        () => false,
      );
    return { start, hasStarted };
  }

  test('nodes whose names have IPv6 addresses alone form a cluster, and each port answers on IPv6', async () => {
    const manifests = renderManifests([], '--set', 'rabbitmq.replicas=3');
    const nodes = [0, 1, 2].map((at) => ({
      pod: `rabbitmq-${at}`,
      host: hostOf(at),
      address: `${SUBNET}1${at}`,
    }));
    const network = await docker(
      'network',
      'create',
      '--internal',
      '--ipv6',
      '--subnet',
      `${SUBNET}/64`,
      path.basename(folder),
    );
    networks.push(network);
    const hosts = nodes.flatMap(({ host, address }) => ['--add-host', `${host}:${address}`]);
    // Two of the three are a majority.
    for (const { pod, host, address } of nodes.slice(0, 2)) {
      const env = { POD_NAME: pod, POD_IP: address, RABBITMQ_NODENAME: `rabbit@${host}` };
      await startNode(manifests, env, ['--network', network, '--ip6', address, ...hosts]);
    }
    const connect = (port: number) => `exec 3<>/dev/tcp/${SUBNET}11/${port}`;
    const answers = (port: number) =>
      docker('exec', containers[0] ?? '', 'bash', '-c', connect(port)).then(
        () => true,
        () => false,
      );
    // A node that has given up on the first one opens its ports before it joins.
    await waitUntil('the second node to join', async () => (await runningNodes().catch(() => [])).length > 1, patience);
    for (const port of [5671, 15_671, 15_692]) await waitUntil(`port ${port} answers`, () => answers(port), patience);
    expect(await runningNodes()).toEqual(nodes.slice(0, 2).map(({ host }) => `rabbit@${host}`));
  }, 360_000);

  test('a new node that gives up on a slow first node takes no clients, and joins it later', async () => {
    const manifests = renderManifests([], '--set', 'rabbitmq.replicas=3');
    const { start, hasStarted } = await prepareCluster(manifests, 'slow');
    // One attempt of the peer discovery takes the place of RabbitMQ's 30, which last a minute.
    const hasty = path.join(folder, 'hasty.conf');
    writeFileSync(hasty, 'cluster_formation.discovery_retry_limit = 1\n');

    // The first node starts with the files of a single-node installation, so that it does not look for absent nodes.
    const single = findManifest(renderManifests(), 'ConfigMap', 'rabbitmq');
    await start(0, manifests.with(manifests.indexOf(findManifest(manifests, 'ConfigMap', 'rabbitmq')), single));
    await waitUntil('the first node to start', () => hasStarted(0), patience);
    await ctl('stop_app'); // Its distribution port stays open, as during a slow start.
    await start(1, manifests, '--volume', `${hasty}:/etc/rabbitmq/conf.d/40-hasty.conf:ro`);
    const isAlone = async () => {
      expect(await hasStarted(1)).toBe(false);
      return (await docker('logs', containers[1] ?? '')).includes('is not in the cluster of');
    };
    await waitUntil('the second node to start alone', isAlone, { ...patience, everyMs: 300 });
    await ctl('start_app');
    await waitUntil('the second node to join', () => hasStarted(1), patience);
    expect(await runningNodes()).toEqual([0, 1].map((at) => `rabbit@${hostOf(at)}`));

    await docker('stop', '--time', '60', ...containers);
    await docker('start', ...containers);
    for (const [at, id] of containers.entries())
      await waitUntil(`node ${at} to start again`, () => hasStarted(at), patience).catch(async (cause) => {
        throw new Error(`The log of node ${at} ends with:\n${await docker('logs', '--tail', '40', id)}`, { cause });
      });
    expect(await runningNodes()).toHaveLength(2);
  }, 600_000);

  test('a node that is told to stop waits while its queues need it, but not once it is alone', async () => {
    const manifests = renderManifests([], '--set', 'rabbitmq.replicas=3');
    const { lifecycle } = podOf(findManifest(manifests, 'StatefulSet', 'rabbitmq'))!.spec.containers[0]!;
    const { start, hasStarted } = await prepareCluster(manifests, 'alone');
    for (const at of [0, 1, 2]) await start(at, manifests);
    for (const at of [0, 1, 2]) await waitUntil(`node ${at} to start`, () => hasStarted(at), patience);
    const queue = { name: 'work', vhost: 'tradewind', durable: true, arguments: { 'x-queue-type': 'quorum' } };
    writeFileSync(path.join(folder, 'queue.json'), JSON.stringify({ queues: [{ ...queue, auto_delete: false }] }));
    await ctl('import_definitions', '/etc/tradewind/queue.json');
    const members = () => ctl('list_queues', '--vhost', 'tradewind', 'online');
    const isOnAll = async () => (await members()).match(/rabbit@/g)?.length === 3;
    await waitUntil('the queue to be on all nodes', isOnAll, patience);
    const [first = '', second = '', third = ''] = containers;
    const runHook = (seconds: number) =>
      docker('exec', first, 'timeout', String(seconds), ...(lifecycle?.preStop?.exec?.command ?? []));

    await docker('kill', third);
    await expect(runHook(45)).rejects.toMatchObject({ cause: { code: TIMED_OUT } });
    await docker('kill', second);
    await expect(runHook(180)).resolves.toBeDefined();
  }, 600_000);

  test("a node on data that use none of its version's features starts with the chart's definitions, and uses them all soon", async () => {
    const env = { POD_NAME: 'rabbitmq-0', POD_IP: '127.0.0.1', RABBITMQ_FEATURE_FLAGS: '' };
    const name = { RABBITMQ_NODENAME: 'rabbit@localhost', RABBITMQ_USE_LONGNAME: 'false' };
    await startNode(renderManifests(), { ...env, ...name }, ['--hostname', 'localhost']);
    const unused = async () =>
      (await ctl('list_feature_flags', 'name', 'state', 'stability'))
        .split('\n')
        .filter((line) => /\tdisabled\tstable$/.test(line));
    await waitUntil(
      'it uses them',
      async () =>
        unused().then(
          (names) => names.length === 0,
          () => false,
        ),
      { withinMs: 90_000 },
    );
    expect(await ctl('list_exchanges', '--vhost', 'tradewind', 'name', 'type', 'durable')).toMatch(
      /^tradewind\.notifications\ttopic\ttrue$/m,
    );
    expect(await ctl('list_topic_permissions', '--vhost', 'tradewind')).toMatch(/^orders\ttradewind\.notifications\t/m);
  });
});

import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { controlContainer, type ComposeContainer } from '@tradewind/run/compose/servers/containers.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { imageOf } from './images.ts';

const execute = promisify(execFile);

const READY_WITHIN_MS = 90_000;
/** The proxy port that a broker advertises when a test uses no proxy. Nothing listens on it. */
const proxiedByNobody = 1;

/** A server in a container of ours. Its ports stay the same when it is started again. */
export interface ServerContainer extends Omit<ComposeContainer, 'name'> {
  /** Starts the container, and resolves when the server answers. */
  start(): Promise<void>;
  /** Kills and restarts the container, and resolves when the server answers. */
  restart(): Promise<void>;
  remove(): Promise<void>;
}

export interface KafkaServer extends ServerContainer {
  brokers: string[];
  /** Port of this machine that leads to the listener for clients behind a proxy. */
  proxied: number;
}
export interface RabbitServer extends ServerContainer {
  /** The server's URL for the administrator `guest`. */
  url: string;
  /** Origin of the management API. */
  management: string;
}

async function logs(id: string, ...options: string[]): Promise<string> {
  const { stdout, stderr } = await execute('docker', ['logs', ...options, id], { maxBuffer: 64_000_000 });
  return stdout + stderr;
}

/**
 * Starts one empty Kafka broker without users.
 * @param settings of the server, as `group.min.session.timeout.ms`.
 * @param options of `docker run`
 * @param through the local port of a proxy, which the broker advertises to clients that connect at `proxied`.
 */
export async function startKafka(
  settings: Record<string, string> = {},
  options: string[] = [],
  through?: number,
): Promise<KafkaServer> {
  const [port = 0, proxied = 0] = await findFreePorts(2);
  const all = {
    ...listeners(port, through),
    'group.min.session.timeout.ms': '500',
    // The first group waits until Kafka has created and loaded these partitions, of which it would make 50.
    'offsets.topic.num.partitions': '2',
    ...settings,
  };
  const variables = Object.entries(all).flatMap(([key, value]) => [
    '-e',
    `KAFKA_${key.replaceAll('_', '___').replaceAll('-', '__').replaceAll('.', '_').toUpperCase()}=${value}`,
  ]);
  const server = await run(
    imageOf('kafka'),
    ['-p', `127.0.0.1:${port}:9092`, '-p', `127.0.0.1:${proxied}:9094`, ...options, ...variables],
    async (since, id) => (await logs(id, '--since', since)).includes('Kafka Server started'),
  );
  return { ...server, brokers: [`127.0.0.1:${port}`], proxied };
}

/** Starts two brokers that ZooKeeper coordinates, as only a Kafka older than 4.0 can. */
export async function startKafkaOnZooKeeper(): Promise<ServerContainer & { brokers: string[] }> {
  const ports = await findFreePorts(2);
  const script = fileURLToPath(new URL('./zookeeper-kafka.sh', import.meta.url));
  const published = ports.flatMap((port, n) => ['-p', `127.0.0.1:${port}:${9091 + n}`]);
  const server = await run(
    imageOf('kafka'),
    [...published, '-e', `PORTS=${ports.join(' ')}`, '-v', `${script}:/run-kafka:ro`, '--entrypoint', '/run-kafka'],
    async (since, id) => (await logs(id, '--since', since)).split('] started (').length > ports.length,
  );
  return { ...server, brokers: ports.map((port) => `127.0.0.1:${port}`) };
}

/**
 * Returns the settings of a Kafka to which users log in by name and password. `admin` bypasses the ACLs, and everyone
 * else needs an entry.
 */
export function saslSettings(passwords: { admin: string } & Record<string, string>): Record<string, string> {
  const users = Object.entries(passwords)
    .map(([name, password]) => `user_${name}="${password}"`)
    .join(' ');
  return {
    'listener.security.protocol.map':
      'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT,PROXIED:PLAINTEXT,INTERNAL:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="${passwords.admin}" ${users};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
  };
}

/**
 * Builds Kafka's listener settings. For transactions the broker must connect to itself, which needs a separate
 * listener, since the advertised host port does not exist inside the container.
 */
function listeners(port: number, through = proxiedByNobody): Record<string, string> {
  return {
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093,PROXIED://:9094,INTERNAL://:9095',
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${port},PROXIED://127.0.0.1:${through},INTERNAL://localhost:9095`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PROXIED:PLAINTEXT,INTERNAL:PLAINTEXT',
    'inter.broker.listener.name': 'INTERNAL',
  };
}

/**
 * Starts one RabbitMQ server.
 * @param settings of the application `rabbit`, as `quorum_tick_interval`, in Erlang's notation.
 * @param options of `docker run`
 */
export async function startRabbit(
  settings: Record<string, string | number> = {},
  options: string[] = [],
): Promise<RabbitServer> {
  const [port = 0, management = 0] = await findFreePorts(2);
  const origin = `http://127.0.0.1:${management}`;
  const all = Object.entries(settings)
    .map(([key, value]) => `-rabbit ${key} ${value}`)
    .join(' ');
  const server = await run(
    imageOf('rabbitmq'),
    [
      '-p',
      `127.0.0.1:${port}:5672`,
      '-p',
      `127.0.0.1:${management}:15672`,
      '--hostname',
      'rabbit',
      '-e',
      `RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=${all}`,
      ...options,
    ],
    () => answers(origin),
  );
  return { ...server, url: `amqp://guest:guest@127.0.0.1:${port}`, management: origin };
}

/** A cluster of RabbitMQ nodes that share their queues. */
export interface RabbitCluster {
  nodes: RabbitServer[];
  remove(): Promise<void>;
}

/**
 * Starts a RabbitMQ cluster.
 * @param settings of each node, as for `startRabbit`.
 */
export async function startRabbitCluster(
  size: number,
  settings: Record<string, string | number> = {},
): Promise<RabbitCluster> {
  const network = `tradewind-test-${process.pid}-${Date.now().toString(36)}`;
  await docker('network', 'create', network);
  const nodes: RabbitServer[] = [];
  const remove = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node.remove()));
    await docker('network', 'rm', network);
  };
  try {
    for (let n = 1; n <= size; n += 1) {
      const host = ['--hostname', `rabbit${n}`, '--network-alias', `rabbit${n}`];
      const node = await startRabbit(settings, ['--network', network, ...host, '-e', 'RABBITMQ_ERLANG_COOKIE=test']);
      nodes.push(node);
      if (n > 1) await joinCluster(node, 'rabbit@rabbit1');
    }
  } catch (error) {
    await remove();
    throw error;
  }
  return { nodes, remove };
}

async function joinCluster(node: RabbitServer, member: string): Promise<void> {
  for (const command of [['stop_app'], ['reset'], ['join_cluster', member], ['start_app']])
    await node.exec('rabbitmqctl', '-q', ...command);
}

async function answers(origin: string): Promise<boolean> {
  const headers = { authorization: `Basic ${Buffer.from('guest:guest').toString('base64')}` };
  const response = await fetch(`${origin}/api/health/checks/port-listener/5672`, {
    headers,
    signal: AbortSignal.timeout(2_000),
  }).catch(() => undefined);
  return response?.ok === true;
}

async function run(
  image: string,
  options: string[],
  answering: (since: string, id: string) => Promise<boolean>,
): Promise<ServerContainer> {
  const began = new Date().toISOString();
  const id = await docker('run', '-d', '--label', 'tradewind.test', ...options, image);
  const untilReady = async (since: string): Promise<void> => {
    for (const end = Date.now() + READY_WITHIN_MS; !(await answering(since, id)); await sleep(100))
      if (Date.now() > end) throw new Error(`${image} does not answer: ${await logs(id, '--tail', '20')}`);
  };
  const start = async (): Promise<void> => {
    const since = new Date().toISOString();
    await docker('start', id);
    await untilReady(since);
  };
  const container = controlContainer(id);
  const remove = async (): Promise<void> => void (await docker('rm', '-f', '-v', id));
  try {
    await untilReady(began);
  } catch (error) {
    await remove();
    throw error;
  }
  return { ...container, start, remove, restart: () => container.kill().then(start) };
}

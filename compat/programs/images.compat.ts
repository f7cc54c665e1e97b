import { cpSync, rmSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { commandOf } from '../../test/bed/versions.ts';
import { imageOf } from '../../test/brokers/images.ts';
import { poll, waitUntil } from '../../test/harness/wait-until.ts';
import { InstallFolder } from '../../test/packages/install-folder.ts';
import { readPods, type Pod } from './pods.ts';
import { released } from './release.ts';

const TAG = `compat-${process.pid}`;
const PATIENCE = { withinMs: 60_000, everyMs: 250 };
const ASK = 'fetch(process.argv[1]).then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))';

const project = new InstallFolder();
const docker = (...args: string[]) => project.with({ DOCKER_BUILDKIT: '1' }).run('docker', ...args);
const succeeds = (...args: string[]) => project.spawn('docker', args).status === 0;
let postgres = '';
afterAll(() => project.remove());

/** Writes the release's files for a new project. Only the copies of Tradewind and of its charts are today's. */
beforeAll(async () => {
  const tarball = String(process.env['TRADEWIND_TEST_TARBALL']);
  project.runSync(commandOf(released), 'new', 'points', '--from', tarball);
  project.enter('points');
  project.install();
  project.runSync(commandOf(released), 'generate', '--no-pack');
  cpSync(tarball, project.path('deploy/tradewind.tgz'));
  rmSync(project.path('deploy/chart/charts'), { recursive: true });
  cpSync(project.path('node_modules/tradewind/charts'), project.path('deploy/chart/charts'), { recursive: true });
  // All containers share the network of PostgreSQL's, which has only loopback.
  postgres = await startContainer('--network=none', '--env=POSTGRES_PASSWORD=secret', imageOf('postgres'));
  await waitUntil('PostgreSQL answers', () => succeeds('exec', postgres, 'pg_isready', '--host=127.0.0.1'), PATIENCE);
}, 300_000);

async function startContainer(...args: string[]): Promise<string> {
  const id = await docker('run', '--detach', '--label=tradewind.test', ...args);
  project.bed.defer(() => succeeds('rm', '--force', '--volumes', id));
  return id;
}

async function build(name: string, dockerfile: string): Promise<string> {
  await docker('build', '--quiet', '--tag', `${name}:${TAG}`, '--file', dockerfile, '.');
  project.bed.defer(() => succeeds('rmi', '--force', `${name}:${TAG}`));
  return `${name}:${TAG}`;
}

/** Returns the URL of a database, and creates that unless it exists. */
function databaseUrl(name: string): string {
  succeeds('exec', postgres, 'createdb', '--username=postgres', name);
  return `postgres://postgres:secret@127.0.0.1/${name}`;
}

/**
 * Runs a pod until it ends, answers its probe, or says that it waits for a server.
 * @returns `ready`, `waiting`, or the exit code and the output
 */
async function runPod(image: string, { name, command, args, env, files }: Pod): Promise<string> {
  for (const [file, text] of Object.entries(files)) project.write(`../${name}${file}`, text);
  const id = await startContainer(
    `--network=container:${postgres}`,
    ...Object.entries(env).map(([variable, value]) => `--env=${variable}=${value}`),
    ...Object.keys(files).map((file) => `--volume=${project.path(`../${name}${file}`)}:${file}:ro`),
    ...command.slice(0, 1).map((program) => `--entrypoint=${program}`),
    ...[image, ...command.slice(1), ...args],
  );
  // A gateway is ready only once it has fetched the keys of tokens.
  const probe = `http://127.0.0.1:${env['ADMIN_PORT'] ?? 8080}/health/${name === 'gateway' ? 'live' : 'ready'}`;
  const look = async () => {
    const [state, code] = (await docker('inspect', '--format={{.State.Status}} {{.State.ExitCode}}', id)).split(' ');
    const { stdout, stderr } = project.spawn('docker', ['logs', id]);
    if (state === 'exited') return `ended with ${code}: ${stdout}${stderr}`;
    if (/"msg":"waiting"|^Waiting for/m.test(stderr)) return 'waiting';
    return succeeds('exec', id, 'node', '--eval', ASK, probe) ? 'ready' : '';
  };
  return poll(`${name} starts or ends`, look, PATIENCE).finally(() => docker('rm', '--force', id));
}

/** Runs each pod of the chart, with the local PostgreSQL in place of the cluster's. @returns the outcomes by name */
async function runChart(image: string, values: string): Promise<Record<string, string>> {
  const rendered = await project.run(
    'helm',
    'template',
    'points',
    'deploy/chart',
    '--kube-version=1.34.0',
    '-f',
    values,
  );
  const standIn = (key: string) => (key.endsWith('.crt') ? String(rootCertificates[0]) : 'postgres://host/whole');
  const outcomes: Record<string, string> = {};
  for (const pod of readPods(rendered, 'points:dev', standIn)) {
    for (const [name, url] of Object.entries(pod.env))
      if (name.endsWith('DATABASE_URL')) pod.env[name] = databaseUrl(new URL(url).pathname.slice(1));
    outcomes[pod.name.replace(/-[\da-f]{8}$/, '')] = await runPod(image, pod);
  }
  return outcomes;
}

test("the project's Dockerfile builds an image that serves", async () => {
  const pod = { name: 'serve', command: [], args: [], env: { DATABASE_URL: databaseUrl('own') }, files: {} };
  expect(await runPod(await build('points-serve', 'Dockerfile'), pod)).toBe('ready');
});

test("the chart renders, and its pods get as far as they can without brokers, in the generated Dockerfile's image", async () => {
  const image = await build('points', 'deploy/Dockerfile');
  const succeeded = expect.stringMatching(/^ended with 0/);
  const lacksKafka = expect.stringMatching(/^ended with 2: .*kafka-bootstrap:9093: Connection error/);
  expect(await runChart(image, 'deploy/chart/values-one-database.yaml')).toEqual({
    serve: 'ready',
    'serve-ledger': succeeded,
  });
  expect(await runChart(image, 'deploy/values.yaml')).toEqual({
    gateway: 'ready',
    console: 'ready',
    accounts: 'waiting',
    transfers: 'waiting',
    'points-accounts': 'waiting',
    'accounts-migration': succeeded,
    'transfers-migration': succeeded,
    ledger: lacksKafka,
    operator: lacksKafka,
    recover: lacksKafka,
  });
});

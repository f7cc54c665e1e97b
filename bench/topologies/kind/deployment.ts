import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RetryingClient } from '@tradewind/client/client.ts';
import { kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { acknowledgedOrders, createLocalLoad, type LoadRun } from '@tradewind/shop/load/load-run.ts';
import { longestGap } from '@tradewind/shop/load/longest-gap.ts';
import { loadImages } from '../../../e2e/kind/harness/images.ts';
import type { Pod } from '../../../e2e/kind/harness/pods.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import type { Benchmark } from '../../benchmark.ts';
import { figure } from '../../pages/figures.ts';
import { row, type BenchmarkRow } from '../../result.ts';
import { median, valuesOf } from '../../statistics.ts';
import { build, CHECKOUT } from './images.ts';
import { ledgerRow, withInstallation, type Installation, type Shop } from './installation.ts';
import { MONOLITH, MONOLITH_DOCKERFILE, startMonolith } from './monolith.ts';
import { barPanels } from './picture.ts';
import { prepareSteadyLoad } from './steady-load.ts';
import type { Workload } from './workload.ts';

/** The changed service. Every order needs it, and it has a single pod. */
const SERVICE = 'inventory';
/** The changed line is the text of a 404, which a client can see. */
const LINE = {
  file: 'services/inventory/http/product-body.ts',
  text: 'There is no product',
  path: '/products/none',
};
/** What .dockerignore lets into an image. */
const SOURCE = [
  '.dockerignore',
  '.npmrc',
  'package.json',
  'package-lock.json',
  'operator',
  'packages',
  'platform',
  'services',
];
const LOAD = { perSecond: 3, readsPerSecond: 10 };
/** The load begins this long before a rollout, and ends this long after it. */
const MARGIN_MS = 2_000;

interface Side {
  /** The name of the side's Deployment, and of its image. */
  name: string;
  shop: Shop;
  cluster: Cluster;
  workload: Workload;
  dockerfile: string;
}

/** One deployment of a changed line. Its times are in seconds. */
interface Turn {
  building: number;
  loading: number;
  rolling: number;
  total: number;
  /** The longest time in which no order was acknowledged. */
  pause: number;
  requests: number;
  noticed: number;
  /** The names of the pods that were replaced or restarted. */
  restarted: string[];
  acknowledged: string[];
}

type Figure = Exclude<keyof Turn, 'restarted' | 'acknowledged'>;

/** Deploys one changed line under load, to a service and to the monolith. */
export const deployment: Benchmark = ({ short, say }) =>
  withInstallation(say, async (installation) => {
    const context = copySource(installation.undo);
    const [services, monolith] = await openSides(installation, context);
    const deployToServices = await prepareDeployments(installation, services, context);
    const deployToMonolith = await prepareDeployments(installation, monolith, context);
    const ours: Turn[] = [];
    const theirs: Turn[] = [];
    while (ours.length < (short ? 1 : 3)) {
      // The sides get different words, or the second build would find the changed source in the cache.
      ours.push(await deployToServices(`${installation.run}-s${ours.length + 1}`));
      theirs.push(await deployToMonolith(`${installation.run}-m${theirs.length + 1}`));
    }
    installation.say('checking the ledgers');
    const check = ({ shop }: Side, turns: Turn[]) =>
      shop.checkLedger(turns.flatMap(({ acknowledged }) => acknowledged));
    return report(ours, theirs, ledgerRow(await check(services, ours), await check(monolith, theirs)));
  });

/** Copies the source to a temporary folder, so that the checkout itself is never changed. */
function copySource(undo: AsyncDisposableStack): string {
  const copy = mkdtempSync(path.join(tmpdir(), 'tradewind-change-'));
  undo.defer(() => rmSync(copy, { recursive: true, force: true }));
  const filter = (file: string) => path.basename(file) !== 'node_modules';
  for (const name of SOURCE) cpSync(path.join(CHECKOUT, name), path.join(copy, name), { recursive: true, filter });
  return copy;
}

/** Builds both images once without the change, so that the measured builds find Docker's cache as a developer would. */
async function openSides(installation: Installation, context: string): Promise<[Side, Side]> {
  const { cluster, services, run, say } = installation;
  const dockerfile = path.join(CHECKOUT, 'services', SERVICE, 'Dockerfile');
  say(`building ${SERVICE}`);
  await build(installation, { image: `tradewind/${SERVICE}:${run}`, dockerfile, context });
  const monolith = await startMonolith(installation, context);
  return [
    { name: SERVICE, shop: services, cluster, workload: await installation.borrow(SERVICE), dockerfile },
    { ...monolith, name: MONOLITH, shop: monolith, dockerfile: MONOLITH_DOCKERFILE },
  ];
}

/** Returns a function that writes a word into the line, and deploys that to one side. */
async function prepareDeployments(installation: Installation, side: Side, context: string) {
  const { name, shop, cluster, dockerfile } = side;
  const options = await prepareSteadyLoad(shop, installation.run);
  return async (change: string): Promise<Turn> => {
    const image = `tradewind/${name}:${change}`;
    saveLine(context, change);
    const building = await secondsOf(() => build(installation, { image, dockerfile, context }));
    const loading = await secondsOf(() => loadImages(cluster, [image]));
    const rolled = await rollOut(side, { image, change }, createLocalLoad({ ...options, ...LOAD, run: change }));
    const turn = { building, loading, total: building + loading + rolled.rolling, ...rolled };
    installation.say(
      `${name}: serves after ${figure(turn.total)} s; ${turn.noticed} of ${turn.requests} requests noticed`,
    );
    return turn;
  };
}

function saveLine(context: string, change: string): void {
  const source = readFileSync(path.join(CHECKOUT, LINE.file), 'utf8');
  if (!source.includes(LINE.text)) throw new Error(`${LINE.file} no longer has the text "${LINE.text}".`);
  writeFileSync(path.join(context, LINE.file), source.replace(LINE.text, `${LINE.text} (${change})`));
}

async function rollOut(
  { shop, cluster, workload }: Side,
  { image, change }: { image: string; change: string },
  load: LoadRun,
) {
  const before = await containersIn(cluster);
  await load.start();
  const from = Date.now();
  let rolling: number;
  try {
    await sleep(MARGIN_MS);
    rolling = await secondsOf(async () => {
      await workload.setImage(image);
      await untilServed(shop, change);
    });
    await workload.untilRolledOut();
    await sleep(MARGIN_MS);
  } finally {
    await load.stop();
  }
  const after = await containersIn(cluster);
  const restarted = [...before].filter(([container]) => !after.has(container)).map(([, name]) => name);
  return { rolling, restarted, ...seenByClients(load, from) };
}

function seenByClients(load: LoadRun, from: number): Pick<Turn, 'pause' | 'requests' | 'noticed' | 'acknowledged'> {
  const { attempts, reads } = load;
  const successes = attempts.flatMap(({ acknowledgedAt }) => acknowledgedAt ?? []);
  const troubled = attempts.filter(({ outcome, tries }) => outcome !== 'acknowledged' || tries !== 1);
  return {
    pause: longestGap(successes, { from, to: Math.max(...successes) }) / 1_000,
    requests: attempts.length + reads.sent,
    noticed: Object.values(reads.failed).reduce((sum, each) => sum + each, troubled.length),
    acknowledged: acknowledgedOrders(load),
  };
}

async function untilServed({ origin, token }: Shop, change: string): Promise<void> {
  const client = new RetryingClient({ origin, token, retryWindowMs: 0, transport: { answerTimeout: 2_000 } });
  const isServed = async () => {
    const reply = await client.send({ method: 'GET', path: LINE.path }).catch(() => undefined);
    return JSON.stringify(reply?.body ?? '').includes(`(${change})`);
  };
  await waitUntil('the changed line answers', isServed, { withinMs: 180_000, everyMs: 200 }).finally(() =>
    client.close(),
  );
}

/** Lists the running containers of a namespace by id, each with its pod's `app.kubernetes.io/name`. Jobs are left out. */
async function containersIn(cluster: Cluster): Promise<Map<string | undefined, string>> {
  const pods = [
    'get',
    'pods',
    '--selector',
    '!batch.kubernetes.io/job-name',
    '--field-selector',
    'status.phase=Running',
  ];
  const { items } = await kubectlJson<{ items: Pod[] }>(cluster, pods);
  return new Map(
    items.map(({ metadata, status }) => [
      status.containerStatuses?.map(({ containerID }) => containerID).join(),
      metadata.labels['app.kubernetes.io/name'] ?? metadata.name,
    ]),
  );
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
  const start = performance.now();
  await work();
  return (performance.now() - start) / 1_000;
}

function report(ours: Turn[], theirs: Turn[], ledger: BenchmarkRow) {
  const restartedIn = (turns: Turn[]) => [...new Set(turns.flatMap(({ restarted }) => restarted))].join(', ');
  const beside = (field: Figure, what: string, unit: string, noRatio?: string) =>
    row({
      what,
      unit,
      better: 'lower',
      ours: valuesOf(ours, field),
      peer: { name: MONOLITH, values: valuesOf(theirs, field) },
      ...(noRatio && { noRatio }),
    });
  const panel = (field: Figure, title: string) => ({
    title,
    bars: [
      { label: 'services', values: valuesOf(ours, field) },
      { label: MONOLITH, values: valuesOf(theirs, field), isMonolith: true },
    ],
  });
  const byLoad = 'The numbers of requests and the pause have none, since they depend on the rate of the load.';
  return {
    title: `One changed line of ${SERVICE}, from saved to serving`,
    finding:
      `A changed line serves after ${figure(median(ours, 'total'))} s in a service, and ${median(ours, 'noticed')} requests fail or are sent again. ` +
      `In the monolith it serves after ${figure(median(theirs, 'total'))} s, and ${median(theirs, 'noticed')} do.`,
    method:
      `A line is changed in a copy of the source. The image is built with a warm cache, loaded into the nodes of a kind cluster, and ` +
      `rolled out by \`kubectl set image\`. The time ends with the first answer that has the new text. During the rollout, clients place ` +
      `${LOAD.perSecond} orders and send ${LOAD.readsPerSecond} reads a second, which go to five services. A request notices if it fails or has to be sent again. ` +
      `The monolith is one pod with its PostgreSQL. Its old pod must end before the new one starts, since a data folder takes one process at a time. ` +
      `The sides take turns, and the operator is stopped.`,
    runs: ours.length,
    rows: [
      beside('total', 'From saved to serving', 's'),
      beside('building', 'Building the image', 's'),
      beside('loading', 'Loading the image into the nodes', 's'),
      beside('rolling', 'Rolling it out, until the first new answer', 's'),
      beside('requests', 'Requests until the old pod is gone and the new one serves', 'requests', byLoad),
      beside('noticed', 'Of those, requests that notice', 'requests', byLoad),
      beside('pause', 'Longest pause between two acknowledged orders', 's', byLoad),
      ledger,
    ],
    table: [
      ['topology', 'pods that restart', 'what they run'],
      ['services', restartedIn(ours), 'one service each'],
      [MONOLITH, restartedIn(theirs), 'the gateway, all services, the console and PostgreSQL'],
    ],
    pictures: [
      barPanels(
        'topologies-deployment',
        'The time from a saved line to its first answer, and the requests that notice',
        [panel('total', 'seconds from saved to serving'), panel('noticed', 'requests that fail or are sent again')],
      ),
    ],
    limits:
      `kind copies a whole image where a registry sends only the changed layers. \`helm upgrade\` would also run the Jobs that migrate the ` +
      `databases. A line of a shared package changes the images of all services. Clients come through a port-forward, which has to be opened ` +
      `again for the monolith's new pod: that adds about a second to its pause. Several processes of [\`serve\`](/docs/operate/serve.md) ` +
      `on an external database are rolled out without that pause.`,
  };
}

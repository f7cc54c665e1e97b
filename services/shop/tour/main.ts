import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { createProgress, progressBar } from '@tradewind/client/progress.ts';
import { findGrafana } from '@tradewind/deploy/cluster/forward.ts';
import { connectWithKubectl } from '@tradewind/kubernetes/connect-with-kubectl.ts';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { waitForSignal } from '@tradewind/run/os/signals.ts';
import { exitCode } from '@tradewind/upkeep/ledger/check-result.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { readPanel } from './graphs/panel.ts';
import { Prometheus } from './graphs/prometheus.ts';
import { showGraph } from './graphs/show.ts';
import type { Stage } from './stage.ts';
import { steps } from './steps/list.ts';
import type { Step } from './steps/step.ts';
import { Traffic } from './traffic.ts';

/**
 * The script of `make tour`. Its exit codes are those of `tradewind ledger check`, 1 if a graph does not show what its step
 * promises, 2 if it could not run, and 130 after Ctrl-C.
 */
const RESILIENT_SERVICES = ['customers', 'gateway', 'orders'];

const interrupted = new AbortController();
const { signal } = interrupted;
void waitForSignal().then(() => interrupted.abort());
const progress = createProgress(process.stdout);

try {
  const [, , name] = process.argv;
  if (name === undefined) listSteps();
  else process.exitCode = await tour(name);
} catch (error) {
  progress.end();
  if (!signal.aborted) process.stderr.write(`tour: ${errorMessage(error)}\n`);
  process.exit(signal.aborted ? 130 : 2); // The process exits at once, since a load's clients would keep running.
}

function listSteps(): void {
  progress.say('Each step breaks something under load, draws what the dashboards show, and asks the ledger:\n');
  for (const [name, { shows }] of steps) progress.say(`  make tour STEP=${name.padEnd(18)} # ${shows}`);
}

async function tour(name: string): Promise<number> {
  const step = steps.get(name);
  if (!step) throw new Error(`STEP must be one of: ${[...steps.keys()].join(', ')}`);
  const cluster = resolveCluster('kind', process.env);
  await requireOperator(cluster);
  await using prometheus = await Prometheus.open(cluster);
  await using cleanUp = new AsyncDisposableStack();
  const platform = cleanUp.adopt(await connectWithKubectl(cluster), (connected) => connected.stop());
  const traffic = cleanUp.use(new Traffic(platform, progress));
  const isShown = await play(step, { cluster, prometheus, traffic, progress, signal });
  progress.say(`\nAsking the ledger about ${traffic.acknowledged.length} accepted orders…`);
  const verdict = await platform.checkLedger(() => traffic.acknowledged);
  progress.say(formatCheckResult(verdict));
  return exitCode(verdict) || Number(!isShown);
}

async function requireOperator(cluster: Cluster): Promise<void> {
  const hasDefinition = await kubectl(cluster, ['get', 'crd', 'resilientservices.tradewind.dev', '--ignore-not-found']);
  const found = hasDefinition && (await kubectl(cluster, ['get', 'resilientservices', '-o', 'name']));
  const missing = RESILIENT_SERVICES.find((service) => !found.split('\n').some((each) => each.endsWith(`/${service}`)));
  if (missing) throw new Error(`no operator looks after ${missing}: run make up or skaffold dev, without other values`);
}

/** Plays a step under a steady load of orders. @returns whether its graphs show what it promises */
async function play(step: Step, stage: Stage): Promise<boolean> {
  const { cluster, traffic } = stage;
  const grafana = process.env.GRAFANA_URL || findGrafana(cluster.context ?? '');
  const graphs = await Promise.all(
    step.graphs.map(async (graph) => ({ graph, panel: await readPanel(cluster, ...graph.panel) })),
  );
  progress.say(step.breaks);
  for (const { panel } of graphs) progress.say(`Watch the panel ${panel.title}: ${grafana}${panel.path}`);
  await traffic.register((done, of) => {
    signal.throwIfAborted();
    progress.show(`registering  ${progressBar(done, of)}`);
  });
  progress.end();
  const since = Date.now();
  await using _orders = await traffic.order(1);
  await step.play(stage);
  let isShown = true;
  for (const { graph, panel } of graphs) isShown = (await showGraph(stage, graph, panel, since)) && isShown;
  return isShown;
}

import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { createProgress, progressBar } from '@tradewind/client/progress.ts';
import { findGrafana } from '@tradewind/deploy/cluster/forward.ts';
import { connectWithKubectl } from '@tradewind/kubernetes/connect-with-kubectl.ts';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { waitForSignal } from '@tradewind/run/os/signals.ts';
import { exitCode } from '@tradewind/upkeep/ledger/check-result.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { steps, type Step } from './steps.ts';
import { Traffic } from './traffic.ts';

/**
 * The script of `make tour`. Its exit codes are those of `tradewind ledger check`, 2 if it could not run, and 130 after
 * Ctrl-C.
 */
const interrupted = new AbortController();
const { signal } = interrupted;
void waitForSignal().then(() => interrupted.abort());
const progress = createProgress(process.stdout);

try {
  const step = steps.get(process.argv[2] ?? '');
  if (!step) throw new Error(`STEP must be one of: ${[...steps.keys()].join(', ')}`);
  const cluster = resolveCluster('kind', process.env);
  await requireOperator(cluster, step);
  process.exitCode = await play(cluster, step);
} catch (error) {
  progress.end();
  if (!signal.aborted) process.stderr.write(`tour: ${errorMessage(error)}\n`);
  process.exit(signal.aborted ? 130 : 2); // The process exits at once, since a load's clients would keep running.
}

async function requireOperator(cluster: Cluster, { needs }: Step): Promise<void> {
  const hasDefinition = await kubectl(cluster, ['get', 'crd', 'resilientservices.tradewind.dev', '--ignore-not-found']);
  if (!hasDefinition || !(await kubectl(cluster, ['get', 'resilientservice', needs, '--ignore-not-found'])))
    throw new Error(`no operator looks after ${needs}: run make up or skaffold dev, without other values`);
}

async function play(cluster: Cluster, step: Step): Promise<number> {
  const grafana = process.env.GRAFANA_URL || findGrafana(cluster.context ?? '');
  for (const { title, uid } of step.dashboards)
    progress.say(`Watch the dashboard ${title}: ${grafana}/d/${uid}?from=now-5m&to=now&refresh=5s`);
  const platform = await connectWithKubectl(cluster);
  try {
    const traffic = new Traffic(platform);
    await traffic.register((done, of) => {
      signal.throwIfAborted();
      progress.show(`registering  ${progressBar(done, of)}`);
    });
    progress.end();
    await step.play({ cluster, traffic, progress, signal });
    progress.say(`Asking the ledger about ${traffic.acknowledged.length} accepted orders…`);
    const verdict = await platform.checkLedger(() => traffic.acknowledged);
    progress.say(formatCheckResult(verdict));
    return exitCode(verdict);
  } finally {
    await platform.stop();
  }
}

import { cacheToken } from '@tradewind/client/cache-token.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import { checkLedgerInCluster } from '@tradewind/kubernetes/connect-with-kubectl.ts';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { openIssuerFromSecret } from '@tradewind/kubernetes/kubectl/token-issuer.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import type { BenchmarkOptions } from '../../benchmark.ts';
import { row, type BenchmarkRow } from '../../result.ts';
import { Workload } from './workload.ts';

/** A shop in the cluster, as services or as a monolith, which clients reach from this machine. */
export interface Shop {
  origin(): string;
  token(): Promise<string>;
  /** A client that retries for a minute. */
  client: RetryingClient;
  /** @param acknowledged the ids of the orders that clients were told were accepted */
  checkLedger(acknowledged: string[]): Promise<CheckResult>;
}

/** What an experiment works with. */
export interface Installation {
  cluster: Cluster;
  services: Shop;
  /** A name that no earlier experiment had, for the ids of orders and the tags of images. */
  run: string;
  /** The steps that undo the experiment's changes. They run at its end, the last one first. */
  undo: AsyncDisposableStack;
  /** Aborts when the user interrupts the experiment. */
  signal: AbortSignal;
  /** Returns a Deployment of the installation, which is put back at the end. */
  borrow(name: string): Promise<Workload>;
  say(line: string): void;
}

const OPERATOR = 'tradewind-operator';
const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * Runs an experiment on the installation of `make up`, or prints a line if there is none. The operator is stopped
 * meanwhile, since it would set the number of pods, and replace those that a CPU limit slows down.
 */
export async function withInstallation<Result>(
  say: BenchmarkOptions['say'],
  experiment: (installation: Installation) => Promise<Result>,
): Promise<Result | undefined> {
  const cluster = resolveCluster('kind', process.env);
  const missing = await kubectl(cluster, ['get', 'deployment', 'gateway']).then(
    () => undefined,
    (error: Error) => error.message,
  );
  if (missing !== undefined) return void say(`  left out, since it needs \`make up\` (CLUSTER=name): ${missing}`);
  const undo = new AsyncDisposableStack();
  const signal = abortOnInterrupt(undo, say);
  const borrow = async (name: string) => {
    const workload = new Workload(cluster, name, signal);
    undo.defer(await workload.remember());
    return workload;
  };
  try {
    if (await kubectl(cluster, ['get', 'deployment', OPERATOR, '--ignore-not-found']))
      await (await borrow(OPERATOR)).scale(0);
    const services = await connectToServices(cluster, undo);
    const run = `t${Date.now().toString(36)}`;
    return await experiment({ cluster, services, run, undo, signal, borrow, say: (line) => say(`  ${line}`) });
  } finally {
    say('  putting the installation back');
    await undo.disposeAsync();
  }
}

/** Turns the first Ctrl-C into an abort, so that the experiment ends at its next step and its changes are undone. */
function abortOnInterrupt(undo: AsyncDisposableStack, say: BenchmarkOptions['say']): AbortSignal {
  const interrupted = new AbortController();
  const interrupt = () => {
    say('  interrupted: the experiment ends after its present step');
    interrupted.abort(new Error('The experiment was interrupted.'));
  };
  for (const name of SIGNALS) process.once(name, interrupt);
  undo.defer(() => SIGNALS.forEach((name) => process.off(name, interrupt)));
  return interrupted.signal;
}

async function connectToServices(cluster: Cluster, undo: AsyncDisposableStack): Promise<Shop> {
  const issuer = await openIssuerFromSecret(cluster);
  const token = cacheToken(() => issuer.issue({ operator: 'bench' }));
  const origin = await forwardPort(cluster, 'gateway', undo);
  return {
    origin,
    token,
    client: openPatientClient({ origin, token }, undo),
    checkLedger: (acknowledged) => checkLedgerInCluster(cluster, acknowledged),
  };
}

/** Forwards a local port to a Service until the experiment ends. */
export async function forwardPort(cluster: Cluster, name: string, undo: AsyncDisposableStack): Promise<Shop['origin']> {
  const forward = await openPortForward(cluster, name, 8080);
  undo.defer(() => forward.close());
  return () => forward.origin;
}

export function openPatientClient(shop: Pick<Shop, 'origin' | 'token'>, undo: AsyncDisposableStack): RetryingClient {
  return undo.adopt(new RetryingClient({ ...shop, retryWindowMs: 60_000 }), (client) => client.close());
}

/** Reports the ledger's checks at the end of an experiment. */
export function ledgerRow(...checks: CheckResult[]): BenchmarkRow {
  const invariants = checks.flatMap((check) => check.invariants);
  const unproven = invariants.filter(({ holds, inFlight }) => !holds || inFlight > 0);
  const names = [...new Set(unproven.map(({ name }) => name))].join(', ');
  return row({
    what: `Invariants of the ledger that are broken or unsettled at the end${names && `: ${names}`}`,
    unit: 'invariants',
    better: 'lower',
    ours: [unproven.length],
    goal: { atMost: 0 },
  });
}

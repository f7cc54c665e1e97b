import type { PlatformStatus } from '@tradewind/console/status.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { ledgerJob } from './job/ledger.ts';
import { runJob } from './job/run.ts';
import type { Cluster } from './kubectl.ts';
import { openPortForward } from './kubectl/port-forward.ts';
import { openIssuerFromSecret } from './kubectl/token-issuer.ts';

const PORT = 8080;
const SETTLE_WITHIN = '60s';

/**
 * Connects to a platform in a cluster through port-forwards; the ledger check runs there as a Job. It never starts or
 * stops the platform.
 * @throws Error in one line
 */
export async function connectWithKubectl(cluster: Cluster): Promise<Platform> {
  const issuer = await openIssuerFromSecret(cluster);
  const gateway = await openPortForward(cluster, 'gateway', PORT);
  const console = await openPortForward(cluster, 'console', PORT).catch(async (error: unknown) => {
    await gateway.close();
    throw error;
  });
  return {
    origin: gateway.origin,
    folder: '',
    token: (subject) => issuer.issue(subject),
    status: () => fetchStatus(console.origin),
    checkLedger: (acknowledged) => checkLedgerInCluster(cluster, [...(acknowledged?.() ?? [])]),
    async stop() {
      await Promise.all([gateway.close(), console.close()]);
    },
  };
}

async function fetchStatus(origin: string): Promise<PlatformStatus> {
  const answer = await fetch(`${origin}/console/api/status`, { signal: AbortSignal.timeout(30_000) });
  if (!answer.ok) throw new Error(`the console answers ${answer.status}`);
  return (await answer.json()) as PlatformStatus;
}

/**
 * Runs the ledger check as a Job, which waits until nothing is in flight.
 * @param ids of orders that clients were told were accepted.
 * @throws Error in one line
 */
export async function checkLedgerInCluster(cluster: Cluster, ids: string[]): Promise<CheckResult> {
  const lines: string[] = [];
  const { args, ...errand } = ledgerJob(ids, SETTLE_WITHIN, '--json');
  const code = await runJob(cluster, {
    ...errand,
    args: ['platform/cli/main.ts', ...args],
    onLine: (text) => lines.push(text),
    // Only this process reads the result, but skaffold prints the Job's log too.
    env: { MARK_ERRORS: '#', JSON_ON_ONE_LINE: 'true' },
  });
  const said = (error: boolean) => lines.filter((line) => line.startsWith('#') === error);
  if (![0, 1, 3].includes(code))
    throw new Error(
      said(true)
        .at(-1)
        ?.replace(/^#(tradewind: )?/, '') ?? `the ledger's Job ended with ${code}`,
    );
  return JSON.parse(said(false).join('\n')) as CheckResult;
}

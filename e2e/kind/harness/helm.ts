import { execFile } from 'node:child_process';
import path from 'node:path';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';

const CHARTS = path.join(import.meta.dirname, '../../../charts');
const CHART = path.join(CHARTS, 'platform');
const RELEASE = 'tradewind';
const WAIT = ['--wait', '--timeout', '5m'];

/**
 * Runs helm.
 * @param input for its standard input.
 * @returns its output.
 * @throws Error with helm's message
 */
function helm({ context, namespace }: Cluster, args: string[], input?: string): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(
      'helm',
      [...args, '--namespace', namespace, ...(context === undefined ? [] : ['--kube-context', context])],
      { maxBuffer: 64_000_000 },
      (error, stdout, stderr) => {
        if (error) reject(new Error(stderr.trim() || error.message, { cause: error }));
        else resolve(stdout);
      },
    ).stdin?.end(input);
  });
}

/** Changes values of the release, and waits until its pods are ready. @param values as `orders.replicas=2` */
export async function upgrade(cluster: Cluster, values: string[], { wait = true } = {}): Promise<string> {
  await helm(cluster, ['dependency', 'build', CHART]);
  return helm(cluster, [
    'upgrade',
    RELEASE,
    CHART,
    '--reset-then-reuse-values',
    ...values.flatMap((value) => ['--set', value]),
    ...(wait ? WAIT : []),
  ]);
}

/** Uninstalls the release. @returns a function that installs it again with the same values, and waits for its pods */
export async function uninstall(cluster: Cluster): Promise<() => Promise<void>> {
  const values = await helm(cluster, ['get', 'values', RELEASE, '--output', 'yaml']);
  await helm(cluster, ['dependency', 'build', CHART]);
  await helm(cluster, ['uninstall', RELEASE, ...WAIT]);
  return async () => void (await helm(cluster, ['install', RELEASE, CHART, '--values', '-', ...WAIT], values));
}

/** Renders an installation with the chart's defaults, which looks up what the namespace has, and changes nothing. */
export async function tryInstall(cluster: Cluster): Promise<void> {
  await helm(cluster, ['dependency', 'build', CHART]);
  await helm(cluster, ['install', RELEASE, CHART, '--dry-run=server']);
}

/** Brings the operator's CRD up to date. Helm 4 owns the fields of a CRD that it installed, hence the force. */
export async function applyCrd(cluster: Cluster): Promise<void> {
  const folder = path.join(CHARTS, 'operator/crds');
  await kubectl(cluster, ['apply', '--server-side', '--force-conflicts', '--filename', folder]);
}

/** Installs the operator by itself, in a namespace of its own. @param image that the nodes have */
export async function installOperator(cluster: Cluster, image: string, more = {}): Promise<void> {
  const [, repository = '', tag = ''] = /^(.*):([^:/]*)$/.exec(image) ?? [];
  const values = { 'image.repository': repository, 'image.tag': tag, ...more };
  const set = Object.entries(values).flatMap(([name, value]) => ['--set-string', `${name}=${value}`]);
  await helm(cluster, ['install', 'operator', path.join(CHARTS, 'operator'), ...set, ...WAIT]);
}

/**
 * Renders the manifests of an installation in that namespace.
 * @param file of values, in the chart's folder
 */
export async function template(cluster: Cluster, file: string): Promise<string> {
  await helm(cluster, ['dependency', 'build', CHART]);
  return helm(cluster, ['template', RELEASE, CHART, '--skip-tests', '--validate', '--values', path.join(CHART, file)]);
}

/**
 * Rolls the release back.
 * @param to an earlier revision
 */
export function rollback(cluster: Cluster, to: number): Promise<string> {
  return helm(cluster, ['rollback', RELEASE, String(to), ...WAIT]);
}

/** Returns the number and status of the newest revision. */
export async function revision(cluster: Cluster): Promise<{ number: number; status: string }> {
  const [newest] = JSON.parse(await helm(cluster, ['history', RELEASE, '--max', '1', '--output', 'json'])) as {
    revision: number;
    status: string;
  }[];
  if (!newest) throw new Error('the release has no history');
  return { number: newest.revision, status: newest.status };
}

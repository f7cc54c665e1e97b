import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { chartFolder, KUBERNETES } from './helm.ts';

const KINDS = ['Deployment', 'StatefulSet', 'Secret', 'Service', 'ConfigMap', 'PersistentVolumeClaim'];

/**
 * Renders the shop against a fake API server, so that the chart's `lookup` finds something.
 * @param objects the server's answers, by the end of their path, such as `statefulsets/rabbitmq`.
 * @param more arguments of helm
 * @returns helm's complaint, or an empty string.
 */
export async function complaintAgainst(objects: Record<string, object>, ...more: string[]): Promise<string> {
  const resources = KINDS.map((kind) => ({ kind, name: `${kind.toLowerCase()}s`, namespaced: true }));
  const answers = Object.entries({ ...objects, v1: { kind: 'APIResourceList', resources } });
  const server = createServer(({ url = '' }, response) => {
    const { pathname } = new URL(url, 'http://api');
    const [, body] = answers.find(([end]) => pathname.endsWith(`/${end}`)) ?? [];
    response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(body ?? {}));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const api = ['--kubeconfig=/dev/null', `--kube-apiserver=http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const args = ['template', 'tradewind', chartFolder('platform'), '--dry-run=server', ...api, ...KUBERNETES, ...more];
  return promisify(execFile)('helm', args, { maxBuffer: 64_000_000 })
    .then(
      () => '',
      (error: { stderr: string }) => error.stderr,
    )
    .finally(() => server.close());
}

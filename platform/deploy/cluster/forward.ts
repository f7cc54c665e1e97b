import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { isProcessAlive } from '@tradewind/run/os/process-alive.ts';
import { TOOLKIT } from '../toolkit.ts';
import { MONITORING } from './addons.ts';

const { namespace, release } = MONITORING;
export const GRAFANA = { service: `${release}-grafana`, port: 80, localPort: 3000 };
export const PROMETHEUS = { service: 'prometheus-operated', port: 9090, localPort: 9090 };

/** The address of each server on this machine; null if the cluster lacks it. */
export type Forwarded = Record<'grafana' | 'prometheus', string | null>;

/**
 * Forwards Grafana and Prometheus in the background.
 * @param owner the id of the process with which the forwards end. A second call for it changes nothing.
 * @throws Error in one line
 */
export async function forwardMonitoring(context: string, owner: number): Promise<Forwarded> {
  const present = await listServices(context);
  const forward = async ({ service, port, localPort }: typeof GRAFANA) => {
    if (!present.includes(`service/${service}`)) return null;
    const note = noteOf(context, service, owner);
    if (!existsSync(note)) {
      const free = await findFreePort(localPort);
      writeFileSync(note, `http://127.0.0.1:${free}`, { flag: 'wx' });
      const args = [
        '--context',
        context,
        '--namespace',
        namespace,
        'port-forward',
        `service/${service}`,
        `${free}:${port}`,
      ];
      const script = path.join(TOOLKIT, 'platform/deploy/cluster/keep-forwarding');
      spawn('sh', [script, String(owner), note, ...args], { detached: true, stdio: 'ignore' }).unref();
    }
    return readFileSync(note, 'utf8');
  };
  return { grafana: await forward(GRAFANA), prometheus: await forward(PROMETHEUS) };
}

/** Returns the file that holds the address of a forward while it runs. */
export function noteOf(context: string, service: string, owner: number): string {
  return path.join(tmpdir(), `tradewind-forward-${owner}-${hash('sha256', context).slice(0, 8)}-${service}`);
}

/** Returns the address to which `forwardMonitoring` forwards a cluster's Grafana, or else the usual one. */
export function findGrafana(context: string): string {
  const owners = readdirSync(tmpdir()).flatMap((name) => /^tradewind-forward-(\d+)-/.exec(name)?.[1] ?? []);
  const notes = owners
    .map(Number)
    .filter(isProcessAlive)
    .map((owner) => noteOf(context, GRAFANA.service, owner));
  const note = notes.find(existsSync);
  return note ? readFileSync(note, 'utf8') : `http://127.0.0.1:${GRAFANA.localPort}`;
}

/** Says where Grafana and Prometheus are, and how to log in. */
export function describeForwarded({ grafana, prometheus }: Forwarded, context: string): string {
  const password = `kubectl --context ${context} --namespace ${namespace} get secret ${GRAFANA.service} --output jsonpath='{.data.admin-password}' | base64 -d; echo`;
  return [
    ...(prometheus ? [`Prometheus is at ${prometheus}`] : []),
    grafana
      ? `Grafana is at ${grafana}. The user is admin, and this command prints the password:\n  ${password}`
      : `Grafana is not forwarded, since there is no Service ${namespace}/${GRAFANA.service}: \`tradewind cluster up\` installs it on kind`,
  ].join('\n');
}

/** Lists the Services of the monitoring. A developer who may not see that namespace has none. */
async function listServices(context: string): Promise<string[]> {
  const names = await kubectl({ context, namespace }, ['get', 'services', '--output', 'name']).catch((error: Error) => {
    if (/forbidden/i.test(error.message)) return '';
    throw error;
  });
  return names.split('\n');
}

async function findFreePort(from: number): Promise<number> {
  const server = createServer().listen(from, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    return findFreePort(from + 1);
  }
  await once(server.close(), 'close');
  return from;
}

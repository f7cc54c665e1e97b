import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { withProbe } from '../probes/probe.ts';
import type { Tree } from '../tree/tree.ts';
import type { RunningPlatform } from './platform.ts';

/** A service, or the operator, as a process of its own. */
export interface RunningProcess {
  name: string;
  /** Origin of the HTTP API; the operator has none. */
  api?: string;
  admin: string;
  /** The file in which the probe lists the metrics that were scraped. */
  probed: string;
}

/**
 * Starts each service and the Kubernetes operator as docs/reference/configuration.md describes, on the databases of a platform,
 * and stops them after `use`. A stub that always answers 404 stands in for the trace collector, the issuer's keys and
 * the Kubernetes API.
 */
export async function withProcesses<Result>(
  tree: Tree,
  platform: RunningPlatform,
  use: (processes: RunningProcess[]) => Promise<Result>,
): Promise<Result> {
  await using absent = createServer((_, response) => response.writeHead(404, { connection: 'close' }).end());
  await once(absent.listen(0, '127.0.0.1'), 'listening');
  const entries = tree.find('services/*/main.ts').concat(existsSync(tree.path('operator')) ? 'operator/main.ts' : []);
  const ports = await findFreePorts(2 * entries.length);
  const planned = entries.map((entry, index) => ({
    entry,
    name: path.basename(path.dirname(entry)),
    port: ports[2 * index] ?? 0,
    adminPort: ports[2 * index + 1] ?? 0,
  }));
  const shared = {
    ...sharedSettings(platform, originOf((absent.address() as AddressInfo).port)),
    ...Object.fromEntries(planned.map(({ name, port }) => [`${upperSnake(name)}_URL`, originOf(port)])),
  };
  const started = planned.map(({ entry, name, port, adminPort }) => {
    const probed = path.join(tree.bed.folder, `${name}.metrics`);
    const database = platform.databases[name.replaceAll('-', '_')] ?? '';
    const own = { PORT: String(port), ADMIN_PORT: String(adminPort), DATABASE_URL: database };
    const running = tree.with({ ...shared, ...own, ...withProbe('prom-client', probed) }).launch(tree.node, entry);
    return { running, name, probed, admin: originOf(adminPort), ...(name !== 'operator' && { api: originOf(port) }) };
  });
  try {
    for (const { name, api, admin, running } of started)
      await running.waitUntil(`${name} listens`, () => fetch(`${api ?? admin}/health/live`).catch(() => undefined));
    return await use(started);
  } finally {
    await Promise.all(started.map(({ running }) => running.stop('SIGKILL')));
  }
}

function sharedSettings({ databases }: RunningPlatform, absent: string): Record<string, string> {
  return {
    LOG: 'postgres',
    TASKS: 'postgres',
    LOG_DATABASE_URL: databases.brokers ?? '',
    TASKS_DATABASE_URL: databases.brokers ?? '',
    PROVIDER_DATABASE_URL: databases.provider ?? '',
    TOKENS_ISSUER: 'surface',
    TOKENS_JWKS_URL: absent,
    OTEL_EXPORTER_OTLP_ENDPOINT: absent,
    OTEL_NODE_RESOURCE_DETECTORS: 'none',
    NAMESPACE: 'surface',
    POD_NAME: 'surface',
    KUBERNETES_URL: absent,
    KUBERNETES_ACCOUNT: 'none',
  };
}

function originOf(port: number): string {
  return `http://127.0.0.1:${port}`;
}

function upperSnake(name: string): string {
  return name.toUpperCase().replaceAll('-', '_');
}

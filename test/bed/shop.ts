import type { ComposeOptions, ComposePlatform } from '@tradewind/run/compose/platform.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { findFreeServerPorts } from '../brokers/free-ports.ts';
import { shop } from '@tradewind/shop/loaded.ts';

/**
 * Returns the options with which this process runs the shop by `startCompose`, on ports and containers of its own. That is
 * for callers who need the supervisors of its processes.
 */
export async function prepareShopOnCompose(name: string, data: string): Promise<ComposeOptions> {
  const [project, ports] = [`tradewind-e2e-${process.pid}-${name}`, await findFreeServerPorts()];
  return { system: shop, data, port: 0, project, ports, logLevel: 'warn', env: {}, say: () => undefined };
}

/** Returns the process id of each server, by its name. */
export async function findContainerPids({
  containers,
}: Pick<ComposePlatform, 'containers'>): Promise<Record<string, number>> {
  const pids: Record<string, number> = {};
  for (const { name, id } of containers) pids[name] = Number(await docker('inspect', '--format', '{{.State.Pid}}', id));
  return pids;
}

import { findFreePorts } from '@tradewind/run/os/ports.ts';
import type { ServerPorts } from '@tradewind/run/compose/servers/docker.ts';

/** Ports that were free a moment ago, to run several projects side by side. */
export async function findFreeServerPorts(): Promise<ServerPorts> {
  const [kafka = 0, rabbitmq = 0, management = 0, postgres = 0] = await findFreePorts(4);
  return { kafka, rabbitmq, management, postgres };
}

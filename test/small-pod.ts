import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

const servers: Server[] = [];

export const well: RequestListener = (_, response) => void response.end('well');
export const hung: RequestListener = () => undefined;

/** Starts a fake ready pod of the Deployment `web`, which answers on a local port as `answer` says. */
export async function startPod(name: string, answer: RequestListener = well) {
  const server = createServer((request, response) => pod.answer(request, response));
  servers.push(server.listen(0, '127.0.0.1'));
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const pod = {
    answer,
    /** Closes the pod's server, which looks to others like the end of its process. */
    close(): void {
      server.closeAllConnections();
      server.close();
    },
    kind: 'Pod',
    metadata: {
      name,
      uid: name,
      labels: { 'pod-template-hash': '1' },
      ownerReferences: [{ kind: 'ReplicaSet', name: 'web-1' }],
    },
    spec: { containers: [{ name, livenessProbe: { httpGet: { port } } }] },
    status: {
      podIP: '127.0.0.1',
      conditions: [{ type: 'Ready', status: 'True' }] as {
        type: string;
        status: string;
        lastTransitionTime?: Date;
      }[],
      containerStatuses: [{ name, ready: true, restartCount: 0, state: { running: {} as { startedAt?: Date } } }],
    },
  };
  return pod;
}

export function stopPods(): void {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
}

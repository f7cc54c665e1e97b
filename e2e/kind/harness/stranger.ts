import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';

/** A script that prints, as JSON, which of its arguments accept a connection. */
export const PROBE = `
  const { connect } = require('node:net');
  const open = (target) => new Promise((resolve) => {
    const [host, port] = target.split(':');
    const socket = connect({ host, port: Number(port), timeout: 4000 });
    const end = (is) => () => { socket.destroy(); resolve(is ? target : undefined); };
    socket.on('connect', end(true)).on('timeout', end(false)).on('error', end(false));
  });
  Promise.all(process.argv.slice(1).map(open)).then((all) => console.log(JSON.stringify(all.filter(Boolean))));
`;

/** Connects from a pod in another namespace, which no network policy of the platform selects. */
export async function connectAsStranger(cluster: Cluster, image: string, targets: string[]): Promise<string[]> {
  const name = `stranger-${Date.now().toString(36)}`;
  const spec = {
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    containers: [
      {
        name: 'stranger',
        image,
        imagePullPolicy: 'IfNotPresent',
        args: ['-e', PROBE, ...targets],
      },
    ],
  };
  const elsewhere = { ...cluster, namespace: 'default' };
  await kubectl(
    elsewhere,
    ['create', '--filename', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }),
  );
  try {
    await kubectl(elsewhere, ['wait', `pod/${name}`, '--for=jsonpath={.status.phase}=Succeeded', '--timeout=90s']);
    return JSON.parse(await kubectl(elsewhere, ['logs', name])) as string[];
  } finally {
    await kubectl(elsewhere, ['delete', 'pod', name, '--wait=false']);
  }
}

/** Returns the image of the installed command line, which the nodes have. */
export function platformImage(cluster: Cluster): Promise<string> {
  const output = 'jsonpath={.spec.jobTemplate.spec.template.spec.containers[0].image}';
  return kubectl(cluster, ['get', 'cronjob', 'operator', '--output', output]);
}

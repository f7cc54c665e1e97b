import { X509Certificate } from 'node:crypto';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';

/** Prints the serial number of the certificate that a server presents. PostgreSQL takes TLS at once if ALPN names it. */
const READ_SERIAL = `
const [, host, port] = process.argv;
const ca = fs.readFileSync('/etc/tradewind/ca/' + host + '.crt');
const socket = tls.connect({ host, port, ca, ...(host === 'postgres' && { ALPNProtocols: ['postgresql'] }) }, () => {
  console.log(socket.getPeerX509Certificate().serialNumber);
  socket.destroy();
});`;

/** Whether a server presents the certificate that is in its Secret to the console's pod. */
export async function servesItsCertificate(cluster: Cluster, server: string, port: number): Promise<boolean> {
  const read = ['exec', 'deployment/console', '--', 'node', '--eval', READ_SERIAL, server, String(port)];
  return (await kubectl(cluster, read)) === (await serialOf(cluster, server));
}

export async function serialOf(cluster: Cluster, server: string): Promise<string> {
  const encoded = await kubectl(cluster, ['get', 'secret', `${server}-tls`, '--output', 'jsonpath={.data.tls\\.crt}']);
  return new X509Certificate(atob(encoded)).serialNumber;
}

export async function patchSecret(cluster: Cluster, name: string, stringData: Record<string, string>): Promise<void> {
  await kubectl(cluster, ['patch', 'secret', name, '--patch', JSON.stringify({ stringData })]);
}

/** Returns the origin of the gateway's NodePort. Unlike a port-forward, it outlasts the gateway's pods. */
export async function nodePortOrigin(cluster: Cluster, node?: string): Promise<string> {
  const read = (resource: string, field: string) => kubectl(cluster, ['get', resource, `--output=jsonpath={${field}}`]);
  const host = await (node
    ? read(`node/${node}`, '.status.addresses[0].address')
    : read('pod/rabbitmq-0', '.status.hostIP'));
  return `http://${host}:${await read('service/gateway-external', '.spec.ports[0].nodePort')}`;
}

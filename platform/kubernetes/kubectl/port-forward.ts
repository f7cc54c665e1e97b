import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { summarizeKubectlError, kubectlProcess, type Cluster } from '../kubectl.ts';

const OPEN_WITHIN_MS = 15_000;
const AGAIN_MS = 250;
/** kubectl forwards nothing more after these errors. It usually exits, but it may hang if several connections fail at once. */
const BROKEN = /an error occurred forwarding|error creating \w+ stream/;

/** A port of this machine that leads to a service in the cluster. */
export interface PortForward {
  /** The local origin, such as `http://127.0.0.1:40123`. */
  origin: string;
  close(): Promise<void>;
}

/**
 * Opens a port-forward from a free local port to a service. It is bound to one pod, so when that pod goes or kubectl
 * reports a broken tunnel, it is reopened on the same port.
 * @param name of the service, or `pod/NAME`.
 * @throws Error in one line
 */
export async function openPortForward(cluster: Cluster, name: string, port: number): Promise<PortForward> {
  const resource = name.includes('/') ? name : `service/${name}`;
  let tunnel = await open(cluster, resource, `:${port}`);
  let wanted = true;
  const { local } = tunnel;
  const kept = (async () => {
    for (;;) {
      await tunnel.ended;
      while (wanted) {
        const next = await open(cluster, resource, `${local}:${port}`).catch(() => sleep(AGAIN_MS));
        if (!next) continue;
        tunnel = next;
        break;
      }
      if (!wanted) return tunnel.end();
    }
  })();
  return {
    origin: `http://127.0.0.1:${local}`,
    async close() {
      wanted = false;
      tunnel.end();
      await kept;
    },
  };
}

interface Tunnel {
  local: number;
  ended: Promise<unknown>;
  end(): void;
}

async function open(cluster: Cluster, resource: string, ports: string): Promise<Tunnel> {
  const child = kubectlProcess(cluster, ['port-forward', '--address', '127.0.0.1', resource, ports]);
  const ended = once(child, 'exit').catch(() => undefined);
  const end = () => void child.kill();
  const late = setTimeout(end, OPEN_WITHIN_MS);
  let said = '';
  child.stderr?.on('data', (part: Buffer) => {
    said += part.toString();
    if (BROKEN.test(said)) end();
  });
  const local = await new Promise<number>((resolve, reject) => {
    let text = '';
    child.stdout?.on('data', (part: Buffer) => {
      text = (text + part.toString()).slice(-1_000);
      const found = /127\.0\.0\.1:(\d+) ->/.exec(text)?.[1];
      if (found !== undefined) resolve(Number(found));
    });
    child.once('error', (cause) => reject(new Error(summarizeKubectlError(cause, ''), { cause })));
    void ended.then(() =>
      reject(new Error(summarizeKubectlError({ message: `no way to ${resource} within ${OPEN_WITHIN_MS} ms` }, said))),
    );
  }).finally(() => clearTimeout(late));
  return { local, ended, end };
}

import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { urlHost } from '../kubernetes/pods.ts';
import type { HttpTarget } from './target.ts';

/** An HTTP probe has the same limits as the kubelet's. */
const MAX_REQUESTS = 10;
const MAX_BODY_BYTES = 10_240;
const REDIRECTS = new Set([301, 302, 303, 307, 308]);

/**
 * Makes an HTTP probe. A status from 200 to 399 is a success, and any certificate will do. Redirects are followed while
 * they stay at the pod's address.
 * @param socket connected to the target
 * @throws saying what was wrong
 */
export async function askByHttp(first: HttpTarget, socket: Socket, signal: AbortSignal): Promise<void> {
  let target = first;
  for (let requests = 0; requests < MAX_REQUESTS; requests += 1) {
    const connection = requests === 0 ? socket : connect({ host: target.host, port: target.port });
    const { statusCode = 0, headers } = await send(target, connection, signal);
    if (statusCode < 200 || statusCode >= 400) throw new Error(`it answered ${statusCode}`);
    const next = REDIRECTS.has(statusCode) && headers.location && redirect(target, headers.location);
    if (!next) return;
    target = next;
  }
  throw new Error(`it redirected ${MAX_REQUESTS} times`);
}

/**
 * Sends one probe request.
 * @returns the response, once its body has ended or has reached the size limit
 */
async function send(target: HttpTarget, socket: Socket, signal: AbortSignal): Promise<IncomingMessage> {
  const { protocol, host, port, path, headers } = target;
  const connection = protocol === 'https' ? connectSecurely({ socket, rejectUnauthorized: false }) : socket;
  try {
    const request = get({
      path,
      headers: { connection: 'close', ...headers, host: headers.host?.[0] ?? `${urlHost(host)}:${port}` },
      createConnection: () => connection,
      signal,
    }).on('error', () => undefined);
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    let bytes = 0;
    for await (const chunk of response) if ((bytes += (chunk as Buffer).length) >= MAX_BODY_BYTES) break;
    return response;
  } finally {
    connection.on('error', () => undefined).destroy();
  }
}

/** Returns the target of a redirect, or undefined if it points to another host. */
function redirect(target: HttpTarget, location: string): HttpTarget | undefined {
  const from = new URL(`${target.protocol}://${urlHost(target.host)}:${target.port}${target.path}`);
  const to = new URL(location, from);
  if (to.hostname !== from.hostname) return undefined;
  const [protocol, defaultPort] = to.protocol === 'https:' ? (['https', 443] as const) : (['http', 80] as const);
  return { ...target, protocol, port: Number(to.port || defaultPort), path: to.pathname + to.search };
}

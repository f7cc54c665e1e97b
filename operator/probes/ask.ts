import { once } from 'node:events';
import { connect } from 'node:net';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { askByGrpc } from './ask-by-grpc.ts';
import { askByHttp } from './ask-by-http.ts';
import type { Target } from './target.ts';

export type Outcome =
  | { state: 'answered' }
  /** The probe failed. `connection` is what the node's kernel did with the connection; `none` if it did not reply. */
  | { state: 'failed'; reason: string; connection: 'accepted' | 'refused' | 'none' };

export const NO_ANSWER = 'no answer in time';

/** Probes a target once, over a new connection, and judges the answer as the kubelet does. */
export async function ask(target: Target, withinMs: number, clock: Clock): Promise<Outcome> {
  const socket = connect({ host: target.host, port: target.port }).on('error', () => undefined);
  const timeout = new AbortController();
  const cancel = clock.after(withinMs, () => timeout.abort());
  const { signal } = timeout;
  let connection: 'accepted' | 'none' = 'none';
  try {
    await once(socket, 'connect', { signal });
    connection = 'accepted';
    if (target.protocol === 'grpc') await askByGrpc(target, socket, signal);
    else if (target.protocol !== 'tcp') await askByHttp(target, socket, signal);
    return { state: 'answered' };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = signal.aborted ? NO_ANSWER : message;
    return { state: 'failed', reason, connection: code === 'ECONNREFUSED' ? 'refused' : connection };
  } finally {
    cancel();
    socket.destroy();
  }
}

import type { Clock } from '../clock.ts';
import { httpErrors, type HttpClient } from './client.ts';
import type { Handler, RawRequest } from './raw.ts';

/** Creates an HTTP client that calls handlers in the same process, without sockets. */
export function createInProcessHttpClient(
  handlers: (service: string) => Handler | undefined,
  clock: Clock,
): HttpClient {
  return {
    send: ({ service, method, path, headers, body = '', deadline, signal, again }) =>
      new Promise((resolve, reject) => {
        const handler = handlers(service);
        if (!handler) throw httpErrors.error('http-unreachable', `the service ${service} has no address`);
        const left = deadline - clock.now();
        if (left <= 0) throw httpErrors.error('http-timeout', `the deadline passed before ${service} was called`);
        if (signal?.aborted) throw httpErrors.error('http-aborted');
        const end = () => {
          cancel();
          signal?.removeEventListener('abort', abort);
        };
        const fail = (error: Error) => (end(), reject(error));
        const abort = () => fail(httpErrors.error('http-aborted'));
        const cancel = clock.after(left, () =>
          fail(httpErrors.error('http-timeout', `${service} did not answer in time`)),
        );
        signal?.addEventListener('abort', abort);
        const request: RawRequest = {
          method,
          path,
          headers: { ...headers, 'x-deadline': String(deadline) },
          body: toBuffer(body),
        };
        if (signal) request.signal = signal;
        if (again) request.again = again;
        handler(request).then((answer) => (end(), resolve({ ...answer, body: toBuffer(answer.body) })), fail);
      }),
  };
}

function toBuffer(body: Buffer | string): Buffer {
  return typeof body === 'string' ? Buffer.from(body) : body;
}

import { httpErrors, type HttpRequest, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { Handler, RawResponse } from '@tradewind/chassis/http/raw.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Trace } from '../runtime/trace.ts';
import type { Scheduler } from '../time/scheduler.ts';

/** A machine that receives requests, and the process that currently listens on it. */
export interface Host {
  readonly name: string;
  /** The number of active network partitions. While it is above 0, no request or response gets through. */
  networkCuts: number;
  running: { process: SimulatedProcess; handler?: Handler } | undefined;
}

export interface Network {
  readonly scheduler: Scheduler;
  readonly trace: Trace;
}

interface ExchangeOptions {
  timeoutMs: number;
  /** The source of the random latency in each direction. */
  random: Random;
}

/**
 * Sends a request to one replica over the simulated network.
 * @throws CodedError as `HttpClient.send`: `http-unreachable` when no process listens, `http-interrupted` when the
 * process ends before its answer, `http-timeout` when no answer comes in time, as from a replica that hangs or is cut
 * off.
 */
export function exchange(
  network: Network,
  host: Host,
  request: HttpRequest,
  { timeoutMs, random }: ExchangeOptions,
): Promise<HttpResponse> {
  const { scheduler } = network;
  return new Promise((resolve, reject) => {
    const fail = (code: 'http-unreachable' | 'http-interrupted' | 'http-timeout') => (): void => {
      end();
      reject(httpErrors.error(code, `${host.name}: ${code}`));
    };
    const travel = (take: () => void): void => void scheduler.after(100 + random.next() * 1_500, take);
    const cancel = scheduler.after(Math.max(0, timeoutMs) * 1_000, fail('http-timeout'));
    const abort = fail('http-interrupted');
    const end = (): void => {
      cancel();
      request.signal?.removeEventListener('abort', abort);
    };
    if (request.signal?.aborted) return abort();
    request.signal?.addEventListener('abort', abort);
    if (timeoutMs <= 0) return;
    travel(() => {
      if (host.networkCuts > 0) return;
      const { running } = host;
      if (!running?.handler || running.process.dead) return fail('http-unreachable')();
      const breaks = (): void => travel(fail('http-interrupted'));
      const stop = running.process.atEnd(breaks);
      handle(network, running, request, (answer) => {
        stop();
        if (host.networkCuts > 0) return;
        if (!answer) return breaks();
        travel(() => {
          end();
          resolve({ ...answer, body: Buffer.from(answer.body) });
        });
      });
    });
  });
}

/** Sends a request from a process to the replica that it names, by its deadline. @throws as `exchange` */
export function sendFrom(
  { environment, clock, delayRandom }: SimulatedProcess,
  hosts: readonly Host[],
  request: HttpRequest,
): Promise<HttpResponse> {
  const host = hosts.find(({ name }) => name === request.service);
  if (!host) throw new Error(`there is no replica ${request.service}`);
  return exchange(environment, host, request, { timeoutMs: request.deadline - clock.now(), random: delayRandom });
}

/**
 * Runs the handler inside the listening process: delayed while that is paused, and never once it is dead.
 * @param done is called without a response if the handler fails
 */
function handle(
  { trace }: Network,
  { process, handler }: NonNullable<Host['running']>,
  { method, path, headers, body = '', deadline }: HttpRequest,
  done: (answer: RawResponse | undefined) => void,
): void {
  const key = (): string => headers['idempotency-key'] ?? '';
  process.later(0, () => {
    trace.note(process, `http.handle ${method} ${path}`, key);
    void handler?.({
      method,
      path,
      headers: { ...headers, 'x-deadline': String(deadline) },
      body: Buffer.from(body),
      remote: '10.0.0.1',
    }).then(
      (answer) => {
        if (process.dead) return;
        trace.note(process, `http.answer ${method} ${path} ${answer.status}`, key);
        process.later(0, () => done(answer));
      },
      () => process.later(0, () => done(undefined)),
    );
  });
}

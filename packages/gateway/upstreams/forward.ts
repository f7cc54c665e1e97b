import type { Clock } from '@tradewind/chassis/clock.ts';
import { authorize } from '@tradewind/chassis/http/caller.ts';
import { httpErrors, type HttpClient, type HttpRequest, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { Upstream } from '@tradewind/core/programs/upstream.ts';
import proxyaddr from 'proxy-addr';
import { createClientAddress } from '../http/client-address.ts';
import { prefixLinks } from '../http/path-prefix.ts';
import { explainFailure } from './failures.ts';
import { toUpstreamRequest, type Admitted, type UpstreamTarget } from './request.ts';
import { prefixOf } from './routes.ts';
import type { Tunnels } from './websockets/tunnels.ts';

/** The client and the secret of each upstream, by its name. */
export type Upstreams = ReadonlyMap<string, UpstreamTarget & { http: HttpClient }>;

interface ForwardingOptions {
  clock: Clock;
  tunnels: Tunnels;
  timeoutMs: number;
  proxies: string[];
  clientHeader: string;
}

/**
 * Creates the function that checks a caller's roles, and gets an upstream's answer.
 * @param upstreams is undefined in a simulation, which runs no program.
 */
export function createUpstreamForwarding(
  upstreams: Upstreams | undefined,
  { clock, tunnels, timeoutMs, proxies, clientHeader }: ForwardingOptions,
) {
  const [clientAddress, isTrusted] = [createClientAddress(proxies, clientHeader), proxyaddr.compile(proxies)];
  return async (
    upstream: Upstream,
    admitted: Admitted,
    send: (http: HttpClient, request: HttpRequest) => Promise<HttpResponse>,
  ): Promise<HttpResponse> => {
    const [{ program, roles, strip, deadlineMs = timeoutMs }, { raw, caller }] = [upstream, admitted];
    authorize(caller, { roles, tenanted: true });
    const target = upstreams?.get(program.name);
    if (!target) throw httpErrors.error('http-unreachable', `the upstream ${program.name} does not run here`);
    const way = { address: clientAddress(raw), isProxied: isTrusted(raw.remote ?? '', 0), now: clock.now() };
    const pass = (asked: RawRequest) =>
      send(target.http, toUpstreamRequest(upstream, target, { ...admitted, raw: asked }, way)).catch((error: unknown) =>
        Promise.reject(explainFailure(error, program.name, deadlineMs)),
      );
    const answer = await (raw.opensWebSocket ? tunnels.open(admitted, pass) : pass(raw));
    const hosts = [raw.headers['host'], way.isProxied ? raw.headers['x-forwarded-host'] : undefined];
    return strip ? { ...answer, headers: prefixLinks(answer.headers, prefixOf(upstream), hosts) } : answer;
  };
}

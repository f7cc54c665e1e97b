import { authorize } from '@tradewind/chassis/http/caller.ts';
import { httpErrors, type HttpClient, type HttpRequest, type HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Upstream } from '@tradewind/declaration/programs/upstream.ts';
import proxyaddr from 'proxy-addr';
import { createClientAddress } from '../http/client-address.ts';
import { prefixLinks } from '../http/path-prefix.ts';
import { toUpstreamRequest, type Admitted, type UpstreamTarget } from './request.ts';
import { prefixOf } from './routes.ts';

/** The client and the secret of each upstream, by its name. */
export type Upstreams = ReadonlyMap<string, UpstreamTarget & { http: HttpClient }>;

/**
 * Creates the function that checks a caller's roles, and gets an upstream's answer.
 * @param upstreams is undefined in a simulation, which runs no program.
 */
export function createUpstreamForwarding(
  upstreams: Upstreams | undefined,
  { clock, proxies, clientHeader }: { clock: Clock; proxies: string[]; clientHeader: string },
) {
  const [clientAddress, isTrusted] = [createClientAddress(proxies, clientHeader), proxyaddr.compile(proxies)];
  return async (
    upstream: Upstream,
    admitted: Admitted,
    send: (http: HttpClient, request: HttpRequest) => Promise<HttpResponse>,
  ): Promise<HttpResponse> => {
    const [{ program, roles, strip }, { raw, caller }] = [upstream, admitted];
    authorize(caller, { roles, tenanted: true });
    const target = upstreams?.get(program.name);
    if (!target) throw httpErrors.error('http-unreachable', `the upstream ${program.name} does not run here`);
    const way = { address: clientAddress(raw), isProxied: isTrusted(raw.remote ?? '', 0), now: clock.now() };
    const request = toUpstreamRequest(upstream, target, admitted, way);
    const answer = await send(target.http, request);
    const hosts = [raw.headers['host'], request.headers?.['x-forwarded-host']];
    return strip ? { ...answer, headers: prefixLinks(answer.headers, prefixOf(upstream), hosts) } : answer;
  };
}

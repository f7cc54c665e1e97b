import { callerFromClaims, defaultClaims } from '@tradewind/chassis/auth/claims.ts';
import { tokenErrors } from '@tradewind/chassis/auth/token-verifier.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { credentialsSchema, IDENTIFY_PATH } from '@tradewind/core/identify/protocol.ts';
import { upstream } from '@tradewind/core/programs/upstream.ts';
import { createCors } from '@tradewind/gateway/express/cors.ts';
import { gateway, type GatewaySettings } from '@tradewind/gateway/service.ts';
import { openUpstreams } from '@tradewind/gateway/upstreams/system/open.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';

export const SECRET = 's'.repeat(32);

export type UpstreamOptions = Partial<Parameters<typeof upstream>[1]>;

/** Returns a merchant's token with these claims, which the gateway of `startGateway` takes without a signature. */
export function tokenWith(claims: object): string {
  return `unsigned.${Buffer.from(JSON.stringify({ sub: 'ada', role: 'merchant', ...claims })).toString('base64url')}`;
}

async function verify(token: string) {
  if (token.includes(':')) return decodeCaller(token);
  const [kind, claims = ''] = token.split('.');
  if (kind !== 'unsigned') throw tokenErrors.error('token-invalid', 'the token is malformed');
  return callerFromClaims(JSON.parse(Buffer.from(claims, 'base64url').toString()), defaultClaims, {
    roles: ['merchant'],
    tenants: true,
    upstreams: ['claims'],
  })!;
}

/** The sessions of a system with an `identify`, which reads the cookie `session` and the header `x-api-key`. */
interface Login {
  /** The secrets that name the merchant ada. */
  sessions: Set<string>;
  /** The gateway's clock, by which it asks again. */
  clock?: Clock;
}

function answerAsOwn(login: Login | undefined): Handler {
  return async ({ path, body }) => {
    if (path !== IDENTIFY_PATH) return { status: 200, headers: {}, body: 'ours' };
    const { headers, cookies } = credentialsSchema.parse(JSON.parse(body.toString()));
    const isKnown = login?.sessions.has(headers['x-api-key'] ?? cookies['session'] ?? '');
    return {
      status: 200,
      headers: {},
      body: JSON.stringify(isKnown ? { user: { customer: 'ada', roles: ['merchant'] } } : {}),
    };
  };
}

/** Starts a gateway whose upstream `claims` has its replicas on these ports of loopback. */
export async function startGateway(
  ports: number[],
  options: UpstreamOptions,
  { origins = [], login, ...settings }: Partial<GatewaySettings> & { origins?: string[]; login?: Login } = {},
) {
  const manifest = {
    name: 'post',
    services: [{ name: 'own' }],
    routes: [{ method: 'GET' as const, path: '/claims/moved', service: 'own' }],
    upstreams: [upstream('claims', { roles: ['merchant'], checksCaller: true, ...options })],
    ...(login && { roles: ['merchant'], identify: { service: 'own', headers: ['x-api-key'], cookies: ['session'] } }),
  };
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const env = {
    CLAIMS_PROGRAM_URL: ports.map((port) => `http://127.0.0.1:${port}`).join(),
    CLAIMS_PROGRAM_SECRET: SECRET,
  };
  const upstreams = await openUpstreams(manifest, env, runtime);
  const http = createInProcessHttpClient(() => answerAsOwn(login), clock);
  const door = gateway(
    manifest,
    { http, upstreams, tokens: { verify } },
    { ...runtime, clock: login?.clock ?? clock },
    settings,
  );
  const { port, stop } = await listen(door.handler, {
    port: 0,
    clock,
    bodies: door.bodies,
    lightSignals: true,
    middleware: createCors(origins),
  });
  let stopped: Promise<void> | undefined;
  return {
    port,
    metrics: runtime.metrics,
    stop: () => (door.interruptWaits?.(), (stopped ??= stop().then(upstreams.close))),
  };
}

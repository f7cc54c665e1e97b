import { readFileSync } from 'node:fs';
import { Agent } from 'node:http';
import path from 'node:path';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { authenticate } from '@tradewind/gateway/http/authenticate.ts';
import { RateLimiter } from '@tradewind/resilience/rate-limiter.ts';
import express, { type NextFunction, type Request, type Response } from 'express';
import { createProxyMiddleware } from 'http-proxy-middleware';

/**
 * A typical gateway with Express and http-proxy-middleware: our gateway's checks, then the proxy, over keep-alive
 * connections.
 */
const [, , port = '0', folder = '', ...targets] = process.argv;
const jwks = JSON.parse(readFileSync(path.join(folder, 'keys.json'), 'utf8')) as { keys: object[] };
const tokens = createJoseTokenVerifier({ keys: { jwks }, issuer: 'bench', audience: 'tradewind', clock });
const limiter = new RateLimiter({ clock, rate: { perSecond: 1_000_000, burst: 1_000_000 } });
let turn = 0;

const app = express();
app.disable('x-powered-by');
app.use(async (request: Request, response: Response, next: NextFunction) => {
  const caller = await authenticate(request.headers.authorization, tokens).catch(() => undefined);
  if (!caller) return void response.sendStatus(401);
  const { status } = await limiter.take(JSON.stringify(caller));
  if (status === 'limited') return void response.sendStatus(429);
  next();
});
app.use(
  createProxyMiddleware({
    target: targets[0] ?? '',
    router: () => targets[turn++ % targets.length] ?? '',
    agent: new Agent({ keepAlive: true, maxSockets: 64 }),
  }),
);
// The replicas' `Keep-Alive` header is passed on to clients, so this server must keep idle connections as long.
app.listen(Number(port), '127.0.0.1').keepAliveTimeout = 65_000;

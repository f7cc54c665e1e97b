import type { DeclaredCallers } from '@tradewind/chassis/auth/claims.ts';
import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { configErrors } from '@tradewind/chassis/config.ts';
import type { BodyRules } from '@tradewind/chassis/http/body-rules.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import type { RawRequest, RawResponse } from '@tradewind/chassis/http/raw.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { authenticate } from '@tradewind/gateway/http/authenticate.ts';
import { withServer } from '@tradewind/gateway/http/openapi.ts';
import { parsePathPrefix, prefixLinks } from '@tradewind/gateway/http/path-prefix.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { toCaller, type Ask } from './caller.ts';
import type { AppCaller, FetchHandlerOptions, HandlerOptions } from './types.ts';

const OPTIONS: KnownOptions<FetchHandlerOptions> = { caller: 'plain', prefix: 'plain', address: 'plain' };

/** What both kinds of handler need of the running system. */
export interface HandlerContext {
  ask: Ask;
  /** Verifies the tokens that the command line issues, which takes the right to write to the database. */
  commandLine: TokenVerifier;
  logger: Logger;
  declared: DeclaredCallers;
  bodies: BodyRules;
}

/**
 * Passes an application's request to the gateway, in the name of its caller. It never rejects.
 * @param raw with a path that lacks `mountedAt`.
 */
export async function answerRequest(
  { ask, commandLine, logger, declared }: HandlerContext,
  raw: RawRequest,
  { findCaller, mountedAt }: { findCaller(): AppCaller | Promise<AppCaller>; mountedAt: string },
): Promise<RawResponse> {
  try {
    const found = toCaller(await findCaller(), declared);
    // Any other token is the application's business, and leaves the caller anonymous.
    const caller =
      found.role === 'anonymous'
        ? await authenticate(raw.headers['authorization'], commandLine).catch(() => found)
        : found;
    return withPrefix(await ask(caller, raw), raw, mountedAt);
  } catch (error) {
    logger.error({ err: error }, "the application's function caller has thrown, or has returned no valid caller");
    return mapErrorToProblem(error).response;
  }
}

/**
 * Checks the options of a handler, and returns its prefix.
 * @throws CodedError `config-invalid`
 */
export function readPrefix<Request>({ logger }: HandlerContext, options: HandlerOptions<Request> | undefined): string {
  if (typeof options?.caller !== 'function')
    throw configErrors.error(
      'config-invalid',
      'a handler needs the option caller: a function that tells who sent a request',
    );
  for (const doubt of reviewOptions('a handler', options, OPTIONS)) logger.warn({}, doubt);
  const prefix = parsePathPrefix(options.prefix ?? '');
  if (prefix === undefined) throw configErrors.error('config-invalid', 'prefix must be a path such as /hotel');
  return prefix;
}

export function withoutPrefix(target: string, prefix: string): string {
  return target.startsWith(`${prefix}/`) ? target.slice(prefix.length) : target;
}

function withPrefix(response: RawResponse, { method, path }: RawRequest, prefix: string): RawResponse {
  const headers = prefixLinks(response.headers, prefix);
  if (method !== 'GET' || path !== '/openapi.json' || response.status !== 200) return { ...response, headers };
  const body = withServer(response.body.toString(), prefix);
  return { ...response, body, headers: { ...headers, 'content-length': String(Buffer.byteLength(body)) } };
}

import { createHmac, timingSafeEqual } from 'node:crypto';
import type { ServiceRuntime } from '../service.ts';
import { traceFields } from '../log-fields.ts';
import { LogThrottle } from '../log-throttle.ts';
import { decodeCaller, encodeCaller } from './caller.ts';
import type { HttpClient } from './client.ts';
import type { Handler, RawRequest } from './raw.ts';
import { parseTraceparent } from './trace-context.ts';

/** The header with an HMAC over `x-caller` and `x-deadline`, keyed by the secret that gateway and services share. */
const PROOF = 'x-caller-proof';
const LOG_INTERVAL_MS = 60_000;

/** Creates an HTTP client that signs `x-caller`. The signature is valid for that caller and deadline only. */
export function signCallers(http: HttpClient, secret: string): HttpClient {
  return {
    send(request) {
      const { headers, deadline } = request;
      const caller = headers['x-caller'];
      return http.send(
        caller === undefined
          ? request
          : {
              ...request,
              headers: { ...headers, [PROOF]: computeProof(secret, caller, String(deadline)).toString('base64url') },
            },
      );
    },
  };
}

export interface CallerVerification {
  /**
   * The secret that gateway and services share. Without it, `x-caller` is trusted in every request that has no `origin`
   * header: browsers send that header, and services do not.
   */
  secret: string | undefined;
  /** A further secret whose signatures count, while `secret` is being rotated. */
  accepted?: string | undefined;
}

/** Wraps a handler so that a request whose `x-caller` has no valid signature is anonymous. */
export function verifyCallers(
  handler: Handler,
  { secret, accepted }: CallerVerification,
  { clock, logger }: Pick<ServiceRuntime, 'clock' | 'logger'>,
): Handler {
  const complaints = new LogThrottle(clock, LOG_INTERVAL_MS);
  const believed = (request: RawRequest): boolean => {
    if (secret === undefined) return request.headers['origin'] === undefined;
    return [secret, accepted].some((each) => each && hasValidProof(request.headers, each));
  };
  return async (request) => {
    const { 'x-caller': caller, ...headers } = request.headers;
    if (caller === undefined || believed(request)) return handler(request);
    if (complaints.count()) {
      logger.warn(
        {
          caller: nameOf(caller),
          remote: request.remote,
          proof: PROOF in headers ? 'wrong' : 'none',
          ...traceFields(parseTraceparent(headers['traceparent'])),
        },
        'x-caller has no valid signature: the request is treated as anonymous',
      );
    }
    return handler({ ...request, headers });
  };
}

/** Returns the caller's name for the log. The header is untrusted, so only a well-formed caller is logged. */
function nameOf(header: string): string {
  try {
    return encodeCaller(decodeCaller(header)) ?? 'anonymous';
  } catch {
    return 'malformed';
  }
}

function hasValidProof(
  { 'x-caller': caller = '', 'x-deadline': deadline = '', [PROOF]: proof = '' }: Record<string, string>,
  secret: string,
): boolean {
  const [given, right] = [Buffer.from(proof, 'base64url'), computeProof(secret, caller, deadline)];
  return given.length === right.length && timingSafeEqual(given, right);
}

function computeProof(secret: string, caller: string, deadline: string): Buffer {
  return createHmac('sha256', secret).update(`${deadline} ${caller}`).digest();
}

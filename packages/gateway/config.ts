import { defaultClaims, LISTENER_ROLE, TENANT_CLAIM } from '@tradewind/chassis/auth/claims.ts';
import { count } from '@tradewind/chassis/config.ts';
import { DEFAULT_UNFINISHED_BYTES } from '@tradewind/chassis/http/node/unfinished-bodies.ts';
import { addressesOf, databaseConfig, peersConfig, peerVariable, processConfig } from '@tradewind/host/config.ts';
import { z } from 'zod';
import { isProxyList } from './http/client-address.ts';
import { FAILOVER_WAIT_MS } from './http/database-waits.ts';
import { parsePathPrefix } from './http/path-prefix.ts';
import type { GatewaySettings } from './service.ts';

/**
 * The schema of CORS origins as browsers send them. Mobile apps have their own schemes, such as
 * `capacitor://localhost`.
 */
const corsOrigins = z
  .string()
  .transform((text) => text.split(',').map((each) => each.trim()))
  .pipe(
    z.array(
      z
        .string()
        .regex(
          /^(\*|[a-z][a-z0-9+.-]*:\/\/[^\s/*]+)$/,
          'must be origins such as https://shop.example, separated by commas, or *',
        ),
    ),
  );

const trustedProxies = z
  .string()
  .transform((text) =>
    text
      .split(',')
      .map((each) => each.trim())
      .filter((each) => each !== ''),
  )
  .refine(isProxyList, 'must be addresses or ranges such as 10.0.0.0/8, separated by commas');

const pathPrefix = z
  .string()
  .transform(parsePathPrefix)
  .pipe(z.string('must be a path such as /shop, of at most 200 characters'));

/** The schema of the accepted audiences. The whole text counts as one too, since an audience may hold a comma. */
const audiences = z
  .string()
  .transform((text) => [...new Set([text, ...text.split(',').map((each) => each.trim())])].filter(Boolean));

/** The variables that say whose tokens are accepted, and how a caller is read from them. */
export const identityConfig = {
  TOKENS_JWKS_URL: z.url('must be a URL').optional().describe("URL of the token issuer's keys (JSON Web Key Set)"),
  TOKENS_JWKS_FILE: z.string().optional().describe('File with the keys, in place of `TOKENS_JWKS_URL`'),
  TOKENS_JWKS_KEPT_MS: count
    .default(86_400_000)
    .describe('How long cached keys are used while an issuer is unavailable'),
  TOKENS_ISSUER: z.string().describe('`iss` of every token'),
  TOKENS_AUDIENCE: audiences
    .optional()
    .describe(
      'Audience of every token, or several separated by commas, of which a token must name one. Required with an identity provider',
    ),
  TOKENS_AUDIENCE_CLAIM: z
    .string()
    .refine((name) => !/^\/?iss$/.test(name), 'must not be iss, which is the same in all tokens of the issuer')
    .default('aud')
    .describe('Claim that must match `TOKENS_AUDIENCE`, such as `client_id` for Cognito or `azp` for Clerk'),
  TOKENS_ID_CLAIM: z
    .string()
    .default(defaultClaims.id)
    .describe('Claim with the id of the caller: its name, or a JSON pointer such as `/app/customer_id`'),
  TOKENS_ROLE_CLAIM: z
    .string()
    .default(defaultClaims.role)
    .describe(
      'Claim with the role of the caller or a list of roles: its name, or a JSON pointer such as `/realm_access/roles`',
    ),
  TOKENS_TENANT_CLAIM: z
    .string()
    .default(TENANT_CLAIM)
    .describe('Claim with the tenant of the caller, in a system that declares tenants: its name, or a JSON pointer'),
  TOKENS_CUSTOMER_ROLE: z
    .string()
    .default(defaultClaims.customer)
    .describe('Role of customers; `*` makes everyone with a valid token a customer'),
  TOKENS_OPERATOR_ROLE: z.string().default(defaultClaims.operator).describe('Role of operators'),
  TOKENS_LISTENER_ROLE: z
    .string()
    .default(LISTENER_ROLE)
    .describe('Role of programs that read the log over HTTP, and may do nothing else'),
  OPERATIONS_JWKS_URL: z
    .url('must be a URL')
    .optional()
    .describe(
      "URL of a second issuer's keys: the platform's own issuer, for the command line and the console, when customers have tokens of your identity provider",
    ),
  OPERATIONS_JWKS_FILE: z.string().optional().describe('File with the keys of that second issuer, in place of its URL'),
  OPERATIONS_ISSUER: z.string().default('tradewind-local').describe("`iss` of the second issuer's tokens"),
  OPERATIONS_AUDIENCE: z.string().default('tradewind').describe("`aud` of the second issuer's tokens"),
  CONSOLE_URL: z
    .url('must be a URL')
    .optional()
    .describe(
      'Origin of the console, to serve it under `/console`. `CONSOLE_ACCESS` says for whom. It is not served if the platform has a second issuer',
    ),
};

/** The variables that say how requests are admitted. A platform on one machine passes them on to its gateway. */
export const admissionConfig = {
  CORS_ORIGINS: corsOrigins
    .optional()
    .describe(
      'Origins whose web pages may call the API from a browser, separated by commas; `*` allows all. Default: none',
    ),
  TRUSTED_PROXIES: trustedProxies
    .default([])
    .describe(
      'Addresses of proxies in front of the gateway, separated by commas: `10.0.0.0/8`, `loopback`, `uniquelocal`. The gateway believes the client address that they send in `CLIENT_ADDRESS_HEADER`. That address is used for the rate limit of anonymous callers and for `BALANCING=ip-hash`',
    ),
  CLIENT_ADDRESS_HEADER: z
    .string()
    .regex(/^[\w-]+$/, 'must be the name of one header, such as Forwarded')
    .default('X-Forwarded-For')
    .describe(
      'Header in which the trusted proxies name the client: `X-Forwarded-For`, `Forwarded` (RFC 7239), or one with a single address, such as `X-Real-IP`. The proxies must write this header, or a client could forge it',
    ),
  CONSOLE_ACCESS: z
    .enum(['private', 'open'])
    .default('private')
    .describe(
      "Who may use [the console](/docs/operate/console.md#who-may-open-it). `private`: on one machine, whoever has its secret; in a cluster, whoever may forward a port. `open`: everybody who reaches it gets an operator's token",
    ),
  KEEP_ALIVE_TIMEOUT_MS: processConfig.KEEP_ALIVE_TIMEOUT_MS,
  PATH_PREFIX: pathPrefix
    .optional()
    .describe(
      'Path under which clients reach the gateway, such as `/shop`, whether a proxy removes it or not. `X-Forwarded-Prefix` from `TRUSTED_PROXIES` is used instead of it. See [under a path prefix](/docs/operate/gateway.md#under-a-path-prefix)',
    ),
  DEADLINE_MS: count.default(10_000).describe('Deadline of each request, from its arrival'),
  DATABASE_WAIT_MS: z.coerce
    .number()
    .int()
    .min(0)
    .optional()
    .describe(
      'How long a read, or a write with an idempotency key, [waits for a database that fails over](/docs/operate/failover.md#requests-wait-for-the-new-primary). Default: 35000, or 0 if `DEADLINE_MS` is set',
    ),
  RATE_PER_SECOND: count.default(2_000).describe('Requests per second of one caller'),
  RATE_BURST: count.default(4_000).describe('Burst of requests that one caller may send'),
  IN_FLIGHT: count.default(1_000).describe('Concurrent requests of all callers'),
  WAITING: count
    .default(1_000)
    .describe(
      "Limit of the requests of all callers that wait for a saga's outcome. Reads that wait for `after` have a separate limit of the same size, and so have the requests that wait for the database of one service",
    ),
  UNFINISHED_BODY_BYTES: count
    .default(DEFAULT_UNFINISHED_BYTES)
    .describe('Memory for request bodies that have not arrived in full'),
  EVENT_STREAMS: count
    .default(10_000)
    .describe('Open [event streams](/docs/build/frontends.md#live-changes) of all callers'),
  EVENT_STREAMS_PER_CALLER: count.default(100).describe('Open event streams of one caller'),
};

const directoryConfig = {
  ROUTES_FILE: z
    .string()
    .optional()
    .describe('File with the routes of [listeners](/docs/operate/cluster.md#listeners). It is read again every 2 s'),
  ROUTES_PODS: z
    .string()
    .regex(/^[^:/]+:\d+$/, 'must be host:port')
    .optional()
    .describe(
      '`host:port` of a name with the addresses of [services of other releases](/docs/operate/kubernetes.md#a-release-of-its-own). The gateway asks each address for its routes',
    ),
  ROUTES_SERVICE_URL: z
    .string()
    .refine(
      (text) => addressesOf('a service').safeParse(text.replaceAll('{name}', 'name')).success,
      'must be addresses such as http://{name}:8080',
    )
    .default('http://{name}:8080')
    .describe('URL of a service that `ROUTES_PODS` finds, written like the other URLs, with `{name}` for its name'),
};

/** Returns the environment variables of the gateway's process, with an address for each service of the system. */
export function gatewayConfigOf({ services }: { services: { name: string }[] }) {
  const addresses: object = Object.fromEntries(services.map(({ name }) => [peerVariable(name), addressesOf(name)]));
  return z.object({
    ...processConfig,
    ...peersConfig,
    ...addresses,
    ...directoryConfig,
    ...identityConfig,
    ...admissionConfig,
    RATE_LIMIT_DATABASE_URL: databaseConfig.DATABASE_URL.optional().describe(
      'PostgreSQL database in which all gateways count the requests of a caller together. Without it, and while it does not answer, each gateway counts for itself',
    ),
  });
}

export type IdentityConfig = z.infer<z.ZodObject<typeof identityConfig>>;
export type AdmissionConfig = z.infer<z.ZodObject<typeof admissionConfig>>;

/** Returns how long requests wait for a database. Whoever has set a deadline expects an answer within it. */
export function databaseWaitOf(config: AdmissionConfig, env: Record<string, string | undefined>): number {
  return config.DATABASE_WAIT_MS ?? (env.DEADLINE_MS ? 0 : FAILOVER_WAIT_MS);
}

/** Converts the admission variables into the gateway's settings. */
export function toGatewaySettings(config: AdmissionConfig): Omit<GatewaySettings, 'bodyLimit'> {
  return {
    timeoutMs: config.DEADLINE_MS,
    maxInFlight: config.IN_FLIGHT,
    maxWaiting: config.WAITING,
    unfinishedBytes: config.UNFINISHED_BODY_BYTES,
    streams: { inAll: config.EVENT_STREAMS, ofCaller: config.EVENT_STREAMS_PER_CALLER },
    proxies: config.TRUSTED_PROXIES,
    clientHeader: config.CLIENT_ADDRESS_HEADER.toLowerCase(),
    pathPrefix: config.PATH_PREFIX ?? '',
    origins: config.CORS_ORIGINS ?? [],
    rate: { perSecond: config.RATE_PER_SECOND, burst: config.RATE_BURST },
  };
}

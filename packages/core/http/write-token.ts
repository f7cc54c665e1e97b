/** The most tokens that the `after` of one read may list, separated by commas. */
export const MAX_AWAITED_WRITES = 20;

const TOKEN = '([a-z0-9-]{1,30})\\.([0-9]{1,9})\\.([A-Za-z0-9_-]{1,1400})';
const ONE_TOKEN = new RegExp(`^${TOKEN}$`);

/** The pattern of the parameter `after`. */
export const AFTER_PATTERN = `^${TOKEN}(,${TOKEN}){0,${MAX_AWAITED_WRITES - 1}}$`;

/** The response header in which a route of `route(…)` gives the token of its write. */
export const AFTER_HEADER = 'tradewind-after';

/** Identifies a write by the stream version that it produced. A view can wait for it, which gives read-your-writes. */
export interface Write {
  service: string;
  stream: string;
  version: number;
}

/** Encodes a write as the URL-safe token that a client gets as `after`, and passes on to a view. */
export function encodeWrite({ service, stream, version }: Write): string {
  return `${service}.${version}.${Buffer.from(stream).toString('base64url')}`;
}

/**
 * Decodes a write token.
 * @returns undefined if the text is not a valid token
 */
export function decodeWrite(text: string): Write | undefined {
  const [, service, version, stream] = ONE_TOKEN.exec(text) ?? [];
  if (!service || !stream) return undefined;
  return { service, stream: Buffer.from(stream, 'base64url').toString(), version: Number(version) };
}

/** The name of a tenant's aggregate or saga, `NAME-TENANT/ID`. A hand-written part may name its streams otherwise. */
const SCOPED_STREAM = /^[a-z][\w.-]*-[\w.-]+\/[^/]+$/;

/**
 * Whether a write is another tenant's, by the scoped id in the name of its stream. A view never shows such a write, so
 * a client that has changed its tenant would wait for it in vain.
 * @param tenant the reader's tenant, which is undefined in a system without tenants.
 */
export function isOfAnotherTenant(tenant: string | undefined, { stream }: Write): boolean {
  return tenant !== undefined && SCOPED_STREAM.test(stream) && !stream.includes(`-${tenant}/`);
}

import { createHash } from 'node:crypto';
import { Problem } from './problem.ts';
import type { RawRequest, RawResponse } from './raw.ts';

/**
 * Checks the request's `If-Match` and `If-None-Match` against a resource's current version.
 * @throws Problem `precondition-failed`
 */
export type VersionCheck = (version: number) => void;

/** The tags of a condition, without their quotes and their `W/`. `*` matches any tag. */
type TagCondition = '*' | string[] | undefined;

/**
 * Matches the suffix that a proxy appends to the entity tag of a body that it compresses, such as Apache's `-gzip`.
 * Other proxies, such as NGINX, make the tag weak. Comparisons ignore both changes, even in `If-Match`, where RFC 9110
 * compares strongly. That is safe, since our tags identify the uncompressed body, and no route serves byte ranges.
 */
const CODING = '(?:--?|[;+])(?:gzip|br|zstd|deflate)';
const CODING_SUFFIX = new RegExp(`^(?:${CODING})*$`);
const VERSION = new RegExp(String.raw`^(\d+)(?:$|\.|${CODING}$)`);

/** Headers that describe a body, which a 304 does not have. */
const CONTENT_HEADERS = ['content-type', 'content-length'];

/**
 * Adds an entity tag to the response and evaluates the conditions of a GET (RFC 9110, section 13). The tag is a digest
 * of the body, so that different bodies have different tags. If the route gives the version of the state in `etag`, the
 * tag starts with it: `"7"` becomes `"7.GmXh…"`. Any other tag of the route's own stays as it is.
 * @throws Problem `precondition-failed`
 */
export function applyPreconditions({ method, headers }: RawRequest, response: RawResponse): RawResponse {
  const isRead = (method === 'GET' || method === 'HEAD') && response.status === 200;
  if (!isRead && response.headers['etag'] === undefined) return response;
  const etag = createEntityTag(response);
  const tagged = { ...response, headers: { ...response.headers, etag } };
  return isRead ? answerRead(headers, tagged, etag) : tagged;
}

/** A date that is missing or malformed is no condition. */
function checkUnmodified(modified = '', since = ''): void {
  if (Date.parse(modified) > Date.parse(since)) throw changed();
}

function answerRead(conditions: Record<string, string>, { headers, ...rest }: RawResponse, etag: string): RawResponse {
  const [weakness = '', tag = ''] = etag.split('"');
  const [wanted, had] = [parseCondition(conditions['if-match']), parseCondition(conditions['if-none-match'])];
  const isCurrent = (given: string) => given.startsWith(tag) && CODING_SUFFIX.test(given.slice(tag.length));
  if (Array.isArray(wanted) && !wanted.some(isCurrent)) throw wanted.length > 0 ? changed() : noEntityTag();
  if (!wanted) checkUnmodified(headers['last-modified'], conditions['if-unmodified-since']);
  // A client may cache the response, but must revalidate it each time.
  const cached = { 'cache-control': 'private, no-cache', ...headers };
  const matched = had === '*' ? tag : had?.find(isCurrent);
  if (matched === undefined) return { ...rest, headers: cached };
  const kept = Object.entries(cached).filter(([name]) => !CONTENT_HEADERS.includes(name));
  // The 304 repeats the tag as the client sent it, with any suffix such as `-gzip`: a cache finds its stored response
  // by that tag, and proxies add no suffix to a 304.
  return { status: 304, headers: { ...Object.fromEntries(kept), etag: `${weakness}"${matched}"` }, body: '' };
}

/** The options of a route that say which conditions it evaluates. */
interface ConditionalRoute {
  method: string;
  conditional?: boolean;
  headers?: readonly string[];
  optionalHeaders?: readonly string[];
}

/**
 * Reads the preconditions of a write. They are not applied to a missing resource (version 0), for which the route
 * returns its own error, usually a 404.
 * @throws Problem `precondition-failed` for a condition that the route cannot check
 */
export function readVersionCheck(
  route: ConditionalRoute,
  headers: Record<string, string>,
): { checkVersion?: VersionCheck } {
  if (route.method === 'GET') return {};
  const wanted = parseCondition(headers['if-match']);
  const unwanted = parseCondition(headers['if-none-match']);
  // No commit knows the date that a route has sent as `Last-Modified`.
  if (!wanted && isDate(headers['if-unmodified-since'])) requireNamed(route, 'If-Unmodified-Since');
  if (!wanted && !unwanted) return {};
  if (route.conditional) return { checkVersion: createVersionCheck(wanted, unwanted) };
  if (wanted) requireNamed(route, 'If-Match');
  if (unwanted) requireNamed(route, 'If-None-Match');
  return {};
}

function isDate(header: string | undefined): boolean {
  return header !== undefined && !Number.isNaN(Date.parse(header));
}

/** A route that names the header of a condition evaluates that condition itself. */
function requireNamed({ headers = [], optionalHeaders = [] }: ConditionalRoute, header: string): void {
  const isNamed = [...headers, ...optionalHeaders].some((name) => name.toLowerCase() === header.toLowerCase());
  if (!isNamed) throw conditionUnsupported(header);
}

export function conditionUnsupported(header: string): Problem {
  return new Problem('precondition-failed', `This operation does not support ${header}, so nothing was done.`);
}

function createVersionCheck(wanted: TagCondition, unwanted: TagCondition): VersionCheck {
  return (version) => {
    if (version === 0) return;
    if (Array.isArray(wanted)) requireVersion(wanted, version);
    if (unwanted === '*' || (unwanted && versionsOf(unwanted).includes(version)))
      throw new Problem('precondition-failed', 'The resource exists in a version that If-None-Match rules out.');
  };
}

function requireVersion(tags: string[], version: number): void {
  if (tags.length === 0) throw noEntityTag();
  const versions = versionsOf(tags);
  if (versions.length === 0)
    throw new Problem(
      'precondition-failed',
      'The tag in If-Match names no version. Send the ETag of this resource, not the ETag of a list or of a proxy.',
    );
  if (!versions.includes(version)) throw changed();
}

function versionsOf(tags: string[]): number[] {
  return tags.flatMap((tag) => VERSION.exec(tag)?.[1] ?? []).map(Number);
}

function createEntityTag({ headers, body }: RawResponse): string {
  const { etag } = headers;
  const version = etag === undefined ? undefined : /^"(\d+)"$/.exec(etag)?.[1];
  if (etag !== undefined && version === undefined) return etag;
  const content = createHash('sha256')
    .update(`${headers['content-type'] ?? ''}\n`)
    .update(body);
  const digest = content.digest('base64url').slice(0, 22);
  return version === undefined ? `"${digest}"` : `"${version}.${digest}"`;
}

/** Parses an `If-Match` or `If-None-Match` header. Malformed tags are left out, and so match nothing. */
function parseCondition(header: string | undefined): TagCondition {
  if (header === undefined) return undefined;
  if (/^\s*\*[\s,*]*$/.test(header)) return '*';
  return [...header.matchAll(/"([^"]*)"/g)].map(([, tag = '']) => tag);
}

/** Creates the problem for `If-Match` on a resource that does not exist, or that has no versions. */
export function hasNoVersion(): Problem {
  return new Problem('precondition-failed', 'There is no version of this resource that If-Match could name.');
}

function noEntityTag(): Problem {
  return new Problem(
    'precondition-failed',
    'If-Match has no entity tag. Send the ETag with its double quotes; if you got none, a proxy may have removed it.',
  );
}

function changed(): Problem {
  return new Problem(
    'precondition-failed',
    'The resource has changed: its version does not meet the condition of the request.',
  );
}

import { COOKIE_BREAK, type ResponseSpec, type RouteResponse } from '@tradewind/chassis/http/route.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { compiledIfHot } from '@tradewind/messages/compiled-schemas.ts';
import { withoutConversions } from '@tradewind/messages/conversions.ts';
import { describeIssues } from '@tradewind/messages/describe-issues.ts';
import { z } from 'zod';
import { isPlainJson } from '../../http/json-schemas.ts';
import { toShownState } from '../../state/snapshot.ts';
import type { AnswerSpec, OwnRoute } from '../own-route-types.ts';

const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;
const HEADER_VALUE = /^[\t -~]*$/;
const ENTITY_TAG = /^(W\/)?"[!#-~]*"$/;
const MEDIA_TYPE = /^[\w.+-]+\/[\w.+-]+\s*(;|$)/;

export function detailsOf(spec: AnswerSpec): Exclude<AnswerSpec, z.ZodType | null> {
  return spec instanceof z.ZodType ? { body: spec } : (spec ?? {});
}

/** Describes an answer for OpenAPI, which ignores a header named `Content-Type`, and wants its media types as `content`. */
export function describeAnswer(spec: AnswerSpec): ResponseSpec {
  const { body: schema, text, description = 'The answer.', headers: declared = {} } = detailsOf(spec);
  const [name, said] = Object.entries(declared).find(([each]) => each.toLowerCase() === 'content-type') ?? [];
  const headers = Object.entries(declared).filter(([each]) => each !== name);
  return {
    description,
    ...(schema && { schema }),
    ...(headers.length > 0 && { headers: Object.fromEntries(headers) }),
    contentTypes: [...(schema ? [mediaTypeOf(schema, said)] : []), ...(text ? [text] : [])],
  };
}

/** @param said what the declaration says of the header `Content-Type`. */
function mediaTypeOf(schema: z.ZodType, said: string | undefined): string {
  if (said !== undefined) return MEDIA_TYPE.test(said) ? said : '*/*';
  return schema.def.type === 'custom' && schema.safeParse(Buffer.alloc(0)).success ? '*/*' : 'application/json';
}

/**
 * Checks what a route's function has returned against its `answers`, and makes the response.
 * @throws TypeError, which names no value of the body
 */
export function toResponse({ method, path, answers, declaredAt }: OwnRoute, reply: unknown): RouteResponse {
  const refuse = (what: string): never => {
    throw new TypeError(`${method} ${path} answers with ${what}`, { cause: declaredAt });
  };
  const { status, body: given, headers: own, version } = asRecord(reply);
  if (typeof status !== 'number' || !Object.hasOwn(answers, status))
    return refuse(`the status ${String(status)}, and its "answers" have ${Object.keys(answers).join(', ')}`);
  const headers = toHeaders({ ...(typeof version === 'number' && { etag: `"${version}"` }), ...asRecord(own) }, refuse);
  if (!ENTITY_TAG.test(headers['etag'] ?? '""')) refuse('an ETag that lacks its double quotes');
  return { status, ...toContent(answers[status] ?? null, { body: given, headers }, refuse) };
}

function toContent(
  spec: AnswerSpec,
  { body: given, headers }: { body: unknown; headers: Record<string, string> },
  refuse: (what: string) => never,
): Omit<RouteResponse, 'status'> {
  const { body: schema, text } = detailsOf(spec);
  if (text && typeof given === 'string')
    return { headers: { 'content-type': `${text}; charset=utf-8`, ...headers }, body: given };
  if (!schema) return { headers };
  // The values come from states and rows, where the conversions of a shared schema have run already.
  const { data: body, error } = compiledIfHot(withoutConversions(schema)).safeParse(given);
  if (error) return refuse(`a body that does not fit: ${describeIssues(error).join('; ')}`);
  return toSendable(body, headers, isPlainJson(schema));
}

/** Gives a body the form in which it is both sent and stored, so that nothing can fail after the commit. */
function toSendable(body: unknown, headers: Record<string, string>, isPlain: boolean) {
  if (body instanceof Uint8Array)
    return { headers: { 'content-type': 'application/octet-stream', ...headers }, body: Buffer.from(body) };
  const json = isPlain ? body : toShownState(body);
  // The handler sends a text as it is, which is right only if the route names its type.
  if (typeof json !== 'string' || 'content-type' in headers) return { headers, body: json };
  return { headers: { 'content-type': 'application/json', ...headers }, body: JSON.stringify(json) };
}

/** A header that Node.js cannot send is refused here, before the commit. `Location` often has a user's id, and is encoded. */
function toHeaders(given: Record<string, unknown>, refuse: (what: string) => never): Record<string, string> {
  const entries = Object.entries(given).map(([spelled, value]) => {
    const name = spelled.toLowerCase();
    const lines = [value].flat().map((each) => (name === 'location' ? toUrl(String(each)) : String(each)));
    return HEADER_NAME.test(name) && lines.every((each) => HEADER_VALUE.test(each))
      ? ([name, lines.join(name === 'set-cookie' ? COOKIE_BREAK : ', ')] as const)
      : refuse(`the header ${JSON.stringify(name)}, which must be printable ASCII`);
  });
  return Object.fromEntries(entries);
}

function toUrl(text: string): string {
  return text.toWellFormed().replaceAll(/[^!-~]+/g, encodeURIComponent);
}

import type { Random } from '../random.ts';

/** Later versions may have more fields after the flags. A comma joins two headers, of which neither counts. */
const TRACEPARENT = /^(?!ff)([0-9a-f]{2})-((?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16})-([0-9a-f]{2})(-[^,]*)?$/;
const FLAGS_AT = '00-'.length + 32 + 1 + 16 + 1;
const SAMPLED = 1;
/** Level 2 of the specification: the trace id is random. The flag stays for as long as the trace id does. */
export const RANDOM_TRACE_ID = 2;
const TRACESTATE_MEMBER =
  /^[a-z0-9][a-z0-9_*/@-]{0,255}=[\x20-\x2b\x2d-\x3c\x3e-\x7e]{0,255}[\x21-\x2b\x2d-\x3c\x3e-\x7e]$/;
const MAX_TRACESTATE_MEMBERS = 32;
const REQUEST_ID = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$/;

export interface TraceContext {
  requestId: string;
  traceparent: string;
  /** Only present if the request's own `traceparent` is valid. */
  tracestate?: string;
}

/** The request's id, a new one if it has none; and its W3C trace context, unless that is malformed. */
export function readTraceContext(
  headers: Record<string, string>,
  random: Random,
): Omit<TraceContext, 'traceparent'> & Partial<TraceContext> {
  const { 'x-request-id': given = '', traceparent = '', tracestate: list } = headers;
  const requestId = given !== '' && REQUEST_ID.test(given) ? given : random.id();
  const parent = traceparent === '' ? undefined : parseTraceparent(traceparent);
  if (parent === undefined) return { requestId };
  const tracestate = list && parseTracestate(list);
  return { requestId, traceparent: parent, ...(tracestate && { tracestate }) };
}

/**
 * Undefined if it is malformed. As the specification demands, unknown flags are cleared, and a later version becomes 00,
 * with its sampled flag only.
 */
export function parseTraceparent(header = ''): string | undefined {
  const [, version, ids, flags = '', more] = TRACEPARENT.exec(header) ?? [];
  if (version === undefined || (version === '00' && more !== undefined)) return undefined;
  const known = version === '00' ? SAMPLED | RANDOM_TRACE_ID : SAMPLED;
  return `00-${ids}-0${parseInt(flags, 16) & known}`;
}

/** The sampled flag, whatever other flags are set. Undefined if the text has no flags. */
export function isSampled(traceparent = ''): boolean | undefined {
  if (traceparent === '') return undefined;
  const flags = parseInt(traceparent.slice(FLAGS_AT, FLAGS_AT + 2), 16);
  return Number.isNaN(flags) ? undefined : (flags & SAMPLED) !== 0;
}

/** Undefined if it is empty or malformed. Of several members with one key, the first is the newest, and stays. */
function parseTracestate(header: string): string | undefined {
  const members = header
    .split(',')
    .map((member) => member.trim())
    .filter(Boolean);
  if (members.length === 0 || members.length > MAX_TRACESTATE_MEMBERS) return undefined;
  if (!members.every((each) => TRACESTATE_MEMBER.test(each))) return undefined;
  const keys = members.map((member) => member.slice(0, member.indexOf('=')));
  const newest = members.filter((_, at) => keys.indexOf(keys[at] ?? '') === at);
  return newest.length === members.length ? header : newest.join(',');
}

/** For a request that has none, where nothing is traced: it joins what the logs say, and asks nobody to record it. */
export function newTraceparent(random: Random): string {
  const trace = random.id().replaceAll('-', '');
  return `00-${trace}-${trace.slice(16)}-00`;
}

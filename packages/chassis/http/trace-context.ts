import type { Random } from '../random.ts';

/**
 * Matches a W3C `traceparent`. Later versions may have more fields after the flags. Two headers joined by a comma are
 * both ignored.
 */
const TRACEPARENT = /^(?!ff)([0-9a-f]{2})-((?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16})-([0-9a-f]{2})(-[^,]*)?$/;
const FLAGS_AT = '00-'.length + 32 + 1 + 16 + 1;
const SAMPLED = 1;
/** The trace flag that marks a random trace id (Trace Context level 2). It is passed on along with the trace id. */
export const RANDOM_TRACE_ID = 2;
const TRACESTATE_MEMBER =
  /^[a-z0-9][a-z0-9_*/@-]{0,255}=[\x20-\x2b\x2d-\x3c\x3e-\x7e]{0,255}[\x21-\x2b\x2d-\x3c\x3e-\x7e]$/;
const MAX_TRACESTATE_MEMBERS = 32;
const REQUEST_ID = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$/;

export interface TraceContext {
  requestId: string;
  traceparent: string;
  /** The W3C `tracestate`, present only if the request's own `traceparent` is valid. */
  tracestate?: string;
}

/** Reads a request's id, generating one if it has none, and its W3C trace context, unless that is malformed. */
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
 * Normalises a `traceparent`; undefined if it is malformed. As the specification demands, unknown flags are cleared,
 * and a later version becomes 00, with its sampled flag only.
 */
export function parseTraceparent(header = ''): string | undefined {
  const [, version, ids, flags = '', more] = TRACEPARENT.exec(header) ?? [];
  if (version === undefined || (version === '00' && more !== undefined)) return undefined;
  const known = version === '00' ? SAMPLED | RANDOM_TRACE_ID : SAMPLED;
  return `00-${ids}-0${parseInt(flags, 16) & known}`;
}

/** Writes a `traceparent` of version 00. */
export function formatTraceparent(span: { traceId: string; spanId: string; traceFlags: number }): string {
  return `00-${span.traceId}-${span.spanId}-0${span.traceFlags & (SAMPLED | RANDOM_TRACE_ID)}`;
}

/** Reads the sampled flag of a `traceparent`, whatever other flags are set; undefined if the text has no flags. */
export function isSampled(traceparent = ''): boolean | undefined {
  if (traceparent === '') return undefined;
  const flags = parseInt(traceparent.slice(FLAGS_AT, FLAGS_AT + 2), 16);
  return Number.isNaN(flags) ? undefined : (flags & SAMPLED) !== 0;
}

/**
 * Normalises a `tracestate`; undefined if it is empty or malformed. Of several members with one key, the first is the
 * newest, and stays.
 */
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

/**
 * Creates an unsampled `traceparent` for a request that has none while tracing is off. It still correlates log lines.
 */
export function newTraceparent(random: Random): string {
  const traceId = random.id().replaceAll('-', '');
  return formatTraceparent({ traceId, spanId: traceId.slice(16), traceFlags: 0 });
}

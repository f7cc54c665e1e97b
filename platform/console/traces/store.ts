import { REQUEST_ID } from '@tradewind/chassis/http/spans.ts';
import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import { CORRELATION_ID } from './attributes.ts';

export interface TraceLimits {
  traces: number;
  /** The approximate memory limit for all spans together. */
  bytes: number;
}

/** The spans of the traces that the console shows for one id. */
export interface TraceView {
  spans: FinishedSpan[];
  /** The number of spans, over all traces, that were dropped to make room. */
  dropped: number;
}

export interface TraceSummary {
  traceId: string;
  /** The name of the trace's first span. */
  name: string;
  /** When the trace started, in epoch milliseconds. */
  startedAt: number;
  endedAt: number;
  services: string[];
  correlationIds: string[];
  failed: boolean;
  /** The highest status of its requests, if one has failed. */
  status?: number | undefined;
  /** Further texts by which a search finds the trace: paths, statuses, callers, errors, and the `instance` of a problem. */
  terms: string[];
}

interface Trace {
  spans: FinishedSpan[];
  bytes: number;
  subjects: Set<string>;
}

const DEFAULTS: TraceLimits = { traces: 500, bytes: 16_000_000 };
/** The estimated memory of a span, apart from its strings. */
const SPAN_BYTES = 400;
const STATUS = 'http.response.status_code';
const MAX_TERM_LENGTH = 200;

/** Keeps the newest traces, and finds those of a correlation id, such as that of a saga. */
export class TraceStore {
  readonly #limits: TraceLimits;
  /**
   * The stored traces, oldest first. Those with a correlation id have their own limit, and so have the others that failed, so that
   * the many traces of read requests do not evict them.
   */
  readonly #traces = {
    correlated: new Map<string, Trace>(),
    failed: new Map<string, Trace>(),
    others: new Map<string, Trace>(),
  };
  readonly #bySubject = new Map<string, Set<string>>();
  #bytes = 0;
  #dropped = 0;

  constructor(limits: Partial<TraceLimits> = {}) {
    this.#limits = { ...DEFAULTS, ...limits };
  }

  add(span: FinishedSpan): void {
    const trace = this.#find(span.traceId);
    const bytes = sizeOf(span);
    trace.spans.push(span);
    trace.bytes += bytes;
    this.#bytes += bytes;
    const subject = span.attributes[CORRELATION_ID];
    if (typeof subject === 'string') this.#assign(span.traceId, trace, subject);
    if (span.error !== undefined && this.#traces.others.delete(span.traceId))
      this.#traces.failed.set(span.traceId, trace);
    this.#makeRoom();
  }

  /**
   * Returns all stored spans for an id, in order of time.
   * @param id a trace id, the `instance` of a problem, or a correlation id, which may have several traces (a cancellation, say, has its own)
   */
  find(id: string): TraceView {
    const named = [...(this.#bySubject.get(id) ?? [id])].flatMap((each) => this.#get(each) ?? []);
    const spans = (named.length > 0 ? named : this.#ofRequest(id)).flatMap((trace) => trace.spans);
    return { spans: spans.sort((a, b) => a.startedAt - b.startedAt), dropped: this.#dropped };
  }

  /** Summarises the stored traces, unsorted. Those that have only log lines without an error are left out. */
  recent(): TraceSummary[] {
    return Object.values(this.#traces)
      .flatMap((traces) => [...traces])
      .filter(([, { spans }]) => spans.some(({ logLevel, error }) => logLevel === undefined || error !== undefined))
      .map(summarize);
  }

  /** Returns all stored spans. Adding them in this order to an empty store gives the same traces. */
  spans(): FinishedSpan[] {
    return Object.values(this.#traces).flatMap((traces) => [...traces.values()].flatMap(({ spans }) => spans));
  }

  #get(id: string): Trace | undefined {
    const { correlated, failed, others } = this.#traces;
    return correlated.get(id) ?? failed.get(id) ?? others.get(id);
  }

  #ofRequest(id: string): Trace[] {
    const all = Object.values(this.#traces).flatMap((traces) => [...traces.values()]);
    return all.filter(({ spans }) => spans.some(({ attributes }) => attributes[REQUEST_ID] === id));
  }

  #find(id: string): Trace {
    const known = this.#get(id);
    if (known) return known;
    const trace = { spans: [], bytes: 0, subjects: new Set<string>() };
    this.#traces.others.set(id, trace);
    return trace;
  }

  #assign(id: string, trace: Trace, subject: string): void {
    if (trace.subjects.has(subject)) return;
    trace.subjects.add(subject);
    this.#traces.others.delete(id);
    this.#traces.failed.delete(id);
    this.#traces.correlated.set(id, trace);
    const traces = this.#bySubject.get(subject);
    if (traces) traces.add(id);
    else this.#bySubject.set(subject, new Set([id]));
  }

  #makeRoom(): void {
    const { correlated, failed, others } = this.#traces;
    const { traces, bytes } = this.#limits;
    for (const kept of [others, failed, correlated])
      while (kept.size > traces || (kept.size > 0 && this.#bytes > bytes)) this.#drop(kept);
  }

  /** Evicts the oldest trace. */
  #drop(from: Map<string, Trace>): void {
    for (const [id, { spans, bytes, subjects }] of from) {
      from.delete(id);
      this.#bytes -= bytes;
      this.#dropped += spans.length;
      for (const subject of subjects) {
        const traces = this.#bySubject.get(subject);
        traces?.delete(id);
        if (traces?.size === 0) this.#bySubject.delete(subject);
      }
      return;
    }
  }
}

function summarize([traceId, { spans, subjects }]: [string, Trace]): TraceSummary {
  const byTime = spans.toSorted((a, b) => a.startedAt - b.startedAt);
  // The root span is found by its parent id, since by time alone a span may seem to begin just before its parent.
  const ids = new Set(spans.map(({ spanId }) => spanId));
  const roots = byTime.filter(({ parentId = '' }) => !ids.has(parentId));
  const root = roots.find(({ logLevel }) => logLevel === undefined) ?? roots[0];
  const status = spans.reduce((most, { attributes }) => Math.max(most, Number(attributes[STATUS]) || 0), 0);
  return {
    traceId,
    name: root?.name ?? '',
    startedAt: byTime[0]?.startedAt ?? 0,
    endedAt: spans.reduce((end, { startedAt, duration }) => Math.max(end, startedAt + duration), 0),
    services: [...new Set(byTime.map(({ service }) => service))],
    correlationIds: [...subjects],
    failed: spans.some(({ error }) => error !== undefined),
    ...(status >= 400 && { status }),
    terms: [...new Set(spans.flatMap(termsOf))],
  };
}

function termsOf({ attributes, caller, error }: FinishedSpan): string[] {
  const terms = [
    attributes['url.path'],
    attributes[STATUS],
    attributes[REQUEST_ID],
    caller && describePrincipal(caller),
    error,
  ];
  return terms.flatMap((term) => (term === undefined ? [] : String(term).slice(0, MAX_TERM_LENGTH)));
}

function sizeOf({ name, error = '', attributes }: FinishedSpan): number {
  let characters = name.length + error.length;
  for (const [key, value] of Object.entries(attributes))
    characters += key.length + (typeof value === 'string' ? value.length : 8);
  return SPAN_BYTES + 2 * characters;
}

import { lookup } from 'node:dns/promises';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { mountTraceEndpoint } from '@tradewind/console/traces/mount.ts';
import { TraceStore, type TraceSummary, type TraceView } from '@tradewind/console/traces/store.ts';
import type { Express } from 'express';

export interface TraceIntakeOptions {
  host: string;
  /** The port to listen on; 0 picks a free one. */
  port: number;
  /** The `host:port` of a DNS name that resolves to all consoles. */
  peers?: string | undefined;
}

const ANSWERS_WITHIN_MS = 1_000;

/**
 * Receives traces from a collector on a separate port, so that senders reach neither the console nor its tokens. With
 * several consoles, each gets a part of the spans, and asks the others for theirs on that port.
 */
export class TraceIntake {
  readonly #options: TraceIntakeOptions;
  readonly #store = new TraceStore();
  #listening: ListeningServer | undefined;

  constructor(options: TraceIntakeOptions) {
    this.#options = options;
  }

  /** The origin at which the intake listens, without a trailing slash. */
  get url(): string | undefined {
    return this.#listening?.url;
  }

  async start(): Promise<void> {
    const { host, port } = this.#options;
    const nothing = { status: 404, headers: {}, body: '' };
    this.#listening = await listen(() => Promise.resolve(nothing), {
      host,
      port,
      clock,
      mounts: (app) => this.#mount(app),
    });
  }

  async stop(): Promise<void> {
    await this.#listening?.stop();
  }

  /** Collects the spans of a trace or a correlation id from all consoles. */
  async find(id: string): Promise<TraceView> {
    return mergeViews([
      this.#store.find(id),
      ...(await this.#askPeers<TraceView>(`/traces/${encodeURIComponent(id)}`)),
    ]);
  }

  /** Returns the newest traces of all consoles. */
  async recent(): Promise<TraceSummary[]> {
    const all = [...this.#store.recent(), ...(await this.#askPeers<TraceSummary[]>('/traces')).flat()];
    return [...Map.groupBy(all, ({ traceId }) => traceId).values()].map((parts) => parts.reduce(mergeSummaries));
  }

  /** Fetches a path from all consoles. One that does not answer is left out. */
  async #askPeers<T>(path: string): Promise<T[]> {
    const answers = await Promise.all((await findOrigins(this.#options.peers)).map((origin) => ask<T>(origin + path)));
    return answers.filter((answer) => answer !== undefined);
  }

  #mount(app: Express): void {
    mountTraceEndpoint(app, this.#store);
    app.get('/traces', (_request, response) => void response.json(this.#store.recent()));
    app.get('/traces/:id', ({ params }, response) => void response.json(this.#store.find(params.id)));
  }
}

/** Resolves the peers' DNS name, and returns an origin for each address. */
async function findOrigins(peers: string | undefined): Promise<string[]> {
  if (peers === undefined) return [];
  const [host = '', port] = peers.split(':');
  const found = await lookup(host, { all: true }).catch(() => []);
  return found.map(({ address, family }) => `http://${family === 6 ? `[${address}]` : address}:${port}`);
}

async function ask<T>(url: string): Promise<T | undefined> {
  try {
    const answer = await fetch(url, { signal: AbortSignal.timeout(ANSWERS_WITHIN_MS) });
    return answer.ok ? ((await answer.json()) as T) : undefined;
  } catch {
    return undefined;
  }
}

/** Merges two summaries of one trace, since two consoles may each have some of its spans. */
function mergeSummaries(one: TraceSummary, other: TraceSummary): TraceSummary {
  return {
    ...(one.startedAt <= other.startedAt ? one : other),
    endedAt: Math.max(one.endedAt, other.endedAt),
    services: [...new Set([...one.services, ...other.services])],
    correlationIds: [...new Set([...one.correlationIds, ...other.correlationIds])],
    failed: one.failed || other.failed,
    status: one.status ?? other.status,
    terms: [one.terms, other.terms].flat(),
  };
}

/**
 * Merges spans without duplicates: a console also queries its own address, and a collector may resend a span elsewhere.
 */
function mergeViews(views: TraceView[]): TraceView {
  const spans = new Map(views.flatMap((view) => view.spans).map((span) => [span.spanId, span]));
  return {
    spans: [...spans.values()].sort((a, b) => a.startedAt - b.startedAt),
    dropped: Math.max(...views.map(({ dropped }) => dropped)),
  };
}

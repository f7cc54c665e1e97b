import { lookup } from 'node:dns/promises';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { mountTraceEndpoint } from '@tradewind/console/traces/mount.ts';
import { TraceStore, type TraceSummary, type TraceView } from '@tradewind/console/traces/store.ts';
import type { Express } from 'express';

export interface TraceIntakeOptions {
  host: string;
  /** 0 picks a free one. */
  port: number;
  /** `host:port` of a name with the addresses of all consoles. */
  peers?: string | undefined;
}

const ANSWERS_WITHIN_MS = 1_000;

/**
 * Takes traces from a collector, at a port of its own: who may send them gets neither the console nor its tokens. If there are several
 * consoles, each gets a part of the spans, and asks the others for theirs at that port.
 */
export class TraceIntake {
  readonly #options: TraceIntakeOptions;
  readonly #store = new TraceStore();
  #listening: ListeningServer | undefined;

  constructor(options: TraceIntakeOptions) {
    this.#options = options;
  }

  /** Where it listens, without a slash at the end. */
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

  /** All that the consoles know of a trace or a correlation id. */
  async find(id: string): Promise<TraceView> {
    return mergeViews([
      this.#store.find(id),
      ...(await this.#askPeers<TraceView>(`/traces/${encodeURIComponent(id)}`)),
    ]);
  }

  /** The newest traces of all consoles. */
  async recent(): Promise<TraceSummary[]> {
    const all = [...this.#store.recent(), ...(await this.#askPeers<TraceSummary[]>('/traces')).flat()];
    return [...Map.groupBy(all, ({ traceId }) => traceId).values()].map((parts) => parts.reduce(mergeSummaries));
  }

  /** A console that does not answer is left out. */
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

/** Of each address that the name has. */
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

/** Two consoles may each have some spans of a trace. */
function mergeSummaries(one: TraceSummary, other: TraceSummary): TraceSummary {
  return {
    ...(one.startedAt <= other.startedAt ? one : other),
    endedAt: Math.max(one.endedAt, other.endedAt),
    services: [...new Set([...one.services, ...other.services])],
    correlationIds: [...new Set([...one.correlationIds, ...other.correlationIds])],
    failed: one.failed || other.failed,
  };
}

/** Each span once: a console finds its own address among the others', and a collector may send one again elsewhere. */
function mergeViews(views: TraceView[]): TraceView {
  const spans = new Map(views.flatMap((view) => view.spans).map((span) => [span.spanId, span]));
  return {
    spans: [...spans.values()].sort((a, b) => a.startedAt - b.startedAt),
    dropped: Math.max(...views.map(({ dropped }) => dropped)),
  };
}

import type { Registry } from 'prom-client';
import { registerTallied, type Tally } from '../tallied-metrics.ts';
import { TracedHistogram } from '../traced-histogram.ts';

export interface AnsweredRequest {
  route: string;
  method: string;
  status: number;
  ms: number;
  traceparent: string | undefined;
}

const IN_FLIGHT = 'http_requests_in_flight';
const COUNTER = 'http_requests_total';
const DURATION = 'http_request_duration_seconds';
const SECONDS = [0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10];

/**
 * Counts and times requests by service and route template. Services in one process may share a registry.
 * @returns a function to call when a request arrives, which returns one to call with its response.
 */
export function createRequestMetrics(registry: Registry, service: string): () => (seen: AnsweredRequest) => void {
  const observe = createAnswerMetrics(registry, service);
  const help = 'HTTP requests that came and are not answered yet.';
  const inFlight = registerTallied('gauge', { name: IN_FLIGHT, help, labelNames: ['service'] }, registry)({ service });
  const answered = (seen: AnsweredRequest): void => {
    inFlight.value -= 1;
    observe(seen);
  };
  return () => {
    inFlight.value += 1;
    return answered;
  };
}

/** The series of one route, method and status. */
interface Series {
  method: string;
  status: number;
  count: Tally;
  time(seconds: number, traceparent?: string): void;
}

function createAnswerMetrics(registry: Registry, service: string): (seen: AnsweredRequest) => void {
  const countOf = registerTallied(
    'counter',
    { name: COUNTER, help: 'HTTP requests answered.', labelNames: ['service', 'route', 'method', 'status'] },
    registry,
  );
  const histogram = new TracedHistogram(
    {
      name: DURATION,
      help: 'Time to answer an HTTP request.',
      labelNames: ['service', 'route', 'method'],
      buckets: SECONDS,
    },
    registry,
  );
  const byRoute = new Map<string, Series[]>();
  const seriesOf = ({ route, method, status }: AnsweredRequest): Series => {
    const known = byRoute.get(route) ?? [];
    for (const each of known) if (each.status === status && each.method === method) return each;
    const count = countOf({ service, route, method, status: String(status) });
    const series = { method, status, count, time: histogram.labels({ service, route, method }) };
    byRoute.set(route, [...known, series]);
    return series;
  };
  return (seen) => {
    const { count, time } = seriesOf(seen);
    count.value += 1;
    time(seen.ms / 1000, seen.traceparent);
  };
}

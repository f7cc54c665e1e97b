import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

/** The window of a rate in seconds, where a dashboard leaves that to Grafana. It spans several scrapes. */
const RATE_S = 5;

export interface Series {
  labels: Record<string, string>;
  /** The series' samples, each a time in epoch seconds and a value. */
  points: [at: number, value: number][];
}

interface Answer {
  status: string;
  error?: string;
  data?: { result: { metric: Record<string, string>; value?: [number, string]; values?: [number, string][] }[] };
}

/** A Prometheus that a test starts on loopback, and that scrapes a local platform every second. */
export interface Prometheus {
  readonly url: string;
  /** Series of a dashboard's expression now, or in the last `seconds`; those without a number are left out. */
  query(expression: string, seconds?: number): Promise<Series[]>;
  /** Returns the trace ids of a histogram's exemplars from the last minute. */
  findTraces(histogram: string): Promise<string[]>;
  stop(): Promise<void>;
}

/**
 * Starts a Prometheus.
 * @param data the platform's data folder, whose configuration it takes
 */
export async function startPrometheus(data: string): Promise<Prometheus> {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-prometheus-'));
  const [port = 0] = await findFreePorts(1);
  const config = path.join(data, 'prometheus-test.yml');
  writeFileSync(config, readFileSync(path.join(data, 'prometheus.yml'), 'utf8').replaceAll(': 5s', ': 1s'));
  const origin = `http://127.0.0.1:${port}`;
  const server = spawn(
    'prometheus',
    [
      `--config.file=${config}`,
      `--storage.tsdb.path=${path.join(folder, 'data')}`,
      `--web.listen-address=127.0.0.1:${port}`,
      '--log.level=error',
      '--enable-feature=exemplar-storage',
    ],
    { stdio: ['ignore', 'ignore', 'inherit'] },
  );
  const ended = once(server, 'exit');
  const isReady = () =>
    fetch(`${origin}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  const stop = async () => {
    server.kill();
    await ended;
    rmSync(folder, { recursive: true });
  };
  await waitUntil('Prometheus is ready', isReady, { withinMs: 20_000 }).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return {
    url: origin,
    query: (expression, seconds) => askPrometheus(origin, expression, seconds),
    findTraces: (histogram) => findTraces(origin, histogram),
    stop,
  };
}

export async function findTraces(origin: string, histogram: string): Promise<string[]> {
  const now = Date.now() / 1_000;
  const body = new URLSearchParams({ query: `${histogram}_bucket`, start: String(now - 60), end: String(now) });
  const answer = await fetch(`${origin}/api/v1/query_exemplars`, { method: 'POST', body });
  const { data } = (await answer.json()) as { data: { exemplars: { labels: { trace_id: string } }[] }[] };
  return data.flatMap(({ exemplars }) => exemplars.map(({ labels }) => labels.trace_id));
}

/** Runs a query as `Prometheus.query` does, against any Prometheus. */
async function askPrometheus(origin: string, expression: string, seconds: number | undefined): Promise<Series[]> {
  const now = Date.now() / 1_000;
  const query = expression.replaceAll('$__rate_interval', `${RATE_S}s`).replaceAll(/\$(namespace|service)/g, '.*');
  const range: Record<string, string> =
    seconds === undefined ? {} : { start: String(now - seconds), end: String(now), step: '1' };
  const answer = await fetch(`${origin}/api/v1/query${seconds === undefined ? '' : '_range'}`, {
    method: 'POST',
    body: new URLSearchParams({ query, ...range }),
  });
  const { status, error, data } = (await answer.json()) as Answer;
  if (status !== 'success') throw new Error(`${error}: ${query}`);
  return (data?.result ?? [])
    .map(({ metric: labels, value, values = value ? [value] : [] }) => ({
      labels,
      points: values
        .map(([at, text]): [number, number] => [at, Number(text)])
        .filter(([, each]) => !Number.isNaN(each)),
    }))
    .filter(({ points }) => points.length > 0);
}

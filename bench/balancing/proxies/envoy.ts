import { spawn } from 'node:child_process';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import type { Replica } from '../upstream/replica.ts';
import { end, waitUntilServing, type Proxy, type ProxyOptions } from './proxy.ts';

const POLICY = { 'round-robin': 'ROUND_ROBIN', 'least-connections': 'LEAST_REQUEST', 'ip-hash': 'MAGLEV' };
const FLUSH_MS = 50;

/**
 * Starts Envoy with the same health checks as our gateway. It ejects a host at the first error, and retries on another
 * host, as Envoy's documentation on retries and outlier detection advises. `per_try_timeout` retries a request whose
 * host hangs.
 */
export async function startEnvoy({
  replicas,
  folder,
  capacity,
  watched = false,
  balancing = 'round-robin',
}: ProxyOptions): Promise<Proxy> {
  const [port = 0, adminPort = 0] = await findFreePorts(2);
  const file = path.join(folder, `envoy-${port}.json`);
  const log = path.join(folder, `envoy-${port}.log`);
  writeFileSync(
    file,
    JSON.stringify(
      configuration(replicas, {
        port,
        adminPort,
        log: watched ? log : undefined,
        policy: POLICY[balancing],
        limited: capacity !== undefined,
      }),
    ),
  );
  const output = openSync(`${log}.own`, 'a');
  const flags = ['--concurrency', '1', '--use-dynamic-base-id', '--file-flush-interval-msec', String(FLUSH_MS)];
  const child = spawn('envoy', ['-c', file, '--log-level', 'error', ...flags], { stdio: ['ignore', output, output] });
  const origin = `http://127.0.0.1:${port}`;
  await waitUntilServing(child, origin, 'Envoy');
  return {
    origin,
    pid: child.pid ?? 0,
    async active() {
      const statistics = await (await fetch(`http://127.0.0.1:${adminPort}/stats?filter=membership_healthy`)).text();
      return Number(/^cluster\.service\.membership_healthy: (\d+)/m.exec(statistics)?.[1] ?? 0);
    },
    async lastLost(_, since) {
      await sleep(3 * FLUSH_MS);
      return lastRetried(readFileSync(log, 'utf8'), since);
    },
    stop: () => end(child),
  };
}

/** Finds the last retried request in the access log, whose lines have microseconds, attempts and status. */
function lastRetried(log: string, since: number): number | undefined {
  const times = [...log.matchAll(/^(\d+) (\d+) (\d+)$/gm)]
    .filter(([, , attempts, status]) => Number(attempts) > 1 || Number(status) >= 500 || Number(status) === 0)
    .map(([, micros]) => Number(micros) / 1_000)
    .filter((at) => at >= since);
  return times.length ? Math.max(...times) : undefined;
}

const typed = (type: string, more: object = {}) => ({
  typed_config: { '@type': `type.googleapis.com/${type}`, ...more },
});
const socket = (port: number) => ({ socket_address: { address: '127.0.0.1', port_value: port } });

interface Settings {
  port: number;
  adminPort: number;
  log: string | undefined;
  policy: string;
  /** Whether Envoy limits the requests in flight, adaptively. */
  limited: boolean;
}

function configuration(replicas: Replica[], { port, adminPort, log, policy, limited }: Settings): object {
  return {
    admin: { address: socket(adminPort) },
    static_resources: {
      listeners: [
        { name: 'public', address: socket(port), filter_chains: [{ filters: [connectionManager(log, limited)] }] },
      ],
      clusters: [cluster(replicas, policy)],
    },
  };
}

/** The adaptive concurrency filter, configured as in Envoy's documentation. */
const adaptiveConcurrency = {
  name: 'adaptive_concurrency',
  ...typed('envoy.extensions.filters.http.adaptive_concurrency.v3.AdaptiveConcurrency', {
    gradient_controller_config: {
      sample_aggregate_percentile: { value: 90 },
      concurrency_limit_params: { concurrency_update_interval: '0.1s' },
      min_rtt_calc_params: { jitter: { value: 10 }, interval: '60s', request_count: 50 },
    },
  }),
};

function connectionManager(log: string | undefined, limited: boolean): object {
  const route = {
    cluster: 'service',
    timeout: '10s',
    hash_policy: [{ header: { header_name: 'x-forwarded-for' } }],
    retry_policy: {
      retry_on: 'connect-failure,refused-stream,reset,5xx',
      num_retries: 3,
      per_try_timeout: '0.5s',
      retry_back_off: { base_interval: '0.001s', max_interval: '0.01s' },
      retry_host_predicate: [
        {
          name: 'envoy.retry_host_predicates.previous_hosts',
          ...typed('envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate'),
        },
      ],
      host_selection_retry_max_attempts: 5,
    },
  };
  return {
    name: 'http',
    ...typed('envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager', {
      stat_prefix: 'public',
      access_log: log === undefined ? [] : [accessLog(log)],
      route_config: { virtual_hosts: [{ name: 'all', domains: ['*'], routes: [{ match: { prefix: '/' }, route }] }] },
      http_filters: [
        ...(limited ? [adaptiveConcurrency] : []),
        { name: 'router', ...typed('envoy.extensions.filters.http.router.v3.Router') },
      ],
    }),
  };
}

function accessLog(path: string): object {
  const inline_string = '%START_TIME(%s%6f)% %UPSTREAM_REQUEST_ATTEMPT_COUNT% %RESPONSE_CODE%\n';
  const log_format = { text_format_source: { inline_string } };
  return { name: 'file', ...typed('envoy.extensions.access_loggers.file.v3.FileAccessLog', { path, log_format }) };
}

function cluster(replicas: Replica[], policy: string): object {
  const many = 100_000;
  return {
    name: 'service',
    connect_timeout: '1s',
    lb_policy: policy,
    // The merge window is off, since by default ejections wait up to 1 s.
    common_lb_config: { healthy_panic_threshold: { value: 30 }, update_merge_window: '0s' },
    circuit_breakers: {
      thresholds: [{ max_connections: many, max_pending_requests: many, max_requests: many, max_retries: many }],
    },
    health_checks: [
      {
        timeout: '0.5s',
        interval: '0.25s',
        no_traffic_interval: '0.25s',
        unhealthy_threshold: 2,
        healthy_threshold: 1,
        http_health_check: { path: '/health/ready' },
      },
    ],
    outlier_detection: {
      interval: '0.25s',
      base_ejection_time: '1s',
      max_ejection_time: '1s',
      max_ejection_percent: 70,
      split_external_local_origin_errors: true,
      consecutive_local_origin_failure: 1,
      enforcing_consecutive_local_origin_failure: 100,
      successful_active_health_check_uneject_host: false,
      enforcing_success_rate: 0,
      enforcing_local_origin_success_rate: 0,
    },
    load_assignment: {
      cluster_name: 'service',
      endpoints: [{ lb_endpoints: replicas.map((each) => ({ endpoint: { address: socket(each.port) } })) }],
    },
  };
}

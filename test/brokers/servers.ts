import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { startKafka, startRabbit } from './containers.ts';

/** The servers that all tests of a run share: each test has names of its own. */
export interface SharedServers {
  kafka: string[];
  rabbit: { url: string; management: string };
}

const VARIABLE = 'TRADEWIND_TEST_BROKERS';

/** The deprecated features that RabbitMQ is told to refuse, so that any test that uses one fails. */
const NOTHING_DEPRECATED = `#{${[
  'amqp_address_v1',
  'global_qos',
  'management_metrics_collection',
  'queue_master_locator',
  'transient_nonexcl_queues',
]
  .map((feature) => `${feature}=>false`)
  .join()}}`;

/**
 * Starts the shared brokers with short check intervals, so that tests see retention and fresh queue statistics quickly.
 */
export async function startServers(): Promise<() => Promise<void>> {
  await docker('version');
  const [kafka, rabbit] = await Promise.all([
    startKafka({
      'log.retention.check.interval.ms': '500',
      'log.initial.task.delay.ms': '500',
      'file.delete.delay.ms': '1000',
    }),
    startRabbit({
      collect_statistics_interval: 500,
      quorum_tick_interval: 500,
      permit_deprecated_features: NOTHING_DEPRECATED,
    }),
  ]);
  process.env[VARIABLE] = JSON.stringify({
    kafka: kafka.brokers,
    rabbit: { url: rabbit.url, management: rabbit.management },
  } satisfies SharedServers);
  return async () => void (await Promise.all([kafka.remove(), rabbit.remove()]));
}

/** Returns the addresses of the shared servers, from within a test. */
export function sharedServers(): SharedServers {
  const text = process.env[VARIABLE];
  if (!text) throw new Error('tests of real brokers run by `make test-brokers`, which starts the servers for them');
  return JSON.parse(text) as SharedServers;
}

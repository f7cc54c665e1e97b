import { openKafkaLog, type KafkaLog, type KafkaLogOptions } from '@tradewind/log/kafka/log.ts';
import type { Log } from '@tradewind/log/port.ts';
import { openPostgresLog, type PostgresLog } from '@tradewind/log/postgres/log.ts';
import { requireSetting, type LogConfig } from './config.ts';
import { kafkaSecurityOf } from './kafka-security.ts';
import type { ServiceResources } from './resources.ts';

/**
 * Opens the log adapter that the settings name.
 * @throws CodedError `config-invalid` · `server-refused` · `server-unreachable` · `log-credentials-refused` ·
 * `log-forbidden`
 */
export function openLog(
  config: LogConfig,
  resources: ServiceResources,
  mayOpenOffline?: KafkaLogOptions['mayOpenOffline'],
): Promise<Log | KafkaLog> {
  const {
    watch,
    name,
    runtime: { clock, random, logger },
  } = resources;
  if (config.LOG === 'postgres') return openLogInPostgres(config, resources);
  const brokers = requireSetting(config, 'KAFKA_BROKERS')
    .split(',')
    .map((each) => each.trim());
  return resources.open('Kafka', () =>
    openKafkaLog({
      brokers,
      client: config.KAFKA_CLIENT,
      clientId: name,
      clock,
      random,
      logger,
      watch,
      mayOpenOffline,
      externalTopics: config.KAFKA_EXTERNAL_TOPICS?.match(/[^\s,]+/g) ?? [],
      ...kafkaSecurityOf(config),
    }),
  );
}

export function openLogInPostgres(config: LogConfig, resources: ServiceResources): Promise<PostgresLog> {
  const { wakeup, watch, runtime } = resources;
  const { clock, random, logger } = runtime;
  return resources.openDatabase(requireSetting(config, 'LOG_DATABASE_URL'), (url) =>
    openPostgresLog({ url, clock, random, wakeup, logger, watch }),
  );
}

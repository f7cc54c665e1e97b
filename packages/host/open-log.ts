import type { SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import { kafkaConfig } from '@tradewind/log/kafka/config.ts';
import { openKafkaLog, type KafkaLog, type KafkaLogOptions } from '@tradewind/log/kafka/log.ts';
import type { Log } from '@tradewind/log/port.ts';
import { openPostgresLog, type PostgresLog } from '@tradewind/log/postgres/log.ts';
import { toVariable } from '@tradewind/messages/names.ts';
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
  if (config.LOG === 'postgres') return openLogInPostgres(config, resources);
  const { watch } = resources;
  const externalTopics = config.KAFKA_EXTERNAL_TOPICS?.match(/[^\s,]+/g) ?? [];
  return resources.open('Kafka', () =>
    openKafkaLog({ ...kafkaOptionsOf(config, resources), watch, mayOpenOffline, externalTopics }),
  );
}

/**
 * Opens the cluster of a source, whose variables begin with the source's name. The caller closes it.
 * @throws as `openKafkaLog`
 */
export function openKafkaOf(source: string, settings: SettingValues, resources: ServiceResources): Promise<Log> {
  const config = Object.fromEntries(Object.keys(kafkaConfig).map((name) => [name, settings[toVariable(source, name)]]));
  return openKafkaLog(kafkaOptionsOf(config as LogConfig, resources));
}

function kafkaOptionsOf(config: LogConfig, { name, runtime: { clock, random, logger } }: ServiceResources) {
  const brokers = requireSetting(config, 'KAFKA_BROKERS')
    .split(',')
    .map((each) => each.trim());
  const { KAFKA_CLIENT: client, KAFKA_SESSION_MS: sessionMs } = config;
  return { brokers, client, sessionMs, clientId: name, clock, random, logger, ...kafkaSecurityOf(config) };
}

export function openLogInPostgres(config: LogConfig, resources: ServiceResources): Promise<PostgresLog> {
  const { wakeup, watch, runtime } = resources;
  const { clock, random, logger } = runtime;
  return resources.openDatabase(requireSetting(config, 'LOG_DATABASE_URL'), (url) =>
    openPostgresLog({ url, clock, random, wakeup, logger, watch }),
  );
}

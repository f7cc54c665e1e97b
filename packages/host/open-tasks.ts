import type { Tasks } from '@tradewind/tasks/port.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { openRabbitTasks } from '@tradewind/tasks/rabbitmq/tasks.ts';
import { reloadingAuthority } from './certificate-authority.ts';
import { requireSetting, type TasksConfig } from './config.ts';
import type { ServiceResources } from './resources.ts';

/**
 * Opens the work queue adapter that the settings name.
 * @throws CodedError `config-invalid` · `server-refused` · `server-unreachable` · `tasks-credentials-refused` ·
 * `tasks-forbidden`
 */
export function openTasks(config: TasksConfig, resources: ServiceResources): Promise<Tasks> {
  const {
    wakeup,
    watch,
    name,
    runtime: { clock, random, logger },
  } = resources;
  if (config.TASKS === 'postgres')
    return resources.openDatabase(requireSetting(config, 'TASKS_DATABASE_URL'), (url) =>
      openPostgresTasks({ url, clock, random, wakeup, logger, watch }),
    );
  const url = requireSetting(config, 'RABBITMQ_URL');
  return resources.open('RabbitMQ', () =>
    openRabbitTasks({
      url,
      name,
      clock,
      random,
      logger,
      watch,
      ...(config.RABBITMQ_CA_FILE !== undefined && {
        tls: reloadingAuthority('RABBITMQ_CA_FILE', config.RABBITMQ_CA_FILE),
      }),
    }),
  );
}

import type { System } from '@tradewind/core/systems/system.ts';
import { readWholeNumber } from '../os/read-whole-number.ts';
import { readLocalConfig, type LocalConfig } from '../running-system/local-config.ts';
import type { Listener } from './servers/accounts.ts';
import { defaultPorts, portVariables, type ServerPorts } from './servers/docker.ts';
import { parseListeners } from './servers/listeners.ts';

export interface ComposeConfig extends LocalConfig {
  project: string;
  ports: ServerPorts;
  kafkaClient: KafkaClient;
  listeners: Listener[];
}

export type KafkaClient = 'kafkajs' | 'platformatic';

/**
 * Reads PROJECT, KAFKA_CLIENT, LISTENERS, the ports of the servers, and the variables of `readLocalConfig`.
 * @throws Error with one line, for a user, when a variable is wrong.
 */
export function composeConfig(system: System, env: NodeJS.ProcessEnv): ComposeConfig {
  const port = (name: keyof ServerPorts) =>
    readWholeNumber(env, portVariables[name], { fallback: defaultPorts[name], low: 1, high: 65_535 });
  return {
    ...readLocalConfig(system, env),
    project: projectOf(env),
    ports: {
      kafka: port('kafka'),
      rabbitmq: port('rabbitmq'),
      management: port('management'),
      postgres: port('postgres'),
    },
    kafkaClient: kafkaClientOf(env),
    listeners: parseListeners(system, env.LISTENERS),
  };
}

export function projectOf(env: NodeJS.ProcessEnv): string {
  const name = env.PROJECT || 'tradewind';
  if (!/^[a-z0-9][a-z0-9_-]*$/.test(name))
    throw new Error(`PROJECT must be small letters, digits, - and _, not ${JSON.stringify(name)}`);
  return name;
}

function kafkaClientOf(env: NodeJS.ProcessEnv): KafkaClient {
  const client = env.KAFKA_CLIENT || 'kafkajs';
  if (client !== 'kafkajs' && client !== 'platformatic')
    throw new Error(`KAFKA_CLIENT must be kafkajs or platformatic, not ${JSON.stringify(client)}`);
  return client;
}

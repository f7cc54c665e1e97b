import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { projectOf } from './config.ts';
import { composeDown } from './servers/docker.ts';

/**
 * The script of `make down-compose`. It exits with 0 once containers, network and volumes are gone, and with 2 if they
 * could not be removed.
 */
try {
  const name = projectOf(process.env);
  await composeDown({ name }, { volumes: true });
  process.stderr.write(`Kafka, RabbitMQ and PostgreSQL of project ${name} are gone, with their data.\n`);
} catch (error) {
  process.stderr.write(`tradewind: ${errorMessage(error)}\n`);
  process.exitCode = 2;
}

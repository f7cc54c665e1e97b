import setUpPostgres from '../jest/global-setup.js';
import { startServers } from './servers.ts';

/** Starts the PostgreSQL of `npm test`, and a Kafka and a RabbitMQ in containers. */
export default async function setUp() {
  globalThis.tradewindTestBrokers = await startServers();
  await setUpPostgres();
}

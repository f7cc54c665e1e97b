import { readFileSync } from 'node:fs';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import type { PasswordCredentials } from '@tradewind/access/connection-info.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { topics } from '@tradewind/contracts/topology.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import { openKafkaLog } from '@tradewind/log/kafka/log.ts';
import { startupErrors } from '@tradewind/service-runner/errors.ts';
import { checkDatabase } from '@tradewind/service-runner/postgres/check-database.ts';
import { databaseNames } from '@tradewind/access/service-access.ts';
import type { ServerAccess } from './access.ts';
import { userNames } from './accounts.ts';
import { applyAcls } from './apply-acls.ts';
import { kafkaAcls } from './kafka.ts';

const WITHIN_MS = 60_000;
const AGAIN_MS = 250;

/**
 * Creates the topics and says who may use them, which only an administrator may; looks whether the databases are as expected.
 * @throws Error in one line
 */
export async function setUpServers({ caFile, database, brokers }: ServerAccess): Promise<void> {
  await Promise.all([
    setUpKafka(readFileSync(caFile, 'utf8'), brokers('admin')),
    // PostgreSQL keeps users in its volume; the others take them from files at each start.
    ...databaseNames.map((name) => retryTransientErrors(() => checkDatabase(database(name, 'ledger')))),
  ]).catch((error: unknown) => {
    if (!startupErrors.is(error, 'server-refused')) throw error;
    throw new Error(
      `${error.message} (the volumes may have been made with other passwords: make down-compose removes them)`,
      { cause: error },
    );
  });
}

async function setUpKafka(ca: string, { kafka: { brokers, username, password } }: PasswordCredentials): Promise<void> {
  const log = await retryTransientErrors(() =>
    openKafkaLog({
      brokers,
      clientId: 'set-up',
      tls: { ca },
      sasl: { mechanism: 'plain', username, password },
      clock,
      random,
    }),
  );
  try {
    await applyAcls({ brokers, ca, username, password }, kafkaAcls, userNames);
    await retryTransientErrors(() =>
      log.ensureTopics(Object.values(topics).map((name) => ({ name, partitions: PARTITIONS }))),
    );
  } finally {
    await log.close();
  }
}

/** A server that was just started may not answer at once. */
async function retryTransientErrors<T>(act: () => Promise<T>): Promise<T> {
  for (const end = clock.now() + WITHIN_MS; ; await clock.sleep(AGAIN_MS)) {
    try {
      return await act();
    } catch (error) {
      if (!isTransient(error) || clock.now() > end) throw error;
    }
  }
}

/** A topic that was just created may not be known everywhere. */
function isTransient(error: unknown): boolean {
  return error instanceof CodedError && (error.canRetry || error.code === 'topic-unknown');
}

import type { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import type { Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type { Pausable } from '../pause.ts';
import { lockOf } from './locks.ts';
import type { OneDatabase } from './open.ts';

const LOCK_NOT_AVAILABLE = '55P03';
/** How long the processes get to finish their work. Whatever still runs afterwards is refused, as after a crash. */
const STOP_WITHIN = '3s';

/** The pause has no time limit, since a command that hangs may go on at any moment. The server checks for the command's death even while it waits for a lock. */
const SETTINGS = { client_connection_check_interval: '500' };

/** Returns the conditions of each transaction of a service, which hold back even a process that has missed a pause. */
export function fenceOf(schema: string): Precondition[] {
  return [
    {
      holds: `pg_try_advisory_xact_lock_shared(${lockOf(schema, 'fence')})`,
      reason: 'a command has stopped the services',
    },
    { holds: `not exists (select from "${schema}".platform where moved is not null)`, reason: 'the system has moved' },
  ];
}

/**
 * Returns `pause` and `resume` for all processes on a database. A pause is a set of locks on a connection of its own, so it
 * ends when the command dies.
 */
export function requestPauses({ url, schema, session }: OneDatabase): Pausable {
  let client: StandardClient | undefined;
  const resume = async () => {
    await client?.end();
    client = undefined;
    // A process that misses the notice finds the locks free at its next poll.
    await session.announce('pause').catch(() => undefined);
  };
  const pause = async (own: StandardClient) => {
    const lock = (name: Parameters<typeof lockOf>[1], within: string) => tryLock(own, lockOf(schema, name), within);
    await own.openSession(SETTINGS);
    if (!(await lock('pause', '1s')))
      throw new Error('another command has stopped the services; wait until it has ended');
    await session.announce('pause');
    await lock('running', STOP_WITHIN);
    if (!(await lock('fence', '35s'))) throw new Error('a transaction of a service does not end');
  };
  return {
    async pause() {
      client = new StandardClient({ url, queryTimeoutMs: 0 });
      await pause(client).catch(async (error: unknown) => {
        await resume();
        throw error;
      });
    },
    resume,
  };
}

async function tryLock(client: PostgresClient, keys: string, within: string): Promise<boolean> {
  try {
    await client.query(`set local lock_timeout = '${within}'; select pg_advisory_lock(${keys})`);
    return true;
  } catch (error) {
    if (sqlstate(error) === LOCK_NOT_AVAILABLE) return false;
    throw error;
  }
}

import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import type { BrokerConnection } from './broker-connection.ts';
import { KafkaCluster } from './cluster.ts';
import { ConnectionPool } from './connection-pool.ts';
import { GroupSession } from './session.ts';

/** Starts a session with a broker that answers the requests of each connection in order, as Kafka does. */
function startSession({ commitMs, heartbeatMs }: { commitMs: number; heartbeatMs: number }) {
  const clock = new VirtualClock();
  const node = { id: 1, host: 'kafka', port: 9092 };
  const connect = async () => {
    let last: Promise<unknown> = Promise.resolve();
    const answer = async <T>(ms: number, response: T) => {
      await (last = last.then(() => clock.sleep(ms)));
      if (!connection.open) throw new Error('The connection was closed.');
      return response;
    };
    const connection: Partial<BrokerConnection> & { open: boolean } = {
      open: true,
      close: () => void (connection.open = false),
      findCoordinator: () => answer(0, { error: 'NONE' as const, node }),
      heartbeat: () => answer(heartbeatMs, { error: 'NONE' as const }),
      commit: () => answer(commitMs, []),
    };
    return connection as BrokerConnection;
  };
  const connections = new ConnectionPool({ clock, connect, connection: { clientId: 'test' } });
  const cluster = new KafkaCluster({ clock, connections, bootstrap: [node], tryMs: 5_000 });
  const session = new GroupSession({ cluster, clock, sessionMs: 6_000, rebalanceMs: 60_000 }, 'g', () => undefined);
  session.setIdentity('member', 1);
  void session.runHeartbeats();
  const commit = () => cluster.callCoordinator('g', (connection) => connection.commit(session.identity, []));
  return { clock, cluster, session, commit };
}

test('heartbeats do not wait behind a slow commit, also if the coordinator must be looked up', async () => {
  const { clock, cluster, session, commit } = startSession({ commitMs: 9_000, heartbeatMs: 1 });
  const committing = commit();
  await clock.sleep(500);
  cluster.forgetCoordinator('g');
  await clock.sleep(8_000);
  session.stop();
  expect(session.hasValidLease).toBe(true);
  await committing;
});

test('a late heartbeat does not make a commit fail', async () => {
  const { session, commit } = startSession({ commitMs: 5_000, heartbeatMs: 4_000 });
  await expect(commit().finally(() => session.stop())).resolves.toEqual([]);
});

import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { kafkaSecurityOf } from '@tradewind/host/kafka-security.ts';
import { KafkaLogs } from '@tradewind/log/conformance/kafka-logs.ts';
import { wrapForeign } from '@tradewind/log/foreign.ts';
import { kafkaConfig } from '@tradewind/log/kafka/config.ts';
import type { KafkaLogOptions } from '@tradewind/log/kafka/log.ts';
import { z } from 'zod';
import { Bed } from '../bed/bed.ts';
import { installProject } from '../bed/install.ts';
import { launch } from '../bed/launch.ts';
import { startOauthKafka } from '../brokers/oauth-kafka.ts';
import { sharedServers } from '../brokers/servers.ts';
import { waitUntil } from '../harness/wait-until.ts';

const SYSTEM = `
  import { contract, get, service, source, system, view, z } from 'tradewind';
  const tracking = contract('tracking', { events: { Scanned: z.object({ by: z.string(), id: z.string() }) } });
  const sources = ['granted', 'own'].map((by) => source(tracking, by, {
    topic: 'scans', record: z.object({ id: z.string() }), id: (_, { position }) => position, key: 'by',
    handle: ({ id }) => tracking.Scanned({ by, id }),
  }));
  const seen = view('seen', {
    from: [tracking], row: z.object({ ids: z.array(z.string()) }), key: 'by',
    on: { Scanned: (row, { id }) => ({ ids: [...(row?.ids ?? []), id] }) },
  });
  export default system('depot', { services: [service(tracking, [...sources, seen, get('/seen', seen)])] });`;

const MODULE = `
  export default async ({ signal }: { signal: AbortSignal }) => {
    const request = { headers: { authorization: 'Basic ' + btoa('own:s3%3Acr%26t') }, body: 'grant_type=client_credentials&scope=kafka' };
    const answer = await (await fetch(process.env.ISSUER, { method: 'POST', signal, ...request })).json();
    return { token: answer.access_token, expiresAt: Date.now() + answer.expires_in * 1000 };
  };`;

const CLIENTS = ['kafkajs', 'platformatic'] as const;
const bed = new Bed('oauth');
let kafka: Awaited<ReturnType<typeof startOauthKafka>>;
const logs = new KafkaLogs(() => ({ brokers: kafka.brokers }));

beforeAll(async () => {
  kafka = await startOauthKafka();
  bed.defer(kafka.remove);
});
afterAll(() => logs.close().then(() => bed.close()));

const credentialsOf = (client: string) => ({
  KAFKA_BROKERS: kafka.brokers.join(),
  KAFKA_MECHANISM: 'oauthbearer',
  KAFKA_OAUTH_TOKEN_URL: kafka.tokenUrl,
  KAFKA_OAUTH_SCOPE: 'kafka',
  KAFKA_OAUTH_EXTENSIONS: 'logicalCluster=one,identityPoolId=two',
  KAFKA_USERNAME: client,
  KAFKA_PASSWORD: 's3:cr&t',
});

async function open(options: Partial<KafkaLogOptions>, settings: object = {}) {
  return logs.open({
    ...options,
    ...kafkaSecurityOf(z.object(kafkaConfig).parse({ ...credentialsOf('log'), ...settings })),
  });
}

describe.each(CLIENTS)('with %s', (client) => {
  test.each([
    [{ KAFKA_PASSWORD: 'wrong' }, 'log-credentials-refused', '401 and invalid_client'],
    [{ KAFKA_OAUTH_SCOPE: 'other' }, 'log-credentials-refused', 'refused the token: {"status":"insufficient_scope"'],
    [{ KAFKA_OAUTH_TOKEN_URL: undefined }, 'config-invalid', 'needs either'],
    [{ KAFKA_MECHANISM: undefined }, 'config-invalid', 'must be oauthbearer'],
  ])('%p fails with %s, and says why', async (settings, code, why) => {
    await expect(open({ client }, settings)).rejects.toMatchObject({ code, message: expect.stringContaining(why) });
  });

  test('a broker without the mechanism says so', async () => {
    await expect(open({ client, brokers: sharedServers().kafka })).rejects.toThrow('does not offer the SASL mechanism');
  });
});

test('the installed package reads, and the log publishes, across three lives of a token', async () => {
  const counters: (() => { lost: number })[] = [];
  const writers = await Promise.all(
    CLIENTS.map((client) => open({ client, watch: (_, count) => counters.push(count) })),
  );
  await writers[0]!.ensureTopics([{ name: 'scans', partitions: 1 }]);
  const project = await installProject(bed, {
    env: {
      ...Object.fromEntries(
        Object.entries(credentialsOf('granted')).map(([name, value]) => [`GRANTED_${name}`, value]),
      ),
      OWN_KAFKA_BROKERS: kafka.brokers.join(),
      OWN_KAFKA_CLIENT: 'platformatic',
      OWN_KAFKA_MECHANISM: 'oauthbearer',
      OWN_KAFKA_OAUTH_MODULE: 'token.ts',
      ISSUER: kafka.tokenUrl,
    },
  });
  project.write('package.json', '{ "type": "module" }');
  project.write('system.ts', SYSTEM);
  project.write('token.ts', MODULE);
  const operator = await (await launch(project, 'serve')).connect();
  const ids: string[] = [];
  // Tokens overlap by half at most, so six of them span over three whole lives.
  for (; Math.min(kafka.expired('granted'), kafka.expired('own')) < 6; await sleep(200)) {
    const id = `scan-${ids.length}`;
    ids.push(id);
    await writers[ids.length % 2]!.publish('scans', [wrapForeign(id, { key: null, value: null, headers: [], at: 0 })]);
  }
  const seen = async () => (await operator.call<{ items: { ids: string[] }[] }>('/seen')).items.map((row) => row.ids);
  await waitUntil('the last record', async () => (await seen()).flat().length >= 2 * ids.length);
  expect(await seen()).toEqual([ids, ids]);
  expect(counters.map((count) => count().lost)).toEqual([0, 0]);
}, 600_000);

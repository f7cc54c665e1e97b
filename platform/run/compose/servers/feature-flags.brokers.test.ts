import { expect, test } from '@jest/globals';
import { startRabbit } from '../../../../test/brokers/containers.ts';
import { enableFeatureFlags } from './feature-flags.ts';

test('data that an older version left without features use them all, and open again', async () => {
  const server = await startRabbit({}, ['-e', 'RABBITMQ_FEATURE_FLAGS=']);
  const unused = async () =>
    (await server.exec('rabbitmqctl', '--quiet', 'list_feature_flags', 'name', 'state', 'stability'))
      .split('\n')
      .filter((line) => /\tdisabled\tstable$/.test(line));
  try {
    expect(await unused()).not.toEqual([]);
    await enableFeatureFlags(server);
    expect(await unused()).toEqual([]);
    await server.restart();
    await enableFeatureFlags(server);
    expect(await unused()).toEqual([]);
  } finally {
    await server.remove();
  }
});

import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { Registry } from 'prom-client';
import { ErasureJournal } from '@tradewind/privacy/erasure-journal.ts';
import { Keyring } from '@tradewind/privacy/keyring.ts';
import { memoryKeyStore } from '@tradewind/privacy/keys/memory/store.ts';

test('an erasure that a part has met before the start still reaches the journal', async () => {
  const runtime = { clock, random, logger: systemLogger({ level: 'silent' }), metrics: new Registry() };
  const store = memoryEventStore({ topic: 'inn', name: 'inn', clock, wakeup: localWakeup() });
  const [keys, journal] = [memoryKeyStore(), new ErasureJournal(store, 'inn', runtime)];
  const erasure = { subject: 'ada', by: 'olga', at: '2027-01-01T00:00:00.000Z' };
  await keys.erase([erasure]);
  const keyring = new Keyring(keys, journal, runtime);
  await keyring.stateOf('ada');
  keyring.start(true);
  await keyring.stop();
  expect(await journal.read()).toEqual([erasure]);
});

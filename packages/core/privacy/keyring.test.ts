import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { Registry } from 'prom-client';
import { ErasureJournal } from './erasure-journal.ts';
import { Keyring } from './keyring.ts';
import { memoryKeyStore } from './keys/memory/store.ts';

const runtime = { clock, random, logger: systemLogger({ level: 'silent' }), metrics: new Registry() };

test('an erasure that a part has met before the start still reaches the journal', async () => {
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

test('a new erasure is learned without reading the earlier ones, and one with an earlier time is not missed', async () => {
  const [store, keys] = [
    memoryEventStore({ topic: 'inn', name: 'inn', clock, wakeup: localWakeup() }),
    memoryKeyStore(),
  ];
  const onDay = (day: number) => ({ subject: `p-${day}`, by: 'olga', at: new Date(day * 86_400_000).toISOString() });
  let rows = 0;
  const load: typeof store.load = (wanted) => store.load(wanted).then((all) => ((rows += all[0]!.events.length), all));
  const erasures: typeof keys.erasures = (since) => keys.erasures(since).then((all) => ((rows += all.length), all));
  const keyring = new Keyring({ ...keys, erasures }, new ErasureJournal({ ...store, load }, 'inn', runtime), runtime);
  keyring.start(false);
  await keys.erase(Array.from({ length: 500 }, (_, day) => onDay(day + 1)));
  for (let polls = 0; polls < 2; polls += 1) await keyring.stateOf('ada');
  rows = 0;
  await keyring.erase(onDay(501));
  expect(await keyring.stateOf('p-501')).toEqual(onDay(501));
  expect(rows).toBeLessThan(10);
  await keys.erase([onDay(0)]);
  expect(await keyring.stateOf('p-0')).toEqual(onDay(0));
});

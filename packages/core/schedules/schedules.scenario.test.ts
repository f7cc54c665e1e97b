import { expect, test } from '@jest/globals';
import { aggregate, contract, id, on, post, saga, schedule, service, system, z } from 'tradewind';
import { simulate } from 'tradewind/testing';
import { OneDatabaseBed } from '../../../test/harness/one-database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { assembleSystem } from '../systems/system.ts';

test('a simulated year has each night, and each month for a member who joins on January 31', async () => {
  const { seen } = await simulate(new URL('../../../test/systems/club/year.ts', import.meta.url), { seeds: 1 });
  expect(seen).toMatchObject({ 'office.Swept': 394, 'office.Billed': 12, 'office.Gifted': 1 });
}, 60_000);

test('two hosts on one PostgreSQL run each tick of an id once, until an event ends its schedule', async () => {
  const lamp = z.object({ lampId: id });
  const blink = lamp.extend({ runId: id, at: z.string() });
  const lamps = contract('lamps', {
    commands: { On: lamp, Off: lamp },
    events: { Lit: lamp, Dark: lamp, Blinked: blink },
  });
  const ticks: number[] = [];
  const blinking = saga(lamps, 'blinking', { input: blink, id: 'runId', confirmed: lamps.Blinked }).wait('1ms');
  const services = [
    service(lamps, [
      aggregate(lamps, 'lamp', { id: 'lampId', initial: 0, decide: { On: lamps.Lit, Off: lamps.Dark }, evolve: {} }),
      schedule('blink', {
        key: 'lampId',
        startOn: lamps.Lit,
        endOn: lamps.Dark,
        cron: '* * * * * *',
        missed: 'all',
        start: blinking,
      }),
      on(lamps.Blinked).run(({ at }) => void ticks.push(Date.parse(at))),
      on(lamps.Blinked).send(lamps.Off, (data) => (ticks.length >= 2 ? data : undefined)),
      post('/lamps', lamps.On),
    ]),
  ];
  const whole = assembleSystem(system('lamps', { services }), services);
  const bed = await OneDatabaseBed.open();
  try {
    const [host] = [await bed.serve(whole), await bed.serve(whole)];
    await bed.request(host, 'POST /lamps', { lampId: 'a' });
    await waitUntil('the lamp has blinked', async () => ticks.length >= 3);
    const isOver = async () => Date.now() - Math.max(...ticks) > 3_000 && (await bed.checkLedger(whole)).inFlight === 0;
    await waitUntil('the schedule has ended', isOver);
    expect(ticks.toSorted().map((at) => at - Math.min(...ticks))).toEqual(ticks.map((_, n) => n * 1_000));
    expect(await bed.checkLedger(whole)).toMatchObject({ holds: true });
  } finally {
    await bed.close();
  }
}, 60_000);

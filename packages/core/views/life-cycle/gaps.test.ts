import { afterEach, expect, test } from '@jest/globals';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { billing, takings } from '../conformance/hotel.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';
import { gapsOfDropped } from './gaps.ts';

const PATH = '/views/desk.takings';
const GROUP = 'desk.view.takings.v1';

let bed: ViewTestBed | undefined;
afterEach(() => bed?.stop());

test('a view names the dropped event that it lacks, also after a rebuild, until a new version has folded it', async () => {
  const clock = new VirtualClock();
  bed = new ViewTestBed(clock);
  await bed.emit('a', billing.Charged, { bookingId: 'a', cents: 0.5 });
  const pod = await bed.start([takings()]);
  await clock.sleep(60_000);
  expect((await pod.get(PATH)).body).toMatchObject({ condition: 'lacks-parked-events' });

  await pod.request('POST', `/parked/${GROUP}/1/drop`, undefined, { reason: 'no whole cents' });
  const detail = expect.stringMatching(/^It lacks a dropped event: \S*billing\S*@0\. See /);
  const lacking = { condition: 'not-whole', behind: 0, gaps: [{ kind: 'not-whole', detail }] };
  expect((await pod.get(PATH)).body).toMatchObject(lacking);

  await pod.request('POST', `${PATH}/rebuild`);
  await clock.sleep(10_000);
  expect((await pod.get(PATH)).body).toMatchObject({ ...lacking, rebuild: { state: 'done' } });

  const next = await bed.start([takings(Math.round, 2)]);
  await clock.sleep(10_000);
  const { body } = await next.get(PATH);
  expect(body).toMatchObject({ condition: 'current' });
  expect(body).not.toHaveProperty('gaps');
});

test.each([
  [[0, 4], 'It lacks 2 dropped events: rooms/1@0, rooms/1@4.'],
  [[0, 1, 2, 3], 'It lacks 4 dropped events, such as rooms/1@0, rooms/1@1, rooms/1@2.'],
  [[-1], 'It lacks a dropped event.'],
])('of the dropped offsets %j, the first few that the log has are named', (offsets, sentence) => {
  const dropped = offsets.map((offset) => ({ topic: 'rooms', partition: 1, offset }));
  const detail = `${sentence} See \`tradewind parked list --dropped --group ${GROUP}\`.`;
  expect(gapsOfDropped(GROUP, dropped)).toEqual([{ kind: 'not-whole', detail }]);
});

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Log } from '@tradewind/log/port.ts';
import { contract, id, post, saga, service, worker, z } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import type { ServicePorts } from '../services/runtime/service-ports.ts';

const letter = z.object({ letterId: id });
const office = contract('office', { commands: { Send: letter }, events: { Sent: letter } });
const LETTERS = 30;

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

test.each([
  [45, {}, 1],
  [70, {}, 2],
  [15, { timeout: '10s' as const }, 2],
])('if answers are unread for %i s, a step with %j sends its command %i times', async (seconds, step, times) => {
  const mailing = saga(office, 'mailing', { input: letter, id: 'letterId' }).step(office.Send, {
    done: office.Sent,
    ...step,
    mayStay: true,
  });
  const declared = service(office, [
    worker(office.Send, { run: async (data) => office.Sent(data) }),
    post('/letters', mailing),
  ]);
  const reading = Promise.withResolvers<void>();
  let sent = 0;
  const ports = ({ log, store }: ServicePorts): Partial<ServicePorts> => ({
    log: {
      ...(log as Log),
      subscribe: (options, handle) => log!.subscribe(options, (batch) => reading.promise.then(() => handle(batch))),
    },
    store: {
      ...store!,
      append: (writes, effects) =>
        store!.append(writes, effects).then((versions) => ((sent += effects?.tasks?.length ?? 0), versions)),
    },
  });
  const pod = await bed.start(declared, { ports });
  for (let n = 0; n < LETTERS; n += 1) await bed.request(pod, 'POST /letters', { body: { letterId: `l-${n}` } });
  await bed.clock.sleep(1_000 * seconds);
  reading.resolve();
  await expectLedgerToHold(bed, declared);
  expect(sent).toBe(times * LETTERS);
});

import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { contract, id, post, RetryAfter, saga, service, system, worker, z } from 'tradewind';
import { OneDatabaseBed } from '../../../test/harness/one-database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { assembleSystem } from '../systems/system.ts';

const mail = z.object({ mailId: id, tenant: id });
const mails = contract('mails', { commands: { Send: mail }, events: { Sent: mail } });

let bed: OneDatabaseBed;
beforeEach(async () => void (bed = await OneDatabaseBed.open()));
afterEach(() => bed.close());

test('two hosts on one PostgreSQL share the limits of a worker', async () => {
  const calls: { mailId: string; tenant: string; host: object; at: number; running: string[] }[] = [];
  const running: string[] = [];
  const send = worker(mails.Send, {
    limits: { atOnce: 3, perSecond: 20, each: { by: 'tenant', atOnce: 2 } },
    async run(data, { runtime }) {
      running.push(data.tenant);
      calls.push({ ...data, host: runtime.metrics, at: performance.now(), running: [...running] });
      const isFirst = calls.length === 1;
      await sleep(60);
      running.splice(running.indexOf(data.tenant), 1);
      if (isFirst) throw new RetryAfter('1');
      return mails.Sent(data);
    },
  });
  const mailing = saga(mails, 'mailing', { input: mail, id: 'mailId' }).step(mails.Send, {
    done: mails.Sent,
    mayStay: true,
  });
  const services = [service(mails, [send, post('/mails', mailing)])];
  const mailer = assembleSystem(system('mailer', { services }), services);
  // A host takes two commands at most, so three calls at once need both hosts.
  const hosts = [await bed.serve(mailer, { PREFETCH: '2' }), await bed.serve(mailer, { PREFETCH: '2' })];
  await Promise.all(
    Array.from({ length: 60 }, (_, n) =>
      bed.request(hosts[n % 2]!, 'POST /mails', { mailId: `m${n}`, tenant: n % 3 ? 'big' : 'small' }),
    ),
  );
  await waitUntil('all mails are sent', async () => calls.length === 61);
  const most = (count: (call: (typeof calls)[number]) => number) => Math.max(...calls.map(count));
  expect(new Set(calls.map(({ host }) => host)).size).toBe(2);
  expect(most((call) => call.running.length)).toBe(3);
  expect(most((call) => call.running.filter((tenant) => tenant === call.tenant).length)).toBe(2);
  expect(most(({ at }) => calls.filter((each) => each.at <= at && at - each.at < 995).length)).toBeLessThanOrEqual(20);
  const [refused, again] = calls.filter(({ mailId }) => mailId === calls[0]?.mailId);
  expect(again!.at - refused!.at).toBeGreaterThan(1_000);
  expect(await bed.checkLedger(mailer)).toMatchObject({ holds: true, inFlight: 0 });
}, 60_000);

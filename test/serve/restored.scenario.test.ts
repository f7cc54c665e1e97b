import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { databaseOf, withDatabase } from '@tradewind/chassis/postgres/hosts.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import { contract, get, id, post, saga, service, worker, z } from 'tradewind';
import { sql, testServer } from '../harness/database.ts';
import { OneDatabaseBed } from '../harness/one-database.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { libraryOf } from '../systems/sample-library.ts';

jest.setTimeout(90_000);

const mail = z.object({ mailId: id });
const mails = contract('mails', { commands: { Send: mail }, events: { Sent: mail } });
const mailing = saga(mails, 'mailing', { input: mail, id: 'mailId' }).step(mails.Send, {
  done: mails.Sent,
  pivot: true,
});
const sent: string[] = [];
const sender = worker(mails.Send, { run: (data) => (sent.push(data.mailId), mails.Sent(data)) });
const office = libraryOf(service(mails, [mailing, sender, post('/mails', mailing), get('/mails/{id}', mailing)]));

let bed: OneDatabaseBed;
beforeEach(async () => void (bed = await OneDatabaseBed.open()));
afterEach(() => bed.close());

async function sendMail(on: OneDatabaseBed, running: RunningSystem, mailId: string): Promise<void> {
  await on.request(running, 'POST /mails', { mailId });
  await waitUntil(`${mailId} is sent`, () => sent.includes(mailId));
}

test('a copy of the database starts with paused workers, and the original does not', async () => {
  const first = await bed.serve(office);
  await sendMail(bed, first, 'before');
  await first.stop();
  const [server, name] = [await testServer(), databaseOf(bed.url)];
  await sql(server, `create database ${name}_copy template ${name}`);
  const trial = OneDatabaseBed.at(withDatabase(bed.url, `${name}_copy`));
  try {
    const copy = await trial.serve(office);
    await trial.request(copy, 'POST /mails', { mailId: 'trial' });
    await sendMail(bed, await bed.serve(office), 'after');
    const { body } = await trial.request(copy, 'GET /worker-states/mails');
    expect(JSON.stringify(body)).toMatch(/paused.*This is a restored copy/);
    expect(sent).not.toContain('trial');
    expect(trial.logged).toContainEqual(expect.stringContaining('workers resume --all'));

    await trial.request(copy, 'POST /worker-states/mails/resume', { worker: 'mails.send' });
    await waitUntil('the copy has taken over', () => sent.includes('trial'));
    await copy.stop();
    await sendMail(trial, await trial.serve(office), 'restarted');
    expect(await trial.checkLedger(office)).toMatchObject({ holds: true, inFlight: 0 });
  } finally {
    await trial.close();
    await sql(server, `drop database ${name}_copy with (force)`);
  }
});

test('a database in a new generation of its cluster serves only once it is admitted', async () => {
  const moveTo = (generation: number) =>
    sql(
      bed.url,
      `alter database ${databaseOf(bed.url)} set tradewind.generation = ${generation};
       select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()`,
    );
  await moveTo(1);
  const running = await bed.serve(office);
  await sendMail(bed, running, 'first');
  await moveTo(2);
  await waitUntil('the process holds', async () => (await running.health.unreadyReasons()).includes('restored'));
  expect((await bed.request(running, 'POST /mails', { mailId: 'early' })).status).toBe(503);

  await sql(bed.url, 'update tradewind.platform set generation = 2');
  await waitUntil('the process serves', async () => (await running.health.unreadyReasons()).length === 0);
  await sendMail(bed, running, 'second');
  expect(await bed.checkLedger(office)).toMatchObject({ holds: true, inFlight: 0 });
});

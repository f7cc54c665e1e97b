import type { ChildProcess } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { lockDataFolder, readAnnouncement } from '@tradewind/running-system/data-folder.ts';
import { tokenIdentity } from '@tradewind/running-system/token-identity.ts';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { defaultPorts } from '@tradewind/compose/servers/docker.ts';
import { startPostgres } from '@tradewind/start/postgres/server.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { withConnection } from '@tradewind/service-runner/postgres/with-connection.ts';
import type { Launched } from '@tradewind/host/launch.ts';
import { prepareCompose, toVariables } from '../harness/compose-test-bed.ts';
import { packTradewind, UsersProject } from '../harness/users-project.ts';

/** How long a reminder waits. The hotel's own timers fire only if an answer is late. */
export const REMINDER_MS = 15_000;

const REMINDER = `
const reminder = saga(bookings, 'reminder', { input: z.object({ reminderId: z.string() }), id: 'reminderId' }).wait('${REMINDER_MS}ms');

export default service(bookings, [
  reminder,
  post('/reminders', reminder),`;

const MOVE_WITHIN_MS = 900_000;

export type Site = Awaited<ReturnType<typeof openSite>>;

/** Installs the hotel from the tarball, and starts two processes of `serve` on a PostgreSQL of their own. */
export async function openSite() {
  const { data: folder, project: containers = '', ports = defaultPorts } = await prepareCompose('move');
  chmodSync(folder, 0o755);
  const [root, data] = [path.join(folder, 'hotel'), path.join(folder, 'hotel/.tradewind')];
  const installed = new UsersProject(root);
  await installed.install(await packTradewind(folder));
  installed.copyExample('hotel');
  installed.write('bookings.ts', installed.read('bookings.ts').replace('export default service(bookings, [', REMINDER));
  // The old processes trust the issuer of the new platform, so that clients keep their token.
  lockDataFolder(data, 'hotel').release();
  const issuer = await openLocalIssuer({ folder: data, ...tokenIdentity, clock });
  writeFileSync(path.join(folder, 'jwks.json'), JSON.stringify(issuer.jwks));
  const postgres = await startPostgres({ folder: path.join(folder, 'postgres'), say: () => undefined });
  const DATABASE_URL = await createOwnedDatabase(postgres.url('postgres'));
  const tokens = { TOKENS_JWKS_FILE: path.join(folder, 'jwks.json'), TOKENS_ISSUER: tokenIdentity.issuer };
  const [newPort = 0, ...oldPorts] = await findFreePorts(3);
  const toCompose = { ...toVariables(ports), PROJECT: containers, DATA: data, PORT: String(newPort) };
  const started: Launched[] = [];
  const start = (env: Record<string, string>, ...args: string[]) => {
    const launched = new UsersProject(root, env).start(...args);
    launched.child.stderr?.pipe(process.stderr, { end: false });
    started.push(launched);
    return launched;
  };
  for (const port of oldPorts)
    start({ DATABASE_URL, ...tokens, HOST: '127.0.0.1', LOG_LEVEL: 'warn', PORT: String(port) }, 'serve');
  return {
    folder,
    token: await issuer.issue({ operator: 'e2e' }, 24 * 3_600_000),
    oldOrigins: oldPorts.map((port) => `http://127.0.0.1:${port}`),
    newOrigin: `http://127.0.0.1:${newPort}`,
    /** Runs `tradewind move` to its end, whose exit code it checks. */
    run: (...args: string[]) =>
      new UsersProject(root, { DATABASE_URL, ...toCompose }).tradewind('move', '--to', 'compose', ...args),
    /** Starts the move, and waits until it has printed a text. */
    async startMove(until: RegExp): Promise<ChildProcess> {
      const move = start({ DATABASE_URL, ...toCompose }, 'move', '--to', 'compose');
      await move.waitUntil(`the move says ${until}`, () => until.test(move.err), MOVE_WITHIN_MS);
      return move.child;
    },
    newDatabase: (name: string) => readAnnouncement(data)?.databases[name] ?? '',
    async checkLedger(acknowledged: string[]): Promise<CheckResult> {
      const project = new UsersProject(root, { DATA: data, TOPOLOGY: 'compose' });
      project.write('acknowledged.txt', acknowledged.join('\n'));
      const options = ['--json', '--wait', '120s', '--acknowledged', 'acknowledged.txt'];
      return JSON.parse(await project.judge('ledger', 'check', ...options)) as CheckResult;
    },
    async close() {
      await Promise.all(started.map((each) => each.stop()));
      await postgres.stop();
    },
  };
}

/** Creates a database whose owner has no other rights. @returns its URL, as that owner */
async function createOwnedDatabase(administration: string): Promise<string> {
  await withConnection(administration, async (connection) => {
    await connection.query(`create role hotel login password 'hotel'`);
    await connection.query('create database hotel owner hotel');
  });
  return Object.assign(new URL(administration), { username: 'hotel', password: 'hotel', pathname: '/hotel' }).href;
}

import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import type { SagaStory } from '@tradewind/core/sagas/inspection/schemas.ts';
import { consoleLink } from '@tradewind/run/running-system/console-secret.ts';
import type { Bed } from '../../bed/bed.ts';
import { launch } from '../../bed/launch.ts';
import { Project } from '../../bed/project.ts';
import { today } from '../../bed/versions.ts';
import { waitUntil } from '../../harness/wait-until.ts';

export const INN_FILE = path.join(import.meta.dirname, 'system.ts');

export type Inn = Awaited<ReturnType<typeof openInn>>;

/** Starts the system of `system.ts` with its bank, and returns what a test needs to make trouble. */
export async function openInn(bed: Bed, topology: 'serve' | 'compose', settings: NodeJS.ProcessEnv = {}) {
  const bank = await startBank(bed);
  const switches = path.join(bed.folder, 'switches');
  mkdirSync(switches);
  const env = { TRADEWIND_SYSTEM: INN_FILE, BANK_URL: bank.url, SWITCHES: switches, CONSOLE: 'on', ...settings };
  const project = new Project(bed, 'inn', { checkout: today, env });
  const system = await launch(project, topology, { args: [INN_FILE] });
  const client = await system.connect();
  const consoleSecret = topology === 'serve' ? client.options.token : project.read('.tradewind/console-secret').trim();
  const readSaga = (bookingId: string) => client.call<SagaStory>(`/sagas/booking/${bookingId}`);
  return {
    project,
    system,
    client,
    bank,
    readSaga,
    link: consoleLink({ origin: system.origin(), consoleSecret }),
    switchOn: (trouble: string) => writeFileSync(path.join(switches, trouble), ''),
    switchOff: (trouble: string) => rmSync(path.join(switches, trouble)),
    book: (bookingId: string) =>
      client.call('/bookings', { bookingId, roomId: `room-of-${bookingId}`, guest: 'Grace Hopper' }),
    pause: (worker: string) => client.call('/worker-states/desk/pause', { worker, reason: 'repairs' }),
    untilState: (bookingId: string, state: SagaStory['state']) =>
      waitUntil(`${bookingId} is ${state}`, async () => (await readSaga(bookingId)).state === state, {
        withinMs: 30_000,
      }),
  };
}

/** Starts a bank that resets each connection while it is down. */
async function startBank(bed: Bed) {
  const bank = { url: '', isDown: false };
  const server = createServer(({ socket }, response) => (bank.isDown ? socket.resetAndDestroy() : response.end()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  bed.defer(() => void server.close().closeAllConnections());
  bank.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return bank;
}

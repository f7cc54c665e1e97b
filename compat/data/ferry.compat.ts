import { cpSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { Bed } from '../../test/bed/bed.ts';
import { Project } from '../../test/bed/project.ts';
import { today, versionOf, type Version } from '../../test/bed/versions.ts';
import { releases } from '../releases.ts';
import { Ferry } from './clients/ferry.ts';
import type { Target } from './clients/session.ts';
import { expectProblem } from './clients/shop.ts';
import { holdAppends } from '../harness/hold-appends.ts';
import { say } from '../harness/progress.ts';
import { startVersion } from '../harness/running-version.ts';
import { startedReleases } from '../harness/scope.ts';
import { folderOn } from './upgraded.ts';

const ferryOn = (version: Version) => path.join(folderOn(version, 'ferry'), 'system.ts');
/** More events than an aggregate has before its first snapshot. */
const PLACES = 210;

type Written = Awaited<ReturnType<typeof writeDataFolder>>;

const withDeclarations = releases.slice(releases.findIndex(({ version }) => version === '0.3.0'));

describe.each(withDeclarations.filter((each) => startedReleases.includes(each)))('$version', (release) => {
  test("the contracts that the release has recorded for its hotel pass today's check", async () => {
    const version = await versionOf(release);
    const bed = new Bed('hotel');
    const on = (checkout: Version) => new Project(bed, checkout.root, { checkout });
    cpSync(path.join(version.root, 'examples/hotel'), bed.folder, { recursive: true });
    await on(version).tradewind('contracts', 'record', bed.folder);
    await on(today).tradewind('contracts', 'check', bed.folder);
  });

  test("a declared system goes on with the release's data folder on today's", async () => {
    const version = await versionOf(release);
    say(`A declared system writes a data folder on ${version.name}`);
    const written = await writeDataFolder(version);
    await runOn(today, written.folder, async (ferry, target) => {
      await expectSameAnswers(ferry, written);
      await endSagasInFlight(ferry);
      await expectNewSagasToWork(ferry);
      await expectLedgerToHold(target);
    });
  });
});

/** Runs the ferry on a release, and kills it with a saga at each kind of step. @returns the release's responses */
async function writeDataFolder(version: Version) {
  const running = await startVersion(version, { system: ferryOn(version) });
  try {
    const ferry = await Ferry.enter(running);
    const opened = await ferry.operator.post('/decks', { body: { deckId: 'upper', places: PLACES } });
    expect(opened).toMatchObject({ status: 200 });
    const answer = await ferry.order('used', { bags: 3 }, 'before-the-upgrade');
    await Promise.all(['boarding', 'cancelling', 'freeing'].map((ticketId) => ferry.buy(ticketId)));
    await ferry.waitForRow('used', 'paid');
    await ferry.board('used');
    await ferry.waitForRow('used', 'used');
    const reads = await readUsedTicket(ferry);
    const release = await holdAppends(running.databaseUrl('decks'));
    try {
      await ferry.order('reserving');
      await ferry.cancel('freeing');
      await ferry.waitForRow('freeing', 'refunded');
      await running.kill();
    } finally {
      await release();
    }
    return { folder: running.folder, answer, reads };
  } finally {
    await running.stop();
  }
}

/** Runs the ferry on a data folder for as long as `act` takes. */
async function runOn(version: Version, folder: string, act: (ferry: Ferry, target: Target) => Promise<void>) {
  say(`The declared system opens its data folder on ${version.name}`);
  const running = await startVersion(version, { system: ferryOn(version), folder });
  try {
    await act(await Ferry.enter(running), running);
  } finally {
    await running.stop();
  }
}

async function expectLedgerToHold(target: Target): Promise<void> {
  expect(await target.tradewind('ledger', 'check', '--wait', '120s')).toMatchObject({ code: 0 });
}

async function readUsedTicket({ operator }: Ferry): Promise<object[]> {
  const replies = await Promise.all(['', '/progress'].map((rest) => operator.get<object>(`/tickets/used${rest}`)));
  return replies.map(({ status, body }) => ({ status, body }));
}

async function expectSameAnswers(ferry: Ferry, { answer, reads }: Written): Promise<void> {
  const again = await ferry.order('used', { bags: 3 }, 'before-the-upgrade');
  expect(again).toMatchObject({ body: answer.body, headers: { 'idempotent-replay': 'true' } });
  expect(await readUsedTicket(ferry)).toMatchObject(reads);
  expect((await ferry.operator.get('/decks/upper')).body).toMatchObject({ state: { places: PLACES } });
}

/** A compensation reaches the user's code only if the receipt of its step, which the release wrote, can be read. */
async function endSagasInFlight(ferry: Ferry): Promise<void> {
  await ferry.cancel('cancelling');
  await ferry.waitForRow('cancelling', 'refunded');
  await ferry.waitForRow('reserving', 'paid');
  for (const ticketId of ['boarding', 'reserving']) {
    await ferry.board(ticketId);
    await ferry.waitForRow(ticketId, 'used');
  }
  await ferry.waitForHolders('used', 'boarding', 'reserving');
}

async function expectNewSagasToWork(ferry: Ferry): Promise<void> {
  await ferry.order('declined', { card: ' expired ' });
  await ferry.waitForRow('declined', 'declined');
  expect((await ferry.passenger.get('/tickets/declined')).body).toMatchObject({ passenger: 'ada', bags: 1 });
  expectProblem(await ferry.operator.post('/decks/upper/boardings', { body: { ticketId: 'none' } }), 409, 'no-place');
}

import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import { Installation, PAYING, type Dump } from '../../../test/explore/repairs/installation.ts';
import { needsPerson } from './system/format.ts';

const HOUR_MS = 3_600_000;
const SOUND = { breaches: [], cancelled: 0 };

let production: Installation;
beforeEach(async () => {
  production = await new Installation().deploy();
  await production.claim('first', 50, 'p1');
  await production.settle();
});
afterEach(() => production.stop());

const effects = () => [...production.outside.done].filter((each) => !each.endsWith('first')).sort();
const logOf = () => structuredClone([...production.memory.log.topics]);
const positionsOf = () =>
  [...production.memory.log.groups.values()].flatMap(({ leases }) => [...leases.values()].map((is) => is.position));

/** Runs another installation, which has a claim for this policy. */
async function dumpStaging(origin: 'new' | 'copy', policyId?: string): Promise<Dump> {
  const staging = await production.startStaging(origin === 'copy');
  await staging.claim('dummy', 999, policyId);
  await staging.settle().then(() => staging.stop());
  return staging.dump('claims');
}

describe('the dump of another installation', () => {
  test.each([
    ['new', 'p1', 1],
    ['new', undefined, 1],
    ['copy', 'p1', 1],
    ['copy', undefined, 1],
    ['copy', undefined, 0],
  ] as const)('is refused: a %s with the policy %s, after %i later claims', async (origin, policyId, later) => {
    const [right, wrong] = [production.dump('claims'), await dumpStaging(origin, policyId)];
    if (later > 0) await production.claim('later', 50, 'p1');
    const events = production.stored('claims');
    await production.restore(wrong);
    const before = [logOf(), positionsOf(), production.stored('claims')];
    for (const flags of [{}, { dryRun: true }, { full: true }, { acceptLoss: true }, { partitions: 12 }])
      expect(await production.recover(flags)).toEqual({ text: expect.stringContaining('--trust-database claims') });
    expect([logOf(), positionsOf(), production.stored('claims')]).toEqual(before);
    expect(await production.isHeld('claims')).toBe(true);

    await production.restore(right);
    expect(needsPerson((await production.recover()).report!)).toBe(false);
    expect(new Set(production.stored('claims'))).toEqual(new Set(events));
    expect(await production.audit()).toEqual(SOUND);
  });

  test('is refused if it has no checkpoint, like the backups of early releases', async () => {
    await production.restore(await dumpStaging('new'));
    production.memory.of('claims').store.levels.delete('log:checkpoint');
    expect((await production.recover()).text).toContain('another installation');
  });

  test("is refused if its events are older than the log's retention, and its backup is not", async () => {
    const staging = await production.startStaging(false);
    await staging.claim('dummy', 999).then(() => staging.stop());
    for (const claimId of 'abcdefghijkl') await production.claim(claimId, 5);
    await production.rest(24 * HOUR_MS);
    await production.claim('kept', 50);
    for (const each of production.memory.log.topic('tradewind.claims').partitions)
      each.forget(production.clock.now() - HOUR_MS);
    await production.rest(2 * HOUR_MS);
    await staging.deploy().then(() => staging.settle().then(() => staging.stop()));
    await production.restore(staging.dump('claims'));
    expect((await production.recover()).text).toContain('which is older than its backup');
  });

  test('is refused before the deletions of tenants that it names are finished', async () => {
    await production.restore(await dumpStaging('copy'));
    const onAdmitted = () => Promise.reject(new Error('a deletion has begun'));
    expect((await production.recover({ onAdmitted })).text).toContain('another installation');
  });
});

test('a restore together with the loss of the whole log needs no flag', async () => {
  const dumps = ['claims', 'bank', 'branch'].map((name) => production.dump(name));
  await production.stop();
  for (const dump of dumps) await production.restore(dump);
  await production.loseLog();
  expect((await production.recover()).report).toMatchObject({ needed: true, losses: [] });
  expect(await production.audit()).toEqual(SOUND);
});

test('a restore together with the loss of the end of its topic needs the word of a person', async () => {
  await production.claim('last', 5, 'p1');
  await production.settle().then(() => production.stop());
  await production.restore(production.dump('claims'));
  const { partitions } = production.memory.log.topic('tradewind.claims');
  partitions.find(({ records }) => records.at(-1)?.line.includes('"last"'))!.records.pop();
  await production.deploy();
  expect((await production.recover()).report).toBeUndefined();
  expect((await production.recover({ trustDatabase: ['claims'] })).report?.topics).toMatchObject([{ missing: 1 }]);
  expect(await production.audit()).toEqual(SOUND);
});

describe('an old primary whose stream the standby has continued', () => {
  let standby: Dump;
  beforeEach(async () => {
    standby = production.dump('claims');
    production.cutOff.add('claims');
    await production.claim('unpublished', 5, 'p1');
    const oldPrimary = production.dump('claims');
    await production.restore(standby);
    await production.recover();
    await production.claim('published', 50, 'p1');
    await production.restore(oldPrimary);
  });

  test.each([{}, { full: true }])('stays held, until a backup from before is restored: %j', async (flags) => {
    for (let times = 0; times < 2; times += 1) {
      const { text, report } = await production.recover(flags);
      expect([needsPerson(report!), await production.isHeld('claims')]).toEqual([true, true]);
      expect(text).toMatch(/claims has two histories.*restore.*--accept-loss/);
    }
    await production.restore(standby);
    await production.recover();
    expect([await production.isHeld('claims'), await production.audit()]).toEqual([false, SOUND]);
  });

  test("serves if a person chooses it, and the log's history is not emptied without asking again", async () => {
    await production.recover({ acceptLoss: true });
    await production.recover({ full: true });
    expect(await production.isHeld('claims')).toBe(false);
    expect((await production.recover({ partitions: 12 })).text).toContain('has the only copy');
    expect(production.published('claims').map(({ data }) => data)).toContainEqual(
      expect.objectContaining({ claimId: 'published' }),
    );
  });
});

/** The repairs after which a reaction meets its events again. Each gets the dumps of an earlier moment. */
const REPAIRS: Record<string, (dumps: Record<'claims' | 'bank', Dump>) => Promise<unknown>> = {
  'a restore of the receiver': ({ bank }) => production.restore(bank).then(() => production.recover()),
  'a restore of the sender': ({ claims }) => production.restore(claims).then(() => production.recover()),
  'a full recovery of the receiver': ({ bank }) =>
    production.restore(bank).then(() => production.recover({ full: true })),
  'a lost log': () => production.loseLog().then(() => production.recover()),
  'a rewind': () => production.recover({ rewind: ['claims'] }),
};

/** Takes dumps, and lets both services write after them. */
async function backUp() {
  await production.settle();
  const dumps = { claims: production.dump('claims'), bank: production.dump('bank') };
  await production.claim('later', 50);
  return dumps;
}

async function letPaymentDie(): Promise<void> {
  production.outside.failing.add('pay dead');
  await production.claim('dead', 50);
  production.outside.failing.clear();
}

const archive = () =>
  production.call('bank', 'POST /dead-letters/bank/archive', { queue: 'bank.pay', all: true, reason: 'paid by hand' });

describe.each(Object.entries(REPAIRS))('after %s', (_, repair) => {
  const LATER = ['audit later', 'pay later'];

  test.each(['before the backup', 'after the backup', 'by release 0.7.0'])(
    'a command that was archived %s is not run',
    async (when) => {
      const early = when === 'after the backup' && (await backUp());
      await letPaymentDie();
      await archive();
      const { levels } = production.memory.of('bank').store;
      if (when === 'by release 0.7.0')
        for (const [name, { data }] of levels)
          if (name.startsWith(receiptLevels.nameOf()) && JSON.stringify(data).includes('withdrawn'))
            levels.delete(name);
      await production.settle();
      await repair(early || (await backUp()));
      expect([await production.audit(), await production.parked()]).toEqual([SOUND, []]);
      expect(effects()).toEqual(['audit dead', ...LATER]);
    },
  );

  test.each(['before', 'after'])('a command that has begun to wait %s the backup is run once', async (when) => {
    const early = when === 'after' && (await backUp());
    await production.call('bank', 'POST /worker-states/bank/pause', { worker: 'bank.pay' });
    await production.claim('waiting', 50);
    await production.settle();
    await repair(early || (await backUp()));
    await production.call('bank', 'POST /worker-states/bank/resume', { worker: 'bank.pay' });
    await production.settle();
    expect([await production.audit(), await production.parked()]).toEqual([SOUND, []]);
    expect(effects()).toEqual(['audit later', 'audit waiting', 'pay later', 'pay waiting']);
  });

  test('a dead letter still waits for a person', async () => {
    await letPaymentDie();
    await repair(await backUp());
    await production.audit();
    expect(effects()).toEqual(['audit dead', ...LATER]);
  });

  test('an event that an earlier release has left out starts no command and no saga', async () => {
    await production.claim('small', 5);
    const dumps = await backUp();
    await production.deploy({ minimum: 1 });
    await repair(dumps);
    expect([await production.audit(), await production.parked(), effects()]).toEqual([SOUND, [], LATER]);
  });

  test("a command that an earlier release has sent to another service is not sent to today's", async () => {
    const dumps = await backUp();
    await production.deploy({ minimum: 10, payer: 'branch' });
    await repair(dumps);
    expect([await production.audit().then(({ cancelled }) => cancelled), effects()]).toEqual([0, LATER]);
  });
});

test('an event whose fate a restore has lost is named, and waits for a person through further releases', async () => {
  await production.deploy({ minimum: 10, isInline: true });
  const dumps = await backUp();
  await production.claim('small', 5);
  await production.deploy({ minimum: 1, isInline: true });
  await production.restore(dumps.claims);
  const { text, report } = await production.recover();
  expect([needsPerson(report!), text]).toEqual([true, expect.stringContaining(`is parked for ${PAYING}`)]);
  await production.rest(HOUR_MS).then(() => production.settle());
  expect([await production.parked(), effects().includes('pay small')]).toEqual([['small'], false]);
  await production.replicas.get('claims')!.ports.lot!.redrive(PAYING);
  expect([await production.audit(), effects().includes('pay small')]).toEqual([SOUND, true]);
});

test.each([{}, { full: true }])(
  'a step that was skipped after the backup is not run by its retry: %j',
  async (flags) => {
    const dumps = await backUp();
    production.outside.failing.add('audit skipped');
    await production.claim('skipped', 50);
    await production.call('claims', 'POST /sagas/audit/skipped/skip', { step: 'audit', reason: 'done at the desk' });
    await production.settle();
    production.outside.failing.clear();
    await production.restore(dumps.bank);
    await production.recover(flags);
    await production.rest(HOUR_MS);
    expect([await production.audit(), effects()]).toEqual([SOUND, ['audit later', 'pay later', 'pay skipped']]);
  },
);

test("a lost command for which today's code has none is named", async () => {
  await production.deploy({ minimum: 1, isInline: true });
  production.outside.failing.add('pay small');
  await production.claim('small', 5);
  await production.deploy({ minimum: 10, isInline: true });
  await production.claim('tiny', 1);
  const { tasks } = production.replicas.get('bank')!.ports;
  const lost = (await tasks!.deadLetters('bank.pay', 9)).map(({ id }) => id);
  await tasks!.discard!('bank.pay', lost);
  const { text } = await production.recover({ rewind: ['claims'] });
  expect([text, await production.parked()]).toEqual([expect.stringContaining("today's code makes none"), ['small']]);
  expect((await production.audit()).cancelled).toBe(0);
});

test('a copy of a dead letter that the operator has kept can still be redriven', async () => {
  production.outside.failing.add('pay dead');
  await production.claim('dead', 50);
  const { tasks } = production.replicas.get('bank')!.ports;
  const [first] = await tasks!.deadLetters('bank.pay', 9);
  await tasks!.publish([{ exchange: 'tradewind.commands', routingKey: 'bank.pay', envelope: first!.envelope }]);
  await production.clock.until(async () => (await tasks!.deadLetters('bank.pay', 9)).length === 2);
  production.outside.failing.clear();
  await production.call('bank', 'POST /dead-letters/bank/archive', {
    queue: 'bank.pay',
    ids: [first!.id],
    reason: 'copy',
  });
  await tasks!.redrive('bank.pay');
  expect([await production.audit(), effects()]).toEqual([SOUND, ['audit dead', 'pay dead']]);
});

test.each([{}, { full: true }])('a report has the time of the last replacement of a database: %j', async (flags) => {
  await production.restore(production.dump('claims'));
  await production.recover(flags);
  const dumps = await backUp();
  await production.rest(HOUR_MS);
  const restoredAt = production.clock.now();
  await production.restore(dumps.claims);
  const [replaced] = (await production.recover(flags)).report!.replaced;
  expect(Date.parse(replaced!.at)).toBeGreaterThanOrEqual(restoredAt);
  expect((await production.recover()).report).toMatchObject({ needed: false, notes: [] });
});

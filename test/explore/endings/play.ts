import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import { DAY_MS } from '../../../packages/upkeep/retention/conformance/calendar.ts';
import { ClubsBed } from '../../../packages/upkeep/retention/conformance/clubs-bed.ts';
import { lateCalls, type Release } from '../../../packages/upkeep/retention/conformance/clubs.ts';
import { waitUntil } from '../../harness/wait-until.ts';
import { history, type Era, type History } from './draw.ts';
import { Model } from './model.ts';

const ROUTES = {
  member: 'members',
  leaver: 'members',
  order: 'orders',
  survey: 'surveys',
  poll: 'polls',
  chat: 'talks',
};
const LAST_PERIOD = 30;
const PATIENCE = { withinMs: 30_000 };

/** Plays one history, and compares the marks in a dump with the model after each pass. */
class Play {
  readonly #bed: ClubsBed;
  readonly #model = new Model();
  #removed: Era['removes'] = [];
  #period = Infinity;
  #written = 0;

  constructor(bed: ClubsBed) {
    this.#bed = bed;
  }

  async run({ eras, lastWrites, lateForExpiry, lateForDeletion }: History): Promise<void> {
    const bed = this.#bed;
    for (const era of eras) await this.#playEra(era);

    await this.#release(LAST_PERIOD);
    // Only a pass can tell an abandoned service's store of the period, and so begin its wait.
    await this.#pass({});
    const answerExpired = await this.#callLateWorker('south');
    // The saga gives up its step, and then becomes old.
    await bed.calendar.pass(0.25);
    await bed.settle();
    await this.#pass({ afterDays: LAST_PERIOD + 2 });
    await answerExpired(lateForExpiry);
    await bed.calendar.pass(LAST_PERIOD + 2);
    await this.#write(lastWrites);
    await this.#pass({});
    await this.#expectNoOthers();

    const answerDeleted = await this.#callLateWorker('north');
    await bed.calendar.pass(0.001);
    for (const line of ['tenants suspend north', 'tenants delete north --confirm north --abandon-sagas']) {
      const { code, text } = await bed.run(line);
      assert.equal(code, 0, text);
    }
    this.#model.delete('north');
    await answerDeleted(lateForDeletion);
    await this.#expectStaying();
    await this.#expectNoOthers();
    assert.deepEqual(await bed.dump(`mark-(${this.#model.namesOf('north').join('|')})\\M`), []);
    assert.doesNotMatch(bed.database.logged.join(), /not whole|has missed/);
    assert.deepEqual(await bed.askLedger(), []);
  }

  async #playEra({ period, skewDays, removes, writes, rebuilds, passes }: Era): Promise<void> {
    // A service that has a horizon refuses to start without a period.
    const hasExpired = this.#written > 0 && (await this.#bed.dump('store:deleted:expiry')).length > 0;
    const days = hasExpired ? Math.min(period, 3650) : period;
    if (this.#written > 0) this.#removed = [...new Set([...this.#removed, ...removes])];
    await this.#release(days, skewDays);
    await this.#write(writes);
    if (skewDays !== 0) await this.#release(days);
    for (const name of rebuilds) await this.#rebuild(`/views/till.${name}`);
    for (const pass of passes) await this.#pass(pass);
  }

  #codeWith(days: number): Release {
    return { retention: days < Infinity ? `${days}d` : undefined, removed: this.#removed };
  }

  async #release(days: number, skewDays = 0): Promise<void> {
    this.#model.release((this.#period = days), this.#bed.calendar.now);
    await this.#bed.release(this.#codeWith(days), skewDays);
  }

  async #write(writes: Era['writes']): Promise<void> {
    for (const { kind, tenant } of writes.filter((each) => !this.#removed.some((part) => part === each.kind))) {
      const id = await this.#post(ROUTES[kind], tenant, {}, kind !== 'member' && kind !== 'poll');
      if (kind !== 'leaver') continue;
      await this.#post('provider', tenant, { id });
      await this.#post('orders', tenant, { memberId: id });
      await this.#post('farewells', tenant, { id });
    }
    await this.#bed.settle();
  }

  async #post(route: string, tenant: string, fields: object = {}, ends = true): Promise<string> {
    const name = `${route}${(this.#written += 1)}`;
    this.#model.write(name, tenant, ends ? Math.max(Date.now(), this.#bed.calendar.now) : Infinity);
    await this.#bed.write(route, name, fields, tenant);
    return name;
  }

  async #rebuild(view: string): Promise<void> {
    const send = (line: string) => this.#bed.send(undefined, line);
    const isDone = async () => (await send(`GET ${view}/rebuild`)).state === 'done';
    await waitUntil(`${view} is built`, isDone, PATIENCE);
    await send(`POST ${view}/rebuild`);
    await waitUntil(`${view} is rebuilt`, isDone, PATIENCE);
    await send(`DELETE ${view}/retired`);
  }

  async #pass({
    afterDays = 0,
    period,
    skewDays = 0,
    confirms = false,
  }: Partial<Era['passes'][number]>): Promise<void> {
    const [bed, days] = [this.#bed, period ?? Math.min(this.#period, 3650)];
    await bed.calendar.pass(afterDays);
    await bed.settle();
    // The services share the clock of this process.
    if (skewDays !== 0) await bed.running.stop();
    bed.calendar.skewMs = skewDays * DAY_MS;
    bed.checkOut(this.#codeWith(days));
    const [counted, done] = [await bed.expire('--dry-run'), await bed.expire(confirms ? `--confirm ${days}d` : '')];
    this.#model.pass(days, confirms, bed.calendar.now);
    if (skewDays !== 0) await this.#release(this.#period);
    await this.#expectStaying();
    const [expected, deleted] = [counted, done].map(({ services }) =>
      services.map(({ records, sagas, aggregates }) => [records, sagas, aggregates]).join(' '),
    );
    if (done.blockers.length === 0)
      assert.equal(deleted, expected, `the dry run has counted ${expected} for ${deleted}`);
  }

  /** @returns what lets the worker go on */
  async #callLateWorker(tenant: string): Promise<(how: History['lateForExpiry']) => Promise<void>> {
    await this.#post('inquiries', tenant);
    await waitUntil('the worker is called', () => lateCalls.length > 0, PATIENCE);
    return async (how) => {
      lateCalls.shift()?.(how === 'fails');
      // Nothing shows that a worker has written nothing.
      await sleep(300);
    };
  }

  async #expectStaying(): Promise<void> {
    // A copy in a schedule or in a worker's answer does not count.
    const own = (await this.#bed.dump('^\\S+\\.events \\(\\d+,[a-z]+-')).join();
    const missing = this.#model.staying.filter((name) => !own.includes(`mark-${name}"`));
    assert.ok(missing.length === 0, `deleted by mistake: ${missing.join()}`);
  }

  /** Views need a moment to read their notices. */
  async #expectNoOthers(): Promise<void> {
    const { staying } = this.#model;
    const findOthers = async () =>
      [...(await this.#bed.findMarks())].flatMap(([name, tables]) =>
        staying.includes(name) ? [] : `${name} in ${[...tables].join()}`,
      );
    await waitUntil('', async () => (await findOthers()).length === 0, { withinMs: 10_000 }).catch(async () =>
      assert.fail(`left behind: ${(await findOthers()).join('; ')}`),
    );
  }
}

export const onlyWhatHasEndedGoes = fc.property(history, async (drawn) => {
  const bed = await ClubsBed.open(drawn.env);
  await new Play(bed).run(drawn).finally(() => bed.close());
});

import assert from 'node:assert/strict';
import type { SystemRecoveryOptions } from '@tradewind/upkeep/recovery/system/recover.ts';
import * as fc from 'fast-check';
import { Installation, type Dump, type Recovered } from './installation.ts';

const SERVICES = ['claims', 'bank'] as const;
const HOUR_MS = 3_600_000;

const service = fc.constantFrom(...SERVICES);
const act = <Type extends string, Fields extends object>(
  type: Type,
  weight: number,
  fields: { [Name in keyof Fields]: fc.Arbitrary<Fields[Name]> },
) => ({ weight, arbitrary: fc.record<Fields>(fields).map((drawn) => ({ type, ...drawn })) });
const claim = act('claim', 5, { cents: fc.constantFrom(5, 50), policyId: fc.constantFrom('p1', 'p2', undefined) });
const release = act('release', 2, { minimum: fc.constantFrom<1 | 10>(1, 10) });

/** What happens to a healthy installation. */
const dailyAct = fc.oneof(
  claim,
  release,
  act('dump', 3, {}),
  act('archive', 2, {}),
  act('skip', 1, {}),
  act('rest', 2, { ms: fc.constantFrom(120_000, 3 * HOUR_MS, 8 * 24 * HOUR_MS) }),
  act('staging', 3, { isCopy: fc.boolean(), claims: fc.nat(3), sharesPolicies: fc.boolean() }),
  act('failover', 1, {}),
  act('lostLog', 1, {}),
  act('retention', 1, {}),
);
const flags = fc.constantFrom<Partial<SystemRecoveryOptions>>(
  {},
  {},
  { dryRun: true },
  { full: true },
  { restored: ['claims'] },
  { restored: ['bank'] },
  { rewind: ['claims'] },
  { partitions: 12 },
);
/** What a tired operator does. No flag accepts a loss. */
const clumsyAct = fc.oneof(
  act('blunder', 5, {
    service,
    of: fc.constantFrom('production', 'staging', 'staging', 'old primary'),
    dump: fc.nat(),
    flags: fc.option(flags, { nil: undefined }),
  }),
  claim,
  release,
);

const round = fc.record({
  daily: fc.array(dailyAct, { minLength: 3, maxLength: 10 }),
  clumsy: fc.array(clumsyAct, { maxLength: 3 }),
  /** The service that is restored in any case, and which of its own dumps it gets. */
  last: fc.record({ service, dump: fc.nat() }),
});

type Drawn<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never;
type Act = Drawn<typeof dailyAct> | Drawn<typeof clumsyAct>;

/** A decision against an effect. A restore of `forgottenWith` to an earlier time may lose it. */
interface Decision {
  effect: string;
  at: number;
  forgottenWith?: string | undefined;
  isArchive?: boolean;
}

/** How many rounds of all runs have ended whole, how many of those were straight, and how many held; and the refusals on the way. */
export const tally = { whole: 0, straight: 0, held: 0, refusals: 0 };

export const repairsDoNoHarm = fc.property(
  fc.boolean(),
  fc.array(round, { minLength: 1, maxLength: 2 }),
  async (isInline, rounds) => {
    const play = new Play(await new Installation().deploy({ minimum: 10, isInline }));
    try {
      for (const each of rounds) if (!(await play.round(each))) break;
    } finally {
      await play.production.stop();
    }
  },
);

class Play {
  readonly production: Installation;
  readonly #dumps: (Dump & { of: 'production' | 'old primary' | 'staging' })[] = [];
  /** The ids of the events that production's log has had, by service, and of those that its retention has not cut. */
  readonly #published = new Map(SERVICES.map((name) => [name, new Set<string>()]));
  readonly #retained = new Set<string>();
  readonly #ofStaging = new Set<string>();
  readonly #due: string[] = [];
  #decisions: Decision[] = [];
  readonly #restored = new Set<string>();
  /** Whether a recovery may need a person, as after a wrong dump, a release or a cut of the log. */
  #isCrooked = false;
  #claims = 0;

  constructor(production: Installation) {
    this.production = production;
  }

  /** @returns whether the installation serves afterwards */
  async round({ daily, clumsy, last }: Drawn<typeof round>): Promise<boolean> {
    await this.production.settle();
    await this.#do({ type: 'dump' });
    for (const each of [...daily, ...clumsy]) await this.#do(each);
    for (const name of new Set([last.service, ...this.#restored]))
      await this.#restore(this.#pick(name, last.dump, 'production'));
    this.#restored.clear();
    const recovered = await this.#recover();
    const held = await this.#listHeld();
    if (held.length > 0) return (this.#checkHeld(held, recovered), false);
    await this.#checkWhole(recovered);
    return true;
  }

  async #do(act: Act): Promise<void> {
    const { production } = this;
    const acts: { [Type in Act['type']]: (drawn: Extract<Act, { type: Type }>) => unknown } = {
      claim: ({ cents, policyId }) => this.#claim(cents, policyId),
      release: ({ minimum }) => {
        this.#isCrooked ||= minimum !== production.release.minimum;
        return production.deploy({ ...production.release, minimum });
      },
      dump: () =>
        this.#dumps.push(...SERVICES.map((name) => ({ ...production.dump(name), of: 'production' as const }))),
      archive: () => this.#endByHand('pay'),
      skip: () => this.#endByHand('audit'),
      rest: ({ ms }) => production.rest(ms),
      staging: (drawn) => this.#dumpStaging(drawn),
      failover: () => this.#failOver(),
      lostLog: () => production.loseLog().then(() => this.#recover()),
      retention: () => this.#cutLog(),
      blunder: async ({ service, of, dump, flags }) => {
        await this.#restore(this.#pick(service, dump, of));
        if (flags) await this.#recover(flags);
      },
    };
    await (acts[act.type] as (drawn: Act) => unknown)(act);
    this.#notePublished();
    this.#checkDecisions();
  }

  async #claim(cents: number, policyId?: string): Promise<void> {
    const { production } = this;
    const claimId = `c${(this.#claims += 1)}`;
    const { minimum, isInline } = production.release;
    // The claims of a service that runs on a wrong dump may be lost with it.
    if (!(await production.claim(claimId, cents, policyId)) || this.#restored.size > 0) return;
    if (cents >= minimum) return void this.#due.push(`pay ${claimId}`, `audit ${claimId}`);
    this.#decide(`pay ${claimId}`, isInline ? undefined : 'claims');
    this.#decide(`audit ${claimId}`, 'claims');
  }

  #decide(effect: string, forgottenWith?: string): void {
    this.#decisions.push({ effect, at: this.production.clock.now(), forgottenWith });
  }

  /** A command fails, the operator gives it up, and then its cause is mended. */
  async #endByHand(what: 'pay' | 'audit'): Promise<void> {
    const { production } = this;
    const claimId = `c${(this.#claims += 1)}`;
    production.outside.failing.add(`${what} ${claimId}`);
    assert.ok(await production.claim(claimId, 50));
    const reason = 'done at the desk';
    const { status } = await (what === 'pay'
      ? production.call('bank', 'POST /dead-letters/bank/archive', { queue: 'bank.pay', all: true, reason })
      : production.call('claims', `POST /sagas/audit/${claimId}/skip`, { step: 'audit', reason }));
    assert.ok(status < 300, `the operator's request has got ${status}`);
    await production.settle();
    production.outside.failing.clear();
    // A skip leaves no event in the bank, so a bank that is restored may serve, and retry, before the recovery.
    if (what === 'audit') this.#decide(`audit ${claimId}`, 'bank');
    else this.#decisions.push({ effect: `pay ${claimId}`, at: production.clock.now(), isArchive: true });
  }

  async #dumpStaging({ isCopy, claims, sharesPolicies }: Extract<Act, { type: 'staging' }>): Promise<void> {
    const staging = await this.production.startStaging(isCopy);
    for (let count = 0; count < claims; count += 1)
      await staging.claim(`s${(this.#claims += 1)}`, 50, sharesPolicies ? 'p1' : undefined);
    await staging.settle();
    await staging.stop();
    for (const name of SERVICES) {
      const own = new Set(this.production.stored(name).map(({ id }) => id));
      for (const { id } of staging.stored(name)) if (!own.has(id)) this.#ofStaging.add(id);
      this.#dumps.push({ ...staging.dump(name), of: 'staging' });
    }
  }

  /** A standby takes over without the last commit, which was never published. The old primary's disk is kept. */
  async #failOver(): Promise<void> {
    const { production } = this;
    const standby = production.dump('claims');
    production.cutOff.add('claims');
    await production.claim(`c${(this.#claims += 1)}`, 50, 'p1');
    this.#dumps.push({ ...production.dump('claims'), of: 'old primary' });
    await production.restore(standby);
    await this.#recover();
  }

  /** The broker's own retention deletes all that was written so far, a day later. */
  async #cutLog(): Promise<void> {
    const { production } = this;
    await production.rest(24 * HOUR_MS);
    for (const { partitions } of production.memory.log.topics.values())
      for (const each of partitions) each.forget(production.clock.now() - HOUR_MS);
    this.#retained.clear();
    // The bank's database now has the only record of what was archived.
    for (const each of this.#decisions) if (each.isArchive) each.forgottenWith = 'bank';
    this.#isCrooked = true;
  }

  #pick(name: string, index: number, of: string) {
    const all = this.#dumps.filter((each) => each.service === name);
    const dumps = all.some((each) => each.of === of) ? all.filter((each) => each.of === of) : all;
    return dumps[index % dumps.length]!;
  }

  async #restore(dump: Dump & { of: string }): Promise<void> {
    this.#isCrooked ||= dump.of !== 'production';
    this.#restored.add(dump.service);
    this.#decisions = this.#decisions.filter(
      ({ at, forgottenWith }) => forgottenWith !== dump.service || at <= dump.at,
    );
    await this.production.restore(dump);
    this.#notePublished();
  }

  async #recover(flags?: Partial<SystemRecoveryOptions>): Promise<Recovered> {
    const recovered = await this.production.recover(flags);
    if (!recovered.report) tally.refusals += 1;
    const logged = new Set(SERVICES.flatMap((name) => this.production.published(name).map(({ id }) => id)));
    const destroyed = [...this.#retained].filter((id) => !logged.has(id));
    assert.equal(destroyed.length, 0, `the log has lost published events to a recovery:\n${recovered.text}`);
    const foreign = [...this.#ofStaging].filter((id) => logged.has(id));
    assert.equal(foreign.length, 0, `the log has got events of staging:\n${recovered.text}`);
    this.#notePublished();
    this.#checkDecisions();
    return recovered;
  }

  #notePublished(): void {
    for (const [name, ids] of this.#published)
      for (const { id } of this.production.published(name)) for (const set of [ids, this.#retained]) set.add(id);
  }

  #checkDecisions(): void {
    const undone = this.#decisions.filter(({ effect }) => this.production.outside.done.has(effect));
    assert.equal(undone.length, 0, `this was left out or given up, and has run: ${undone[0]?.effect}`);
  }

  async #listHeld(): Promise<string[]> {
    const areHeld = await Promise.all(SERVICES.map((name) => this.production.isHeld(name)));
    return SERVICES.filter((_, at) => areHeld[at]);
  }

  #checkHeld(held: string[], { text, report }: Recovered): void {
    assert.ok(this.#isCrooked, `a straight recovery needs a person:\n${text}`);
    const isExplained = (name: string) => new RegExp(`database of ${name} seems|${name} .*takes no write`).test(text);
    assert.ok(
      report ? held.every(isExplained) : held.some(isExplained),
      `${held.join()} is held for no reason:\n${text}`,
    );
    tally.held += 1;
  }

  async #checkWhole({ text }: Recovered): Promise<void> {
    const { production } = this;
    const { breaches, cancelled } = await production.audit();
    for (const [name, ids] of this.#published) {
      const stored = new Set(production.stored(name).map(({ id }) => id));
      const lacking = [...ids].filter((id) => !stored.has(id) && this.#retained.has(id));
      assert.equal(lacking.length, 0, `${name} serves without published events:\n${text}`);
    }
    this.#checkDecisions();
    const undone = this.#due.filter((effect) => !production.outside.done.has(effect));
    assert.deepEqual({ undone, cancelled }, { undone: [], cancelled: 0 });
    tally.whole += 1;
    if (this.#isCrooked) return;
    assert.equal([...breaches, ...(await production.parked())].join('\n'), '');
    tally.straight += 1;
  }
}

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { ServedBed } from '@tradewind/core/tenants/conformance/served-bed.ts';
import { totalLag } from '@tradewind/log/total-lag.ts';
import { waitUntil } from '../../../../test/harness/wait-until.ts';
import type { PassReport } from '../pass.ts';
import { Calendar, DAY_MS } from './calendar.ts';
import { clubs, lateCalls, type Release } from './clubs.ts';

const NOT_EXPIRING = /^\S+\.(answers|dead) |^\S+ \(superseded-letter:/;

/** Releases of the clubs, one after the other, on a database whose clock can be moved. */
export class ClubsBed extends ServedBed {
  checkout = { name: 'clubs', file: '' };
  calendar!: Calendar;
  #files = 0;

  static async open(env: Record<string, string> = {}): Promise<ClubsBed> {
    const bed = new ClubsBed('clubs');
    bed.defer(() => bed.calendar?.close());
    await bed.openDatabase(env);
    bed.defer(() => lateCalls.splice(0).forEach((answer) => answer(false)));
    bed.calendar = await Calendar.open(bed.database.url);
    return bed;
  }

  /** Replaces the process that runs. @param skewDays how far the clock of the new one is ahead */
  async release(release: Release, skewDays = 0): Promise<void> {
    await this.running?.stop();
    this.calendar.skewMs = skewDays * DAY_MS;
    this.running = await this.database.serve(clubs(release), this.env);
    this.checkOut(release);
  }

  /** Gives the command line the code of a release, which need not be the one that runs. */
  checkOut(release: Release): void {
    this.checkout.file = path.join(this.folder, `system-${(this.#files += 1)}.mjs`);
    const source = JSON.stringify(path.join(import.meta.dirname, 'clubs.ts'));
    writeFileSync(
      this.checkout.file,
      `import { clubs } from ${source}; export default clubs(${JSON.stringify(release)});`,
    );
  }

  /** Posts a payload whose only text of its own is `mark-NAME`. */
  async write(route: string, name: string, fields: object = {}, tenant = 'north'): Promise<void> {
    const further = {
      members: { mail: 'member@example.test' },
      provider: { account: tenant },
      orders: { memberId: `of-${name}` },
    };
    const body = { id: name, mark: `mark-${name}`, ...further[route as keyof typeof further], ...fields };
    const answer = await this.send(route === 'provider' ? undefined : tenant, `POST /${route}`, body);
    assert.equal(typeof answer, 'object', `POST /${route} has answered ${answer}`);
  }

  /** Waits until no saga is open, and every consumer has read the log. */
  async settle(): Promise<void> {
    const { services, brokers } = this.running.current()!;
    const isBusy = async ({ store, declared }: (typeof services)[number]) => {
      if ((await store!.backlog('log')).rows > 0) return true;
      const timers = await store!.listTimers('', 1_000);
      const lags = await Promise.all(
        declared.needs.groups.map(({ name, topics }) => totalLag(brokers.log, name, topics)),
      );
      return timers.some(({ id }) => !id.startsWith('engine.')) || lags.some((lag) => lag > 0);
    };
    await waitUntil('the system is at rest', async () => !(await Promise.all(services.map(isBusy))).includes(true), {
      withinMs: 40_000,
      everyMs: 30,
    });
  }

  async expire(flags = ''): Promise<PassReport & { code: number; said: string }> {
    const { code, text } = await this.run(`storage expire --json ${flags}`.trim());
    assert.notEqual(code, 2, text);
    const report: PassReport = JSON.parse(text);
    return { ...report, code, said: [...report.blockers, ...report.left].map(({ why }) => why).join(' ') };
  }

  /** Returns the tables that have the mark of each name, apart from stored responses and dead letters, which no pass deletes. */
  async findMarks(): Promise<Map<string, Set<string>>> {
    const found = new Map<string, Set<string>>();
    for (const line of (await this.dump('mark-')).filter((row) => !NOT_EXPIRING.test(row)))
      for (const [, name = ''] of line.matchAll(/mark-(\w+)/g))
        found.set(name, (found.get(name) ?? new Set()).add(line.split(' ', 1).join()));
    return found;
  }

  /** Returns the breaches that the ledger finds. */
  async askLedger(): Promise<unknown[]> {
    const { code, text } = await this.run('ledger check --json');
    assert.notEqual(code, 2, text);
    return JSON.parse(text).invariants.filter(({ holds }: { holds: boolean }) => !holds);
  }
}

import { existsSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { withBed, type Bed } from '../../../bed/bed.ts';
import { trustIssuer } from '../../../bed/hosted.ts';
import { launch } from '../../../bed/launch.ts';
import { createOwnedDatabase, startDatabaseServer } from '../../../bed/postgres.ts';
import { endOf, Project } from '../../../bed/project.ts';
import type { ServedSystem } from '../../../bed/topologies/serve.ts';
import type { Design, Edition } from '../../design/design.ts';
import { partsOf } from '../../design/lookups.ts';
import { Dice } from '../../draw/dice.ts';
import { toFacts } from '../../oracles/facts.ts';
import { judge } from '../../oracles/judge.ts';
import type { Finding, Observed } from '../../oracles/observed.ts';
import { judgeRefusedRelease } from '../../oracles/starts.ts';
import { printSystem } from '../../print/print-system.ts';
import type { Client } from '../client.ts';
import { countWork } from '../counts.ts';
import { Exchanges } from '../exchanges.ts';
import { erase, inspect } from '../inspect.ts';
import type { Provider } from '../provider.ts';
import type { Outcome, Trial } from '../trial.ts';
import { createHttpClient } from './http-client.ts';
import { serveProvider } from './provider-server.ts';
import { findText, findWaitingWork, readEvents } from './stored-data.ts';
import { drawBlows, PROCESSES, Storm } from './storm.ts';

export const SERVED = { beatMs: 6_000, cron: '*/6 * * * * *' };
/** All processes share the machine's clock, but an event is stamped some time before it is stored. */
const SKEW_MS = 1_000;
/** Visits begin this many times later than in a simulation, since a process takes seconds to start. */
const STRETCH = 3;
const WORKLOAD_MS = 6_000 * STRETCH;
const RESTS_WITHIN_MS = 240_000;

/**
 * Plays a trial on processes of `tradewind serve` and a PostgreSQL of their own, and asks the oracles and the ledger.
 * @param installed the folder of a project in which the package is installed.
 */
export function playServed(trial: Trial, installed: string): Promise<Outcome> {
  // A source needs Kafka, and the simulation has tried the misspelt fields.
  const { misspelt, ...valid } = trial.design;
  const parts = valid.parts.map((part) => (part.kind === 'source' ? { ...part, kind: 'webhook' as const } : part));
  return withBed('drawn', (bed) => new ServedRun(bed, { ...trial, design: { ...valid, parts } }, installed).play());
}

class ServedRun {
  readonly #bed: Bed;
  readonly #trial: Trial;
  readonly #design: Design;
  readonly #installed: string;
  readonly #used = new Set<string>();
  /** Schedules tick only during one minute of each half hour, so that the system comes to rest. This is its beginning. */
  readonly #ticksFrom = Math.round(Date.now() / 60_000 + 0.1) * 60_000;

  constructor(bed: Bed, trial: Trial, installed: string) {
    this.#bed = bed;
    this.#trial = trial;
    this.#design = trial.design;
    this.#installed = installed;
  }

  async play(): Promise<Outcome> {
    const { provider, url } = await serveProvider(this.#bed, this.#trial);
    const server = await startDatabaseServer(this.#bed);
    const project = this.#writeProject('old', { PROVIDER_URL: url });
    const issuer = await trustIssuer(project, project.path('issuer'), 'https://login.example/');
    const system = await launch(project, 'serve', {
      processes: PROCESSES,
      databaseUrl: await createOwnedDatabase(server),
    });
    const client = createHttpClient(system, issuer);
    const exchanges = new Exchanges(this.#design, client, SERVED.beatMs);
    const storm = new Storm(system);
    const { edition, refusal } = await this.#playVisits(exchanges, storm, system);
    const last = edition === 'new' ? this.#writeProject('new', project.env) : project;
    const ofLedger = await this.#awaitRest(last, provider, server.url('app'));
    const known = {
      design: this.#design,
      edition,
      facts: toFacts(this.#design, await readEvents(client, this.#design)),
      exchanges: exchanges.all,
    };
    const observed: Observed = {
      ...known,
      ...(await this.#inspect(client, known, last, server.url('app'))),
      beatMs: SERVED.beatMs,
      skewMs: SKEW_MS,
      calls: provider.calls,
      standstills: storm.standstills,
      isCalm: false,
      leasesMayLapse: false,
      operatorsCancel: false,
    };
    const ofRelease = refusal === undefined ? [] : judgeRefusedRelease(this.#design, refusal);
    const counts = { ...countWork(observed), ...storm.counts, 'refused releases': Number(refusal !== undefined) };
    return { findings: [...ofRelease, ...ofLedger, ...judge(observed)], counts, used: [...this.#used] };
  }

  #writeProject(edition: Edition, env: NodeJS.ProcessEnv): Project {
    const minute = new Date(this.#ticksFrom).getUTCMinutes() % 30;
    const { source, used } = printSystem(this.#design, {
      beatMs: SERVED.beatMs,
      cron: `*/6 ${minute},${minute + 30} * * * *`,
      edition,
    });
    for (const option of used) this.#used.add(option);
    const project = new Project(this.#bed, edition, { env });
    project.write('system.ts', source);
    if (!existsSync(project.path('node_modules')))
      symlinkSync(path.join(this.#installed, 'node_modules'), project.path('node_modules'));
    return project;
  }

  /** A release comes in the middle of the visits, and the other faults before and after it. */
  async #playVisits(
    exchanges: Exchanges,
    storm: Storm,
    { project }: ServedSystem,
  ): Promise<{ edition: Edition; refusal?: string }> {
    const { visits, seed, isCalm } = this.#trial;
    await Promise.all(visits.filter(({ isSetUp }) => isSetUp).map((visit) => exchanges.play(visit)));
    const playing = visits
      .filter(({ isSetUp }) => !isSetUp)
      .map((visit) => sleep(visit.at * STRETCH).then(() => exchanges.play(visit)));
    const blows = isCalm ? [] : drawBlows(new Dice(`storm ${seed}`), WORKLOAD_MS);
    const disturb = async () => {
      if (!this.#design.release) return storm.play(blows).then(() => ({ edition: 'old' as const }));
      await sleep(WORKLOAD_MS / 3);
      const refusal = await storm.release(this.#writeProject('new', project.env));
      await storm.play(blows.slice(0, 1).map((blow) => ({ ...blow, at: 0 })));
      return { edition: refusal === undefined ? ('new' as const) : ('old' as const), refusal };
    };
    const [result] = await Promise.all([disturb(), ...playing]);
    return result;
  }

  /** Work moves between tables while they are read, so the system must be quiet before and after the ledger has been asked. */
  async #awaitRest(project: Project, provider: Provider, url: string): Promise<Finding[]> {
    if (partsOf(this.#design, 'schedule').length > 0) await sleep(Math.max(0, this.#ticksFrom + 61_000 - Date.now()));
    const findWork = async () => [...(await findWaitingWork(url)), ...(provider.running > 0 ? ['the provider'] : [])];
    for (const end = Date.now() + RESTS_WITHIN_MS; Date.now() < end; await sleep(1_000)) {
      const calls = provider.calls.length;
      if ((await findWork()).length > 0) continue;
      const { invariants } = await project.checkLedger([], '60s');
      if ((await findWork()).length > 0 || provider.calls.length > calls) continue;
      return invariants.flatMap(({ name, breaches, inFlight }) => [
        ...breaches.first.map(({ subject, detail }) => ({ oracle: name, part: subject, detail })),
        ...(inFlight > 0 ? [{ oracle: 'comes-to-rest', part: name, detail: `${inFlight} are in flight` }] : []),
      ]);
    }
    return [{ oracle: 'comes-to-rest', part: '', detail: `work waits in ${(await findWork()).join(', ')}` }];
  }

  async #inspect(client: Client, known: Parameters<typeof inspect>[1], project: Project, url: string) {
    const readings = await inspect(client, known);
    const erasure = await erase(
      client,
      { design: this.#design, readings },
      {
        async erase(customer, tenant) {
          const options = [
            '--confirm',
            customer,
            '--accept-open-sagas',
            '--accept-namesakes',
            ...(tenant ? ['--tenant', tenant] : []),
          ];
          return (await endOf(project.start('personal-data', 'erase', customer, ...options))).code === 0;
        },
        search: (text) => findText(url, text),
      },
    );
    return { readings, erasure };
  }
}

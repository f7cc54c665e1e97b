import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import type { Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { sql } from '../../test/harness/database.ts';
import { poll } from '../../test/harness/wait-until.ts';

const WORKER = 'jobs.on-job-added';
const BATCH = 500;
const POLLING = { everyMs: 100, withinMs: 1_800_000 };

export type Situation = 'pause' | 'limit' | 'dead provider';
export type Office = Awaited<ReturnType<typeof openOffice>>;

interface OfficeOptions {
  databaseUrl: string;
  situation: Situation;
  processes: number;
  /** The folder of the installations that all offices share. */
  installations: string;
}

/** Serves system.ts from the installed package, with something that keeps its worker's commands waiting. */
export async function openOffice(bed: Bed, { databaseUrl, situation, processes, installations }: OfficeOptions) {
  const installed = await installProject(bed, { system: new URL('system.ts', import.meta.url), installations });
  const project = installed.with({ SITUATION: situation, LOG_LEVEL: 'silent' });
  const system = await launch(project, 'serve', { databaseUrl, processes });
  const client = await system.connect();
  if (situation === 'pause') await project.tradewind('workers', 'pause', WORKER, '--reason', 'a benchmark');
  const holds = (condition: string) => waitForSql(databaseUrl, condition);
  const add = (customer: string, count: number) => client.call('/jobs', { batchId: randomUUID(), customer, count });
  return {
    system,
    project,
    add,
    /** Adds commands for one customer, and waits until they have their rows. A limit lets a few of them run. */
    async fill(count: number) {
      for (let left = count; left > 0; left -= BATCH) await add('busy', Math.min(BATCH, left));
      const rows = 'select sum(value::int) from tradewind_jobs.backlog_queues, jsonb_each_text(counts)';
      await holds(`(${rows}) >= ${situation === 'limit' ? Math.floor(0.995 * count) - 5 : count}`);
    },
    resume: () => project.tradewind('workers', 'resume', WORKER),
    drained: () => holds(`not exists (select from tradewind_jobs.backlog)`),
    /** Returns the epoch time of a customer's first call. */
    calledAt: (customer: string) => poll('a call', () => readTime(project.path(`${customer}.call`)), POLLING),
  };
}

export async function waitForSql(url: string, condition: string): Promise<void> {
  await poll(condition, async () => (await sql(url, `select where ${condition}`)).length > 0, POLLING);
}

/** Returns the time in a file, or 0 while there is none. */
export const readTime = (file: string) => (existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0);

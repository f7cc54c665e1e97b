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

interface OfficeOptions {
  databaseUrl: string;
  /** The folder of the installations that all offices share. */
  installations: string;
}

/** Serves system.ts from the installed package, with its worker paused. */
export async function openOffice(bed: Bed, { databaseUrl, installations }: OfficeOptions) {
  const installed = await installProject(bed, { system: new URL('system.ts', import.meta.url), installations });
  const project = installed.with({ LOG_LEVEL: 'silent' });
  const client = await (await launch(project, 'serve', { databaseUrl })).connect();
  await project.tradewind('workers', 'pause', WORKER, '--reason', 'a benchmark');
  const holds = (condition: string) => waitForSql(databaseUrl, condition);
  return {
    project,
    /** Adds commands, and waits until they have their rows. */
    async fill(count: number) {
      for (let left = count; left > 0; left -= BATCH)
        await client.call('/jobs', { batchId: randomUUID(), customer: 'busy', count: Math.min(BATCH, left) });
      await holds(`(select sum(value::int) from tradewind_jobs.backlog_queues, jsonb_each_text(counts)) >= ${count}`);
    },
    resume: () => project.tradewind('workers', 'resume', WORKER),
    drained: () => holds(`not exists (select from tradewind_jobs.backlog)`),
    /** Returns the epoch time of the first call. */
    calledAt: () => poll('a call', () => readTime(project.path('first.call')), POLLING),
  };
}

export async function waitForSql(url: string, condition: string): Promise<void> {
  await poll(condition, async () => (await sql(url, `select where ${condition}`)).length > 0, POLLING);
}

/** Returns the time in a file, or 0 while there is none. */
export const readTime = (file: string) => (existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0);

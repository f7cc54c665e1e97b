import { parse } from 'node:path';
import type { OpenApiDocument } from '@tradewind/chassis/http/openapi/document.ts';
import { createProgress, progressBar } from '@tradewind/client/progress.ts';
import type { Command } from 'commander';
import { callerOf, withApi } from '../../api.ts';
import { formatNumber } from '../../number-format.ts';
import { resolveTarget } from '../../target.ts';
import {
  firstLine,
  flushOutput,
  INTERRUPTED,
  UNCERTAIN,
  UncertainOutcome,
  UserError,
  writeResult,
  type CommandContext,
} from '../../terminal.ts';
import type { Past } from './journal/history.ts';
import { identifyRows, type IdentifiedRow, type IdentifiedRows } from './journal/identify-rows.ts';
import { Journal } from './journal/journal.ts';
import { findJournal } from './journal/place.ts';
import type { ImportOptions } from './options.ts';
import { surveyRows, withhold } from './plan.ts';
import { createPreview } from './preview.ts';
import { addOutcome, countHandled, formatReport, type Outcome, type Report } from './report.ts';
import { findRoute, type ImportRoute } from './route/route.ts';
import { withRows } from './rows/open.ts';
import { Sender } from './send.ts';

const PROGRESS_EVERY_MS = 50;

interface Job {
  context: CommandContext;
  options: ImportOptions;
  route: ImportRoute;
  journal: Journal;
  rows: IdentifiedRows;
  report: Report;
}

/** Reads the whole file and compares it with the journal, and only then sends its rows. @throws UserError */
export async function runImport(
  program: Command,
  context: CommandContext,
  options: ImportOptions & { file: string; path: string },
): Promise<void> {
  const { file, dryRun = false, batch = parse(file).name } = options;
  const document = await withApi(program, context, (api) =>
    api.request<OpenApiDocument>({ method: 'GET', path: '/openapi.json' }),
  );
  const route = findRoute(document, options.method, options.path);
  if (context.screen.isTTY) context.err(`Reading ${file}`);
  await withRows(file, route, options, async ({ count: rows, read }) => {
    const place = await findJournal(resolveTarget(program, context), context, route, options);
    const journal = await (dryRun ? Journal.read(place) : Journal.open(place)).catch((error: unknown) => {
      throw new UserError(`the journal cannot be opened: ${firstLine(error)}; --journal names another folder`);
    });
    try {
      await surveyRows(identifyRows(read(), journal), journal.history, batch, options);
      const report = { dryRun, batch, journal: place, rows, imported: 0, importedBefore: 0, refused: [], unknown: [] };
      const job = { context, options, route, journal, report, rows: identifyRows(read(), journal) };
      await (dryRun ? preview(job) : send(program, job));
    } finally {
      journal.close();
    }
  });
}

async function preview(job: Job): Promise<void> {
  await handleRows(job, createPreview(job.route, job.report));
  await printReport(job);
}

async function send(program: Command, job: Job): Promise<void> {
  const { context, options, route, journal, report } = job;
  const caller = callerOf(options);
  const settings = { ...(caller && { caller }), tenant: options.tenant, retryWindowMs: options.retryFor };
  const interrupted = context.interrupted();
  const failure = new AbortController();
  const stopping = AbortSignal.any([interrupted, failure.signal]);
  const stop = (error: unknown) => failure.abort(error);
  await withApi(
    program,
    context,
    async (api) => {
      stopping.addEventListener('abort', () => api.stopRetrying());
      const sender = new Sender({ api, route, journal, batch: report.batch, stopping, stop });
      await handleRows(job, (row, past) => sender.send(row, past), stopping);
    },
    { ...settings, resumable: true },
  ).catch(stop);
  const hasChanged = report.imported + report.unknown.length > 0;
  if (hasChanged || !failure.signal.aborted) await printReport(job).catch(stop);
  const advice = 'run the same command again to go on';
  if (interrupted.aborted) throw new UncertainOutcome(`interrupted; ${advice}`, INTERRUPTED);
  if (!failure.signal.aborted) return;
  const reason = firstLine(failure.signal.reason);
  throw hasChanged ? new UncertainOutcome(`${reason}; ${advice}`) : new UserError(reason);
}

/** Gives `handle` each row that is to be sent, and counts the outcomes of all rows. */
async function handleRows(
  { context, options, route, journal, rows, report }: Job,
  handle: (row: IdentifiedRow, past: Past | undefined) => Outcome | Promise<Outcome | undefined>,
  stopping?: AbortSignal,
): Promise<void> {
  const progress = createProgress(context.screen);
  let shownAt = 0;
  const show = () => {
    shownAt = Date.now();
    progress.show(`${progressBar(countHandled(report), report.rows)}, ${formatNumber(report.refused.length)} refused`);
  };
  const pasts = journal.history.get(report.batch);
  const decide = (row: IdentifiedRow) => {
    const past = pasts?.get(row.id);
    return withhold(past, Date.now(), route.keysKeptMs, options) ?? handle(row, past);
  };
  const work = async () => {
    // All workers share one generator, which hands out its rows in order, and ends for all when one leaves the loop.
    for await (const row of rows) {
      if (stopping?.aborted) return;
      const outcome = 'reason' in row ? { type: 'refused' as const, reason: row.reason } : await decide(row);
      if (!outcome) continue;
      addOutcome(report, row.line, outcome);
      if (Date.now() - shownAt >= PROGRESS_EVERY_MS) show();
    }
  };
  await Promise.all(Array.from({ length: options.concurrency }, work));
  if (shownAt > 0) show();
  progress.end();
}

async function printReport({ context, options, report }: Job): Promise<void> {
  const { refused, unknown } = report;
  for (const problems of [refused, unknown]) problems.sort((one, other) => one.line - other.line);
  if (refused.length > 0) context.exit(1);
  if (unknown.length > 0) context.exit(UNCERTAIN);
  writeResult(context, options.json, report, () => formatReport(report));
  await flushOutput(context);
}

import { parse } from 'node:path';
import type { OpenApiDocument } from '@tradewind/chassis/http/openapi/document.ts';
import { createProgress, progressBar } from '@tradewind/client/progress.ts';
import type { Command } from 'commander';
import { callerOf, withApi } from '../../api.ts';
import { formatNumber } from '../../number-format.ts';
import {
  firstLine,
  flushOutput,
  INTERRUPTED,
  UncertainOutcome,
  UserError,
  writeResult,
  type CommandContext,
} from '../../terminal.ts';
import { handleRows, type HandleRow, type Handling } from './handle-rows.ts';
import { findJournal } from './journal/find-journal.ts';
import { identifyRows } from './journal/identify-rows.ts';
import { Journal } from './journal/journal.ts';
import type { ImportOptions } from './options.ts';
import { surveyRows } from './plan.ts';
import { createPreview } from './preview.ts';
import { beginReport, countHandled, exitCodeOf, formatReport } from './report.ts';
import { findRoute, type ImportRoute } from './route/route.ts';
import { withRows } from './rows/open.ts';
import { Sender } from './send.ts';

const PROGRESS_EVERY_MS = 50;

interface Job extends Handling {
  context: CommandContext;
  options: ImportOptions;
  route: ImportRoute;
  journal: Journal;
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
  const warn = (line: string) => context.err(line);
  await withRows(file, route, { ...options, warn }, async ({ count: rows, read }) => {
    const place = await findJournal(program, context, route, options);
    const journal = await (dryRun ? Journal.read(place) : Journal.open(place)).catch((error: unknown) => {
      throw new UserError(`the journal cannot be opened: ${firstLine(error)}; --journal names another folder`);
    });
    try {
      const identify = () => identifyRows(read(), journal, route, options.customer);
      const plan = await surveyRows(identify(), journal.history, batch, options);
      const report = beginReport({ dryRun, batch, journal: place, rows }, plan);
      const job = { context, options, route, journal, plan, report, rows: identify() };
      await (dryRun ? preview(job) : send(program, job));
    } finally {
      journal.close();
    }
  });
}

async function preview(job: Job): Promise<void> {
  await handleWithProgress(job, createPreview(job.route, job.report));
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
      const sender = new Sender({ api, route, journal, batch: report.batch, stop });
      await handleWithProgress({ ...job, stopping }, (row, past) => sender.send(row, past));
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

async function handleWithProgress(job: Job, handle: HandleRow): Promise<void> {
  const { context, report } = job;
  const progress = createProgress(context.screen);
  let shownAt = 0;
  const show = () => {
    shownAt = Date.now();
    const [done, of] = [countHandled(report), report.rows];
    progress.show(`${progressBar(done, of)}, ${formatNumber(report.refused.length)} refused`, { done, of });
  };
  await handleRows(job, handle, () => Date.now() - shownAt >= PROGRESS_EVERY_MS && show());
  if (shownAt > 0) show();
  progress.end();
}

async function printReport({ context, options, report }: Job): Promise<void> {
  const { refused, unknown, outOfOrder } = report;
  for (const problems of [refused, unknown, outOfOrder]) problems.sort((one, other) => one.line - other.line);
  const code = exitCodeOf(report, options);
  if (code !== 0) context.exit(code);
  writeResult(context, options.json, report, () => formatReport(report));
  await flushOutput(context);
}

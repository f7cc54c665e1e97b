import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import { formatCount, formatNumber } from '../../number-format.ts';
import { UNCERTAIN } from '../../terminal.ts';
import type { ImportOptions } from './options.ts';
import type { RequestRow, RowProblem } from './rows/row.ts';

export type Outcome =
  { type: 'imported' | 'importedBefore' } | { type: 'refused' | 'unknown'; code?: string; reason: string };

/** The result of an import, as `--json` prints it. */
export interface Report {
  dryRun: boolean;
  batch: string;
  journal: string;
  rows: number;
  /** The rows that this run has imported, or that a dry run would send. */
  imported: number;
  importedBefore: number;
  refused: (RowProblem & { code?: string })[];
  /** The rows that may or may not have taken effect. */
  unknown: (RowProblem & { code?: string })[];
  /** The rows that an earlier run has sent in another order than the file has now. */
  outOfOrder: RowProblem[];
  /** The rows that an earlier run has sent, and that the file lacks. A journal of 0.5.0 does not have their lines. */
  missing: { formerLine: number | null }[];
  /** The first requests that a dry run would send. */
  sample?: Omit<RequestRow, 'values'>[];
}

const SHOWN_REQUESTS = 3;
const SHOWN_LINES = 20;

export function beginReport(
  run: Pick<Report, 'dryRun' | 'batch' | 'journal' | 'rows'>,
  { outOfOrder, missing }: Pick<Report, 'outOfOrder' | 'missing'>,
): Report {
  return { ...run, imported: 0, importedBefore: 0, refused: [], unknown: [], outOfOrder, missing };
}

/** Returns the exit code of a run that has reached the end of its file. */
export function exitCodeOf(report: Report, { acceptChanges }: Pick<ImportOptions, 'acceptChanges'>): number {
  const { unknown, refused, outOfOrder, missing } = report;
  if (unknown.length > 0) return UNCERTAIN;
  return refused.length + outOfOrder.length + (acceptChanges ? 0 : missing.length) > 0 ? 1 : 0;
}

export function describeMissing(missing: Report['missing'], batch = 'the batch'): string {
  const lines = missing.flatMap(({ formerLine }) => formerLine ?? []).sort((one, other) => one - other);
  const shown = lines.slice(0, SHOWN_LINES);
  const list = shown.join(', ') + (shown.length < missing.length ? ' and more' : '');
  const where = shown.length > 0 ? ` (then ${missing.length > 1 ? 'lines' : 'line'} ${list})` : '';
  return `the file lacks ${formatCount(missing.length, 'row')} that ${batch} has sent${where}`;
}

export function addOutcome(report: Report, line: number, outcome: Outcome): void {
  if ('reason' in outcome) {
    const { type, ...problem } = outcome;
    report[type].push({ line, ...problem });
  } else report[outcome.type] += 1;
}

export function countHandled({ imported, importedBefore, refused, unknown }: Report): number {
  return imported + importedBefore + refused.length + unknown.length;
}

export function formatReport(report: Report): string {
  const { dryRun, rows, imported, importedBefore, refused, unknown, outOfOrder, missing, sample = [] } = report;
  const counts = Object.entries({
    [dryRun ? 'would be sent' : 'imported']: imported,
    'imported before': importedBefore,
    refused: refused.length,
    unknown: unknown.length,
    left: rows - countHandled(report),
  }).flatMap(([what, count], place) => (place === 0 || count > 0 ? `${formatNumber(count)} ${what}` : []));
  const lines = [
    ...sample
      .slice(0, SHOWN_REQUESTS)
      .map(({ line, path, body = {} }) => `line ${line} reads as ${path} ${JSON.stringify(body)}`),
    ...[...refused, ...outOfOrder].map(({ line, reason }) => `line ${line}: ${reason}`),
    ...unknown.map(({ line, reason }) => `line ${line}: outcome unknown: ${reason}`),
    ...(missing.length > 0
      ? [`${describeMissing(missing)}; removing a row undoes nothing, which --accept-changes accepts`]
      : []),
    `${formatCount(rows, 'row')}: ${counts.join(', ')}`,
    dryRun
      ? 'Nothing was sent. A dry run checks the schema, and neither rights nor business rules.'
      : `A later run needs the journal ${report.journal}`,
  ];
  return lines.map((line) => escapeControls(line)).join('\n');
}

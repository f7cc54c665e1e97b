import { escapeControls } from '@tradewind/access/escape-controls.ts';
import { formatCount, formatNumber } from '../../number-format.ts';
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
  /** The first requests that a dry run would send. */
  sample?: Omit<RequestRow, 'values'>[];
}

const SHOWN_REQUESTS = 3;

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
  const { dryRun, rows, imported, importedBefore, refused, unknown, sample = [] } = report;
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
    ...refused.map(({ line, reason }) => `line ${line}: ${reason}`),
    ...unknown.map(({ line, reason }) => `line ${line}: outcome unknown: ${reason}`),
    `${formatCount(rows, 'row')}: ${counts.join(', ')}`,
    dryRun
      ? 'Nothing was sent. A dry run checks the schema, and neither rights nor business rules.'
      : `A later run needs the journal ${report.journal}`,
  ];
  return lines.map((line) => escapeControls(line)).join('\n');
}

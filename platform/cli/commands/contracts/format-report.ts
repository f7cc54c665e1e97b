import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import type { Report } from '@tradewind/upkeep/evolution/check.ts';
import { listOf, type Finding } from '@tradewind/upkeep/evolution/finding.ts';

const SIGNS: Record<Finding['level'], string> = { break: '✗', unknown: '?', safe: '✓', note: '·' };

/** Formats a compatibility report as text: each finding, the order of deployment, the way back, clients, and the verdict. */
export function formatReport(report: Report): string {
  const paragraphs = [
    report.findings.flatMap(formatFinding),
    formatOrder(report),
    formatRollback(report),
    formatClients(report),
    [formatVerdict(report)],
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map((line) => escapeControls(line)).join('\n'))
    .join('\n\n');
}

function formatFinding(
  { level, message, version, detail, services, cure }: Finding,
  index: number,
  all: Finding[],
): string[] {
  const harm = level === 'break' ? 'It breaks' : 'It may break';
  const next = all[index + 1];
  const isCuredBelow = next?.message === message && next.cure === cure;
  return [
    `${SIGNS[level]} ${message}${version ? ` v${version}` : ''}: ${detail}${level !== 'note' && services.length > 0 ? ` ${harm} ${listOf(services)}.` : ''}`,
    ...(cure && !isCuredBelow ? [`    ${cure}`] : []),
  ];
}

function formatOrder({ verdict, stages, precedences }: Report): string[] {
  if (verdict === 'breaking' || stages.length === 0) return [];
  return [`Deploy ${stages.map(listOf).join(', then ')}:`, ...precedences.map(({ why }) => `    ${why}`)];
}

const UNRECORDED =
  'The records lack the steps of sagas and the routes. To have them compared, run `tradewind contracts record` on the deployed code.';

function formatRollback({ verdict, rollback }: Report): string[] {
  if (!rollback || verdict === 'breaking') return [];
  const lines = rollback.changes.flatMap(({ subject, detail, closed, cure }) =>
    closed === undefined
      ? [`  ${SIGNS.safe} ${subject}: ${detail}`]
      : [`  ${SIGNS.break} ${subject}: ${detail}`, `      There is no way back ${closed}. ${cure}`],
  );
  if (rollback.verdict === 'unknown')
    return [`Whether the release can be taken back is not known. ${UNRECORDED}`, ...lines];
  const heading =
    rollback.verdict === 'open' ? 'The release can be taken back:' : 'The release cannot always be taken back:';
  return lines.length > 0 ? [heading, ...lines] : [];
}

function formatClients({ clients }: Report): string[] {
  if (!clients?.requests.length) return [];
  return [
    'What old HTTP clients can no longer send:',
    ...clients.requests.map(
      ({ route, result, detail }) => `  ${result === 'unknown' ? SIGNS.unknown : SIGNS.break} ${route}: ${detail}`,
    ),
    '      While such clients exist, keep what they send, and make new fields optional, or add a route with a new command.',
  ];
}

function formatVerdict({ verdict, findings, stages, rollback, clients }: Report): string {
  const count = (level: Finding['level'], noun: string) => {
    const { length } = findings.filter((each) => each.level === level);
    return `${length} ${noun}${length === 1 ? '' : 's'}`;
  };
  if (verdict === 'breaking') return `The contracts are not compatible: ${count('break', 'break')}.`;
  if (verdict === 'unknown') return `No break was found, but ${count('unknown', 'change')} could not be judged.`;
  const prices = [
    ...(rollback?.verdict === 'closes' ? ['can close the way back'] : []),
    ...(clients?.verdict === 'refused' ? ['breaks old HTTP clients'] : []),
  ];
  const compatible = `The contracts are compatible${stages.length > 0 ? ' in that order' : ', in any order of deployment'}.`;
  return prices.length > 0 ? `${compatible} But the release ${listOf(prices)}.` : compatible;
}

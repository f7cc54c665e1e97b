import { escapeControls } from '@tradewind/access/escape-controls.ts';
import type { Report } from '@tradewind/evolution/check.ts';
import { listOf, type Finding } from '@tradewind/evolution/finding.ts';

const SIGNS: Record<Finding['level'], string> = { break: '✗', unknown: '?', safe: '✓', note: '·' };

/** Formats a compatibility report as text: each finding, the order of deployment, and the verdict. */
export function formatReport(report: Report): string {
  const paragraphs = [report.findings.flatMap(formatFinding), formatOrder(report), [formatVerdict(report)]];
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

function formatVerdict({ verdict, findings, stages }: Report): string {
  const count = (level: Finding['level'], noun: string) => {
    const { length } = findings.filter((each) => each.level === level);
    return `${length} ${noun}${length === 1 ? '' : 's'}`;
  };
  if (verdict === 'breaking') return `The contracts are not compatible: ${count('break', 'break')}.`;
  if (verdict === 'unknown') return `No break was found, but ${count('unknown', 'change')} could not be judged.`;
  return `The contracts are compatible${stages.length > 0 ? ' in that order' : ', in any order of deployment'}.`;
}

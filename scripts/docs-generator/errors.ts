import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import type { ErrorCatalogue } from '@tradewind/messages/errors.ts';
import { table } from './table.ts';

/** Statuses after which the same request, under the same key, may succeed. */
const AGAIN = new Set([429, 503, 504]);

/** Renders docs/reference/errors.md: every stable code, what it means, and what to do about it. */
export function errorsPage(problems: Record<string, ProblemKinds>, catalogues: ErrorCatalogue<string>[]): string {
  return [
    '# Errors',
    '',
    'Generated from the error catalogues by `make docs`.',
    '',
    '## Answers over HTTP',
    '',
    'Each is `application/problem+json` (RFC 9457) with a stable `code`. *Again* says whether the same request, under',
    'the same `Idempotency-Key`, may succeed later.',
    ...listOnce(problems).flatMap(([owner, kinds]) => ['', `### ${heading(owner)}`, '', ...problemTable(kinds)]),
    '',
    '## Errors inside',
    '',
    'These codes appear in logs and metrics. *Again* says whether the calling code may try again. A client never gets one of these codes,',
    'unless it is also listed above.',
    ...catalogues.flatMap((catalogue) => ['', `### ${heading(catalogue.owner)}`, '', ...errorTable(catalogue)]),
    '',
  ].join('\n');
}

/** Leaves each code to the first owner that has it, and leaves out the owners that then have none. */
function listOnce(problems: Record<string, ProblemKinds>): [string, ProblemKinds][] {
  const seen = new Set<string>();
  return Object.entries(problems).flatMap(([owner, kinds]): [string, ProblemKinds][] => {
    const own = Object.entries(kinds).filter(([code]) => !seen.has(code) && seen.add(code));
    return own.length > 0 ? [[owner, Object.fromEntries(own)]] : [];
  });
}

function problemTable(kinds: ProblemKinds): string[] {
  return table(
    ['Code', 'Status', 'Meaning', 'Again', 'What to do'],
    Object.entries(kinds).map(([code, { status, title, help }]) => [
      `\`${code}\``,
      String(status),
      title,
      AGAIN.has(status) ? 'yes' : 'no',
      help,
    ]),
  );
}

function errorTable({ kinds }: ErrorCatalogue<string>): string[] {
  return table(
    ['Code', 'Meaning', 'Again'],
    Object.entries(kinds).map(([code, { title, canRetry }]) => [`\`${code}\``, title, canRetry ? 'yes' : 'no']),
  );
}

function heading(owner: string): string {
  return owner.charAt(0).toUpperCase() + owner.slice(1);
}

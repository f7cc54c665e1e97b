import { STATUS_PATH, type ProcessReport } from '@tradewind/chassis/http/status.ts';
import type { ServiceReport } from '@tradewind/chassis/service-report.ts';
import { formatAge } from '@tradewind/console/incidents/words.ts';
import type { Installation, AskProcess } from './installation/installation.ts';
import { formatNumber } from './number-format.ts';
import { formatTable } from './table.ts';

const ANSWER_WITHIN_MS = 5_000;

/** A process's report on one of its services, or the error if the process does not answer. */
export type ServiceProcessReport =
  | ({ process: string; service: string } & ServiceReport & Pick<ProcessReport, 'systemFile'>)
  | { process: string; error: string };

/**
 * Fetches the status reports of all processes concurrently.
 * @throws UserError where their admin ports cannot be reached
 */
export async function readProcessReports(installation: Installation): Promise<ServiceProcessReport[]> {
  return (await installation.mapAdminPorts(readProcessReport)).flat();
}

async function readProcessReport(process: string, ask: AskProcess): Promise<ServiceProcessReport[]> {
  try {
    const answer = await ask(STATUS_PATH, { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) });
    if (!answer.ok) return [{ process, error: `answers ${answer.status}` }];
    const { services, systemFile } = (await answer.json()) as ProcessReport;
    return Object.entries(services).map(([service, report]) => ({ process, service, systemFile, ...report }));
  } catch (error) {
    return [{ process, error: error instanceof Error && error.name === 'TimeoutError' ? 'hangs' : 'unreachable' }];
  }
}

const HEADS = ['PROCESS', 'SERVICE', 'STATE', 'CONNECTIONS', 'CALLS', 'OUTBOX', 'LEADS'];

/**
 * Formats a table with one row for each service in each process. Empty columns are left out.
 * @param now epoch milliseconds
 */
export function formatProcessReports(reports: ServiceProcessReport[], now: number): string {
  // If each process runs only the service that it is named after, one column names both.
  const named = reports.every((each) => 'error' in each || each.process.startsWith(each.service));
  const rows = reports.map((each) =>
    'error' in each ? [each.process, '', each.error] : toRow(named ? { ...each, service: '' } : each, now),
  );
  const filled = HEADS.map((_, column) => rows.some((row) => row[column]));
  const shown = (row: string[]) => HEADS.flatMap((_, column) => (filled[column] ? [row[column] ?? ''] : []));
  return formatTable(shown(HEADS), rows.map(shown));
}

function toRow(report: { process: string; service: string } & ServiceReport, now: number): string[] {
  return [
    report.process,
    report.service,
    formatState(report, now),
    formatConnections(report),
    formatCalls(report),
    formatOutbox(report),
    formatLeads(report),
  ];
}

function formatState({ ready, missing }: ServiceReport, now: number): string {
  if (ready) return 'ready';
  return missing.map(({ reason, since }) => formatReason(reason, now - Date.parse(since))).join(', ');
}

/** Adds a duration to a reason: `CODE: ADVICE` becomes `CODE for AGE: ADVICE`. The advice is optional. */
function formatReason(reason: string, ageMs: number): string {
  const [code, ...advice] = reason.split(': ');
  return [`${code} for ${formatAge(ageMs)}`, ...advice].join(': ');
}

function formatConnections({ connections }: ServiceReport): string {
  return connections
    .filter(({ waiting }) => waiting > 0)
    .map(({ server, busy, idle, waiting }) => `${server} ${busy}/${busy + idle}, ${formatNumber(waiting)} waiting`)
    .join(', ');
}

function formatCalls({ calls }: ServiceReport): string {
  const troubles = calls.flatMap(({ service, breaker, replicas, ejected }) => [
    ...(breaker === 'closed' ? [] : [`${service} breaker ${breaker}`]),
    ...(ejected.length === 0 ? [] : [`${service} ${ejected.length} of ${replicas} ejected`]),
  ]);
  return troubles.join(', ');
}

function formatOutbox({ outbox }: ServiceReport): string {
  const rows = outbox.reduce((sum, each) => sum + each.rows, 0);
  const oldest = Math.max(...outbox.map(({ oldestSeconds }) => oldestSeconds));
  return rows === 0 ? '' : `${formatNumber(rows)} for ${formatAge(oldest * 1_000)}`;
}

function formatLeads({ active, outbox }: ServiceReport): string {
  const lanes = outbox.filter(({ leads }) => leads).map(({ lane }) => lane);
  return active ? lanes.join(', ') : 'stands by';
}

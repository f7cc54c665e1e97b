import { STATUS_PATH, type ProcessReport } from '@tradewind/chassis/http/status.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { sql } from '../../test/harness/database.ts';
import { CommandLine } from './command-line.ts';

/** The ways by which a drill reaches a running shop. */
export interface Reach {
  gateway: string;
  tradewind: CommandLine;
  /** The names of the shop's databases. */
  databases: string[];
  select(database: string, query: string): Promise<Record<string, string>[]>;
  /** Returns the reports of the processes that answer, among them all that run one of these services. */
  readReports(services: string[]): Promise<ProcessReport[]>;
}

/** Reaches the shop that runs on a data folder. Addresses are read anew for each call, since a restart changes them. */
export function reachFolder(folder: string): Reach {
  const platform = () => readAnnouncement(folder)!;
  return {
    gateway: platform().gateway,
    // TOPOLOGY is cleared: here it only selects the test cases, and the commands learn the topology from the folder.
    tradewind: new CommandLine(folder, { TOPOLOGY: '' }),
    databases: Object.keys(platform().databases),
    select: (database, query) => sql(platform().databases[database], query),
    readReports: async () => (await Promise.all(Object.values(platform().admin ?? {}).map(fetchReports))).flat(),
  };
}

/** Asks an admin port for its process's report. @returns no report if the port does not answer */
export function fetchReports(origin: string): Promise<ProcessReport[]> {
  return fetch(origin + STATUS_PATH, { signal: AbortSignal.timeout(5_000) })
    .then(async (answer) => [(await answer.json()) as ProcessReport])
    .catch(() => []);
}

import { accessOf } from '@tradewind/core/services/access.ts';
import { openBrokers } from '@tradewind/run/running-system/brokers.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { sql } from '../../test/harness/database.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import type { Topology } from './topology.ts';

export interface Usage {
  at: number;
  /** The CPU time so far in ms, by the name of a process or server. */
  cpuMs: Record<string, number>;
  megabytes: number;
  processes: number;
}

export const sum = (values: number[]): number => values.reduce((total, each) => total + each, 0);

/** Reads what a topology's processes and servers use, with all their descendants. */
export function readUsage({ processes, servers }: Topology): Usage {
  const parts = [...processes.map(({ name, pid }) => [name, pid ?? NaN] as const), ...Object.entries(servers)].map(
    ([name, pid]) => ({ name, ...processTreeUsage([pid]) }),
  );
  const missing = parts.find((each) => each.processes === 0);
  if (missing) throw new Error(`The process of ${missing.name} does not run on this machine.`);
  return {
    at: performance.now(),
    cpuMs: Object.fromEntries(parts.map(({ name, nodeCpuMs, otherCpuMs }) => [name, nodeCpuMs + otherCpuMs])),
    megabytes: sum(parts.map(({ megabytes }) => megabytes)),
    processes: sum(parts.map((each) => each.processes)),
  };
}

/** Returns by how much each counter has grown, divided by `count`. */
export function growthPer(count: number, before: Record<string, number>, after: Record<string, number>) {
  return Object.fromEntries(
    Object.entries(after).map(([name, value]) => [name, (value - (before[name] ?? 0)) / count]),
  );
}

const SIZES = `
  select (pg_current_wal_insert_lsn() - '0/0')::float8 / 1024 as wal,
    pg_database_size(current_database())::float8 / 1024 as size`;

/**
 * Reads how much a topology has stored: the size of its WAL and databases in KB, the number of events, and the number
 * of events in the longest topic.
 */
export async function readStored({ reach }: Topology): Promise<Record<string, number>> {
  const databases: { wal: number; size: number }[] = [];
  for (const url of Object.values(reach.databases))
    databases.push(...(await sql<(typeof databases)[number]>(url, SIZES)));
  const brokers = await openBrokers(reach, 'ledger');
  const lengthOf = async (topic: string) => sum((await brokers.log.ends(topic)).map(({ next }) => next));
  const topics = shop.services.flatMap((each) => accessOf(each).log?.writes ?? []);
  const lengths = await Promise.all(topics.map(lengthOf)).finally(() => brokers.close());
  return {
    wal: Math.max(...databases.map(({ wal }) => wal)),
    databases: sum(databases.map(({ size }) => size)),
    events: sum(lengths),
    longestTopic: Math.max(...lengths),
  };
}

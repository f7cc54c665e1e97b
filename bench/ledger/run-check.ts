import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Launched } from '@tradewind/run/os/launch.ts';
import type { ShopCheckResult } from '@tradewind/shop/ledger/summary.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';

const COMMAND_LINE = path.join(import.meta.dirname, '../../services/shop/cli.ts');
/** Node flags: the heap limits of a container of 256 MiB, and a module that prints the resource usage at exit. */
const NODE_FLAGS = [
  '--max-old-space-size=256',
  '--max-semi-space-size=1',
  '--import',
  `data:text/javascript,process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`,
];
/** The wait for PostgreSQL's backend processes to exit, since their CPU time is counted for the server only then. */
const BACKENDS_END_MS = 300;

export interface CheckRun {
  result: ShopCheckResult;
  code: number;
  megabytes: number;
  /** The CPU time of the command and of PostgreSQL together, and of PostgreSQL alone. */
  cpuSeconds: number;
  serverSeconds: number;
  seconds: number;
}

/** Runs `tradewind ledger check` in a process of its own, and measures it. @param server PostgreSQL's process id */
export async function runCheck(folder: string, server: number, flags: string[] = []): Promise<CheckRun> {
  const [began, serverBefore] = [performance.now(), processTreeUsage([server]).otherCpuMs];
  const args = [...NODE_FLAGS, COMMAND_LINE, 'ledger', 'check', '--json', '--data', folder, ...flags];
  const env = { ...process.env, NODE_COMPILE_CACHE: path.join(folder, 'compiled') };
  const { code, out, err } = await new Launched(process.execPath, args, { env }).ended;
  const seconds = (performance.now() - began) / 1_000;
  if (out === '') throw new Error(`the check failed: ${err}`);
  const used = JSON.parse(err.trim().split('\n').at(-1) ?? '') as NodeJS.ResourceUsage;
  await sleep(BACKENDS_END_MS);
  const serverSeconds = (processTreeUsage([server]).otherCpuMs - serverBefore) / 1_000;
  return {
    result: JSON.parse(out) as ShopCheckResult,
    code: code ?? -1,
    megabytes: used.maxRSS / 1_024,
    cpuSeconds: (used.userCPUTime + used.systemCPUTime) / 1e6 + serverSeconds,
    serverSeconds,
    seconds,
  };
}

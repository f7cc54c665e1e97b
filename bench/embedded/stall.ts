import { readFileSync } from 'node:fs';

/** The shortest time without a settled order that counts as a stall. */
const STALL_MS = 5_000;
const POLL_MS = 250;

/** A time in which orders were in flight and none settled. */
export interface Stall {
  seconds: number;
  /** The shares of the processors' time during the stall, from 0 to 1. They tell a slow machine from a waiting program. */
  idle: number;
  waitingForDisk: number;
  stolen: number;
}

interface Progress {
  settled: number;
  unsettled: number;
}

/**
 * Watches a load for stalls.
 * @returns a function that ends the watch, and returns the longest stall if there was one
 */
export function watchForStall(load: Progress): () => Stall | undefined {
  let last = { settled: load.settled, at: performance.now(), ticks: readTicks() };
  let longest: Stall | undefined;
  const poll = () => {
    const [at, ticks] = [performance.now(), readTicks()];
    if (load.settled !== last.settled || load.unsettled === 0) last = { settled: load.settled, at, ticks };
    else if (at - last.at >= Math.max(STALL_MS, 1_000 * (longest?.seconds ?? 0)))
      longest = { seconds: (at - last.at) / 1_000, ...sharesBetween(last.ticks, ticks) };
  };
  const timer = setInterval(poll, POLL_MS).unref();
  return () => {
    clearInterval(timer);
    return longest;
  };
}

export function describeStall({ seconds, idle, waitingForDisk, stolen }: Stall): string {
  const percent = (share: number) => `${Math.round(100 * share)} %`;
  return (
    `no order settled for ${seconds.toFixed(0)} s, while the processors were ${percent(idle)} idle, ` +
    `${percent(waitingForDisk)} waiting for the disk and ${percent(stolen)} taken by the hypervisor`
  );
}

/** Reads the machine's CPU ticks: user, nice, system, idle, iowait, irq, softirq and steal of proc_stat(5). */
function readTicks(): number[] {
  return readFileSync('/proc/stat', 'utf8').split(/\s+/, 9).slice(1).map(Number);
}

function sharesBetween(before: number[], after: number[]): Omit<Stall, 'seconds'> {
  const ticks = after.map((each, at) => each - (before[at] ?? 0));
  const total = ticks.reduce((sum, each) => sum + each, 0);
  const shareOf = (at: number) => (ticks[at] ?? 0) / total;
  return { idle: shareOf(3), waitingForDisk: shareOf(4), stolen: shareOf(7) };
}

import type { Pressure } from '../embedded/load.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import type { BookingLoad } from './booking-load.ts';

export function cpuMsOf(pids: number[]): number {
  const { nodeCpuMs, otherCpuMs } = processTreeUsage(pids);
  return nodeCpuMs + otherCpuMs;
}

/** Measures bookings from an empty window until it is empty again. `cpuMs` is what one booking takes of `pids`. */
export async function measureBookings(load: BookingLoad, pids: number[], ms: number, pressure: Pressure) {
  await load.prepareFor(ms, pressure);
  const before = { cpuMs: cpuMsOf(pids), at: new Date(), settled: load.settled };
  await load.runFor(ms, pressure);
  await load.drain();
  const settled = load.settled - before.settled;
  return {
    rate: (1_000 * settled) / (Date.now() - before.at.getTime()),
    cpuMs: (cpuMsOf(pids) - before.cpuMs) / settled,
    ...(await load.outcomesSince(before.at.toISOString())).latency,
  };
}

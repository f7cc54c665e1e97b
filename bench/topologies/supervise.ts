import { readFileSync } from 'node:fs';
import type { ServiceProcess } from '@tradewind/run/compose/fleet/service-process.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

export const LIVENESS_MS = 3_000;
export const HEADROOM_MB = 256;
const PROBE_EVERY_MS = 500;

/**
 * Sends a signal to a process, and then treats it as a kubelet treats a container: it is killed if it fails its liveness
 * probe or exceeds its memory limit, and starts again once it has ended.
 * @returns when the new process is ready
 */
export async function signalAndSupervise(victim: ServiceProcess, signal: NodeJS.Signals): Promise<void> {
  const { pid } = victim;
  const limit = residentMegabytes(pid) + HEADROOM_MB;
  let answeredAt = performance.now();
  const probe = async () => {
    const answer = await fetch(`${victim.url}/health/live`, { signal: AbortSignal.timeout(LIVENESS_MS) });
    await answer.text();
    if (answer.ok) answeredAt = performance.now();
  };
  const hasEnded = () => {
    if (victim.pid !== pid) return true;
    if (performance.now() - answeredAt > LIVENESS_MS || residentMegabytes(pid) > limit) victim.kill();
    return false;
  };
  if (!victim.kill(signal)) throw new Error(`${victim.name} does not run.`);
  const probing = setInterval(() => void probe().catch(() => undefined), PROBE_EVERY_MS);
  await waitUntil(`${victim.name} ends`, hasEnded, { withinMs: 60_000, everyMs: 20 }).finally(() =>
    clearInterval(probing),
  );
  // A restart from here skips the back-off, which would grow from turn to turn.
  await victim.restart();
  await victim.waitUntilReady(90_000);
}

function residentMegabytes(pid: number | undefined): number {
  try {
    return Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024;
  } catch {
    return 0;
  }
}

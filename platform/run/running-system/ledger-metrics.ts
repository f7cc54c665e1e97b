import { Gauge, type Registry } from 'prom-client';
import type { Platform } from './platform.ts';

type LedgerCheck = Platform['checkLedger'];

/**
 * Wraps a ledger check to export, for each verdict, the time of the last check that had it. With timestamps, Prometheus
 * can pick the newest verdict among several processes.
 */
export function recordVerdicts(check: LedgerCheck, metrics: Registry): LedgerCheck {
  const found = new Gauge({
    name: 'tradewind_ledger_verdict_timestamp_seconds',
    help: 'Time of the last ledger check by this process that had this verdict; 0 if there was none.',
    labelNames: ['verdict'],
    registers: [metrics],
  });
  for (const verdict of ['holds', 'breached']) found.set({ verdict }, 0);
  return async (acknowledged) => {
    const result = await check(acknowledged);
    found.setToCurrentTime({ verdict: result.holds ? 'holds' : 'breached' });
    return result;
  };
}

import { Gauge, type Registry } from 'prom-client';
import type { Platform } from './platform.ts';

type LedgerCheck = Platform['checkLedger'];

/** A check whose verdicts Prometheus can see. They are times, so that of several processes the newest counts. */
export function recordVerdicts(check: LedgerCheck, metrics: Registry): LedgerCheck {
  const found = new Gauge({
    name: 'tradewind_ledger_verdict_timestamp_seconds',
    help: 'When a check of the ledger by this process last had this verdict; 0 if none had.',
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

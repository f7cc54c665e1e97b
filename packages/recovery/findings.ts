import type { Loss, Rebuilt, RecoveryReport, SagaRepair } from './report.ts';

const MAX_LISTED = 1_000;

/** Collects what a recovery finds besides events. It lists the first of each, and counts all. */
export class Findings implements Pick<RecoveryReport, 'sagas' | 'rebuilt' | 'losses' | 'counts'> {
  readonly sagas: SagaRepair[] = [];
  readonly rebuilt: Rebuilt[] = [];
  readonly losses: Loss[] = [];
  readonly counts = { compensated: 0, continued: 0, 'asked-again': 0, losses: 0 };

  repaired(repair: SagaRepair): void {
    this.counts[repair.action] += 1;
    if (this.sagas.length < MAX_LISTED) this.sagas.push(repair);
  }

  lost(loss: Loss): void {
    this.counts.losses += 1;
    if (this.losses.length < MAX_LISTED) this.losses.push(loss);
  }
}

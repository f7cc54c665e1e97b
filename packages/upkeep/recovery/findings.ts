import type { Loss, Rebuilt, RecoveryReport, SagaRepair } from './report.ts';
import { digestOf } from './reported-losses.ts';

export const MAX_LISTED = 1_000;

/** Collects the repaired sagas and the losses of a recovery. It lists up to `MAX_LISTED` of each, and counts all. */
export class Findings implements Pick<RecoveryReport, 'sagas' | 'rebuilt' | 'losses' | 'counts'> {
  readonly sagas: SagaRepair[] = [];
  readonly rebuilt: Rebuilt[] = [];
  readonly counts = { compensated: 0, continued: 0, 'asked-again': 0, losses: 0, reportedBefore: 0 };
  readonly #reported = new Set<string>();
  readonly #newLosses: Loss[] = [];
  readonly #oldLosses: Loss[] = [];

  get losses(): Loss[] {
    return [...this.#newLosses, ...this.#oldLosses].slice(0, MAX_LISTED);
  }

  /** Takes the digests of the losses that earlier recoveries have reported. */
  recall(digests: string[] = []): void {
    for (const digest of digests) this.#reported.add(digest);
  }

  repaired(repair: SagaRepair): void {
    this.counts[repair.action] += 1;
    if (this.sagas.length < MAX_LISTED) this.sagas.push(repair);
  }

  lost(loss: Loss): void {
    this.counts.losses += 1;
    if (this.#reported.has(digestOf(loss))) {
      this.counts.reportedBefore += 1;
      if (this.#oldLosses.length < MAX_LISTED) this.#oldLosses.push({ ...loss, reportedBefore: true });
    } else if (this.#newLosses.length < MAX_LISTED) this.#newLosses.push(loss);
  }
}

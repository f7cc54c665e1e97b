import { minimise } from '@tradewind/simulation/shrink/minimise.ts';
import type { Finding } from '../oracles/observed.ts';
import type { Outcome, Trial } from '../play/trial.ts';
import { listRemovable, without, withFewerServices } from './smaller.ts';

export interface Shrunk {
  trial: Trial;
  finding: Finding;
  runs: number;
}

interface ShrinkOptions {
  play(trial: Trial): Promise<Outcome>;
  mostRuns: number;
  onRun(runs: number): void;
}

/** A race may be lost in a smaller system, so the last pass tries each candidate with other latencies too. */
const TIMINGS_OF_PASSES = [1, 1, 3];

/** Leaves out faults, visits, parts, steps and options, as long as the run has a finding of the same name. */
export async function shrink(broken: Trial, finding: Finding, options: ShrinkOptions): Promise<Shrunk> {
  const search = new Shrinking(broken, finding, options);
  for (const timings of TIMINGS_OF_PASSES) {
    search.timings = timings;
    await search.shrinkPlan();
    await minimise(search.trial.visits, (visits) => search.adopt({ ...search.trial, visits }));
    await search.leaveOutEach('design');
    await search.leaveOutEach('visits');
    for (const candidate of withFewerServices(search.trial)) await search.adopt(candidate);
  }
  return { trial: search.trial, finding: search.finding, runs: search.runs };
}

class Shrinking {
  trial: Trial;
  finding: Finding;
  runs = 0;
  timings = 1;
  readonly #name: string;
  readonly #options: ShrinkOptions;

  constructor(trial: Trial, finding: Finding, options: ShrinkOptions) {
    this.trial = trial;
    this.finding = finding;
    this.#name = finding.oracle;
    this.#options = options;
  }

  async shrinkPlan(): Promise<void> {
    if (!this.trial.plan) return;
    const adopt = (change: Partial<Trial['plan']>) =>
      this.adopt({ ...this.trial, plan: { ...this.trial.plan!, ...change } });
    const { faults, replicas, oneDatabase, stepTimeoutMs, release } = this.trial.plan;
    if (faults.length > 0 && !(await adopt({ faults: [] }))) await minimise(faults, (kept) => adopt({ faults: kept }));
    if (release?.rollback) await adopt({ release: { upgrades: release.upgrades } });
    if (oneDatabase) await adopt({ oneDatabase: undefined });
    if (stepTimeoutMs !== 10_000) await adopt({ stepTimeoutMs: 10_000 });
    for (const [service] of Object.entries(replicas).filter(([, count]) => count > 1))
      await adopt({ replicas: { ...this.trial.plan.replicas, [service]: 1 } });
  }

  /** Tries each place once. A removal moves no place that is still to be tried, but may take some away. */
  async leaveOutEach(field: 'design' | 'visits'): Promise<void> {
    const tried = new Set<string>();
    for (;;) {
      const path = listRemovable(this.trial, field).find((each) => !tried.has(each.join()));
      if (!path) return;
      tried.add(path.join());
      await this.adopt(without(this.trial, path));
    }
  }

  /** Takes a candidate for the smallest trial so far, if it has the finding. */
  async adopt(candidate: Trial): Promise<boolean> {
    for (let timing = 0; timing < this.timings && this.runs < this.#options.mostRuns; timing += 1) {
      const { plan } = candidate;
      const trial =
        plan && timing > 0 ? { ...candidate, plan: { ...plan, timing: (plan.timing ?? 0) + timing } } : candidate;
      // A candidate that refers to what it has lost cannot be printed or judged.
      const outcome = await this.#options.play(trial).catch(() => undefined);
      if (!outcome) return false;
      this.#options.onRun((this.runs += 1));
      const finding = outcome.findings.find((each) => this.#isSame(each));
      if (!finding) continue;
      this.trial = trial;
      this.finding = finding;
      return true;
    }
    return false;
  }

  /** Many smaller designs are refused for reasons of their own, so a refusal must keep its words. */
  #isSame(finding: Finding): boolean {
    const wordsOf = ({ oracle, detail }: Finding) =>
      oracle.endsWith('-starts') ? detail.replace(/\S*run-\S*/g, '').slice(0, 80) : '';
    return finding.oracle === this.#name && wordsOf(finding) === wordsOf(this.finding);
  }
}

import { describeOutage, type OutlastedOutage } from '@tradewind/core/sagas/outages.ts';
import { percentile } from '@tradewind/run/os/percentile.ts';
import { formatSpan } from '@tradewind/simulation/story/format.ts';
import type { ScenarioResult } from '../threads/messages.ts';

/** Statistics over many seeds. */
export class SeedSummary {
  seeds = 0;
  /** How often each route answered with each status, and how often each event was stored, over all seeds. */
  readonly seen = new Map<string, number>();
  /** In how many seeds each thing happened that must happen sometimes. */
  readonly sometimes = new Map<string, number>();
  readonly warnings = new Set<string>();
  stoodInFor: readonly string[] | undefined;
  readonly unplayed = new Set<string>();
  outages: OutlastedOutage[] = [];
  readonly #threads: number;
  readonly #begun = performance.now();
  /** Each seed's statistics, keyed by what was counted. */
  readonly #counts = new Map<string, number[]>();
  readonly #byKind = new Map<string, number[]>();
  readonly #drained: number[] = [];
  #wallMs = 0;
  #simulatedMs = 0;
  /** The CPU time that the scenarios of the whole system took. */
  #cpuMs = 0;
  #hash = 0;

  constructor(threads: number) {
    this.#threads = threads;
  }

  add(results: ScenarioResult[]): void {
    this.seeds += 1;
    for (const { scenario, outcome, cpuMs, playsSystem } of results) {
      const { counts, faults, simulatedMs, drainedMs, hash } = outcome;
      outcome.warnings?.forEach((warning) => this.warnings.add(warning));
      this.stoodInFor ??= outcome.stoodInFor;
      outcome.unplayed?.forEach((code) => this.unplayed.add(code));
      if (playsSystem) this.#cpuMs += cpuMs;
      for (const [what, count] of Object.entries({ ...counts, [`${scenario} faults`]: sum(Object.values(faults)) }))
        append(this.#counts, what, count);
      for (const [kind, times] of Object.entries(faults)) append(this.#byKind, kind, times);
      this.#addSeen(outcome);
      if (drainedMs !== undefined) this.#drained.push(drainedMs);
      this.#simulatedMs += simulatedMs;
      // XOR makes the combined hash independent of the order in which seeds end.
      this.#hash ^= parseInt(hash.slice(0, 8), 16);
    }
  }

  #addSeen({ seen = {}, sometimes = {} }: ScenarioResult['outcome']): void {
    for (const [what, times] of Object.entries(seen)) this.seen.set(what, (this.seen.get(what) ?? 0) + times);
    for (const [says, times] of Object.entries(sometimes))
      this.sometimes.set(says, (this.sometimes.get(says) ?? 0) + Math.sign(times));
  }

  end(): void {
    this.#wallMs = performance.now() - this.#begun;
  }

  get seedsPerSecond(): number {
    return this.seeds / (this.#wallMs / 1_000);
  }

  /** Lists the responses and events that the workload reached, with the names that the user declared. */
  overview(): string[] {
    const all = [...this.seen].sort(([a], [b]) => a.localeCompare(b, 'en'));
    const byRoute = Map.groupBy(
      all.filter(([what]) => what.includes(' ')),
      ([what]) => what.slice(0, what.lastIndexOf(' ')),
    );
    const events = all.filter(([what]) => !what.includes(' '));
    const never = events.filter(([, times]) => times === 0).map(([what]) => what);
    const byService = Map.groupBy(
      events.filter(([, times]) => times > 0),
      ([what]) => what.slice(0, what.indexOf('.')),
    );
    const rows = [...byRoute, ...byService].map(([name, seen]) => ({
      name,
      text: seen.map(([what, times]) => `${what.slice(name.length + 1)} × ${count(times)}`).join(', '),
    }));
    const width = Math.max(0, ...rows.map(({ name }) => name.length));
    const faults = sum([...this.#byKind.values()].flat());
    return [
      ...rows.map(({ name, text }) => `  ${name.padEnd(width)}  ${text}`),
      ...[...this.sometimes].map(([says, seeds]) => `in ${count(seeds)} of ${count(this.seeds)} seeds: ${says}`),
      ...(never.length > 0 ? [`never happened, so not tested: ${never.join(', ')}`] : []),
      ...this.outages.map(
        (each) => `the saga ${each.service}.${each.saga} ${describeOutage(each, formatSpan).join(' ')}`,
      ),
      `${count(faults)} faults of ${this.#byKind.size} kinds; ${this.#speed()}`,
    ];
  }

  statistics(): string[] {
    return [
      'of a seed               median   least',
      ...[...this.#counts].map(
        ([name, values]) =>
          `  ${name.padEnd(21)} ${count(percentile(values, 0.5)).padStart(7)} ${count(minimum(values)).padStart(7)}`,
      ),
      'faults by kind           seeds   times in each (median)',
      ...[...this.#byKind]
        .sort((a, b) => b[1].length - a[1].length)
        .map(
          ([kind, times]) =>
            `  ${kind.padEnd(21)} ${count(times.length).padStart(7)} ${count(percentile(times, 0.5)).padStart(7)}`,
        ),
      ...this.#platformLines(),
      `speed: ${this.#speed()}, simulated time is ${Math.round(this.#simulatedMs / this.#wallMs)} times the real`,
      `hash of all traces: ${(this.#hash >>> 0).toString(16).padStart(8, '0')} (the same seeds of the same sources give the same)`,
    ];
  }

  #speed(): string {
    return `${this.seedsPerSecond.toFixed(1)} seeds/s on ${this.#threads} ${this.#threads === 1 ? 'thread' : 'threads'}`;
  }

  #platformLines(): string[] {
    const calls = this.#counts.get('port calls');
    if (calls === undefined) return [];
    const longest = -minimum(this.#drained.map((each) => -each));
    return [
      `at rest after the last fault: median ${seconds(percentile(this.#drained, 0.5))}, longest ${seconds(longest)} of virtual time`,
      `${count(Math.round(sum(calls) / (this.#cpuMs / 1_000)))} port calls a CPU second`,
    ];
  }
}

function append(lists: Map<string, number[]>, name: string, value: number): void {
  const known = lists.get(name);
  if (known) known.push(value);
  else lists.set(name, [value]);
}

function sum(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0);
}

function minimum(values: readonly number[]): number {
  return values.reduce((a, b) => Math.min(a, b), Infinity);
}

function count(value: number): string {
  return value.toLocaleString('en');
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

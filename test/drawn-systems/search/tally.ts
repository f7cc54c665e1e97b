import type { Finding } from '../oracles/observed.ts';
import type { Outcome, Trial } from '../play/trial.ts';
import type { Reach } from './reach.ts';

/** The runs that have had findings of one name. */
export interface Sighting {
  name: string;
  seeds: number[];
  /** The first of them, and the CPU time of the search until then. */
  first: { trial: Trial; finding: Finding; cpuMs: number };
}

/** Sums up the runs of a search. */
export class Tally {
  systems = 0;
  cpuMs = 0;
  readonly sightings = new Map<string, Sighting>();
  readonly reach: Reach = {};
  readonly #counts = new Map<string, number>();
  /** For each option, those that a system has had together with it. */
  readonly #met = new Map<string, Set<string>>();

  /** @returns the sightings that begin with this run */
  add(drawn: Trial, { findings, counts, used, plan, cpuMs }: Outcome & { cpuMs: number }): Sighting[] {
    this.systems += 1;
    this.cpuMs += cpuMs;
    for (const [name, count] of Object.entries(counts)) this.#counts.set(name, (this.#counts.get(name) ?? 0) + count);
    // The options of a system that has not run have not met.
    for (const option of counts['requests'] ? used : [])
      this.#met.set(option, new Set([...(this.#met.get(option) ?? []), ...used]));
    const trial = { ...drawn, plan };
    const before = new Set(this.sightings.keys());
    for (const finding of findings) {
      const name = finding.oracle;
      const first = { trial, finding, cpuMs: this.cpuMs };
      const { seeds } = this.sightings.getOrInsert(name, { name, seeds: [], first });
      if (!seeds.includes(trial.seed)) seeds.push(trial.seed);
    }
    return [...this.sightings.values()].filter(({ name }) => !before.has(name));
  }

  describe(): string[] {
    const options = this.#met.size;
    const pairs = this.#met.values().reduce((sum, others) => sum + others.size - 1, 0) / 2;
    const share = (100 * pairs) / Math.max(1, (options * (options - 1)) / 2);
    const describeSighting = ({ name, seeds, first }: Sighting) =>
      `  ${name}: ${seeds.length} ${seeds.length === 1 ? 'system' : 'systems'}, first after ${Math.round(first.cpuMs / 1_000)} s of CPU; seeds ${seeds.slice(0, 6).join(' ')}`;
    return [
      `${this.systems} systems in ${(this.cpuMs / 60_000).toFixed(1)} minutes of CPU`,
      [...this.#counts].map(([name, count]) => `${name} ${count}`).join(', '),
      `${options} declarations and options, and ${share.toFixed(1)} % of their pairs`,
      ...(this.sightings.size > 0 ? ['faults:', ...this.sightings.values().map(describeSighting)] : []),
    ];
  }
}

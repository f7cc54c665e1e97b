import type { BenchmarkResult } from './result.ts';

export interface BenchmarkOptions {
  /** Whether to run for only seconds, to see that the benchmark works. Its figures then mean little. */
  short: boolean;
  /** Whether long-running benchmarks take their whole time (`BENCH_LONG=1`). */
  long: boolean;
  say(line: string): void;
}

/** Runs one benchmark. If a prerequisite is missing, it prints a line about that and returns undefined. */
export type Benchmark = (
  options: BenchmarkOptions,
) => Promise<Omit<BenchmarkResult, 'name' | 'version' | 'machine' | 'at'> | undefined>;

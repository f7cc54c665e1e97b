import { setFlagsFromString } from 'node:v8';
import { progressBar, type Progress } from '@tradewind/client/progress.ts';
import type { OutlastedOutage } from '@tradewind/core/sagas/outages.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import { nameBreach } from './report/breach-story.ts';
import { SeedSummary } from './report/summary.ts';
import type { Examined, ThreadSetup } from './threads/messages.ts';
import type { Escape } from './threads/real-world.ts';
import { SeedThread } from './threads/seed-thread.ts';

export interface SimulateOptions extends ThreadSetup {
  threads: number;
  progress: Progress;
}

/** The result of playing a range of seeds. */
export type Verdict =
  | { type: 'holds' }
  /** The lowest seed with a breach. */
  | { type: 'breach'; seed: number; examined: Examined }
  | { type: 'escapes'; escapes: Escape[] }
  /** What must happen in some seed, and has happened in none. */
  | { type: 'never'; sentences: string[] }
  /** A seed gave different results in two runs. `breach` is one that occurred in only one of them. */
  | { type: 'unrepeatable'; seed: number; differs?: [string, string]; breach?: Breach | undefined };

/** The fewest seeds for which another thread pays off, since each thread loads the whole system. */
const LEAST_SEEDS_A_THREAD = 10;

/**
 * Plays seeds until one has a breach, and shrinks that run to a smaller one with the same breach.
 * @throws Error in one line if the seeds cannot be played
 */
export async function simulateSeeds(
  seeds: { from: number; count: number },
  options: SimulateOptions,
): Promise<{ verdict: Verdict; summary: SeedSummary }> {
  const { progress } = options;
  const threads = Math.min(options.threads, Math.ceil(seeds.count / LEAST_SEEDS_A_THREAD));
  const summary = new SeedSummary(threads);
  const broken: { seed: number; breach: Breach }[] = [];
  let next = seeds.from;
  let stopped: Verdict | undefined;
  const work = async (thread: SeedThread, index: number): Promise<void> => {
    if (index === 0) {
      const examined = await thread.examine(seeds.from, false);
      summary.outages = outagesIn(examined);
      stopped = findUnrepeatable(seeds.from, thread, examined) ?? stopped;
    }
    while (next < seeds.from + seeds.count && broken.length === 0 && !stopped) {
      const seed = next++;
      const results = await thread.play(seed);
      const [breach] = results.flatMap(({ outcome }) => outcome.breaches);
      summary.add(results);
      if (breach) broken.push({ seed, breach });
      if (thread.escapes.length > 0) stopped ??= { type: 'escapes', escapes: thread.escapes };
      progress.show(
        `seeds ${progressBar(summary.seeds, seeds.count)}, ${broken.length === 0 ? 'no breach' : 'a breach'}`,
      );
    }
  };
  await withThreads(threads, options, (all) => Promise.all(all.map(work)));
  summary.end();
  const [first] = broken.sort((a, b) => a.seed - b.seed);
  const sentences = [...summary.sometimes].flatMap(([says, seeds]) => (seeds === 0 ? says : []));
  if (stopped) return { verdict: stopped, summary };
  if (!first) return { verdict: sentences.length > 0 ? { type: 'never', sentences } : { type: 'holds' }, summary };
  // The failing seed is replayed in a new thread, just as the replay command will do.
  const { verdict } = await simulateSeed(first.seed, options);
  return { verdict: verdict.type === 'holds' ? { type: 'unrepeatable', ...first } : verdict, summary };
}

/** Plays one seed with its trace, and shrinks its breach. @throws as `simulateSeeds` */
export function simulateSeed(
  seed: number,
  options: SimulateOptions,
): Promise<{ verdict: Verdict; examined: Examined[] }> {
  return withThreads(1, options, async ([thread]) => {
    if (!thread) throw new RangeError('a seed needs a thread');
    thread.onBreach = (breach) => options.progress.say(escapeControls(nameBreach(seed, breach)));
    thread.onShrinking = (tried) => options.progress.show(`shrinking seed ${seed}: run ${tried}`);
    const examined = await thread.examine(seed, true);
    const broken = examined.find(({ shrunk }) => shrunk);
    const found: Verdict = broken ? { type: 'breach', seed, examined: broken } : { type: 'holds' };
    return { verdict: findUnrepeatable(seed, thread, examined) ?? found, examined };
  });
}

/** Returns how long an outage each saga outlasts. The scenarios of one system all say the same. */
export function outagesIn(examined: Examined[]): OutlastedOutage[] {
  return examined.find(({ outages }) => outages)?.outages ?? [];
}

function findUnrepeatable(seed: number, { escapes }: SeedThread, examined: Examined[]): Verdict | undefined {
  if (escapes.length > 0) return { type: 'escapes', escapes };
  const differs = examined.find((each) => each.differs)?.differs;
  return differs && { type: 'unrepeatable', seed, differs };
}

async function withThreads<T>(
  count: number,
  { file, scenarios, preload, release, progress }: SimulateOptions,
  work: (threads: SeedThread[]) => Promise<T>,
): Promise<T> {
  // V8's young generation is enlarged: the command line starts with a small one, and nearly all objects of a run are
  // short-lived.
  setFlagsFromString('--max-semi-space-size=64');
  setFlagsFromString('--min-semi-space-size=32');
  const threads = Array.from({ length: count }, () => new SeedThread({ file, scenarios, preload, release }));
  try {
    return await work(threads);
  } finally {
    progress.end();
    await Promise.all(threads.map((thread) => thread.end()));
  }
}

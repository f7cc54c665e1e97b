import { spawnSync } from 'node:child_process';
import { releases } from '../compat/releases.ts';
import type { Benchmark } from './benchmark.ts';
import { PEERS, releasedSides, side } from './embedded/peers.ts';
import { describeLimits, OURS, rows } from './embedded/rows.ts';
import { sizes } from './embedded/sizes.ts';
import { measureInTurns } from './embedded/turns.ts';

const PROGRAM = 'embedded/tradewind.ts';
const PHASES = [
  { window: 80, warmUpMs: 5_000, measureMs: 6_000 },
  { window: 1, warmUpMs: 500, measureMs: 2_500 },
];
/**
 * The strace command that delays each flush. Unlike a preloaded library, it also reaches Restate's server, which is
 * linked statically. Its filter in the kernel lets all other calls pass.
 */
const DELAY_FLUSHES = [
  'strace',
  '--follow-forks',
  '--seccomp-bpf',
  '--output=/dev/null',
  '--trace=fsync,fdatasync',
  '--inject=fsync,fdatasync:delay_exit=1ms',
];

/** Measures the order saga against its peers when each flush to the disk takes a millisecond longer. */
export const slowDisk: Benchmark = async ({ short, say }) => {
  if (spawnSync('strace', ['--version']).status !== 0) {
    say('  left out: it needs strace');
    return undefined;
  }
  const options = { ...sizes(short, PHASES), ...(!short && { runs: 3 }) };
  const sides = { [OURS]: side(PROGRAM), ...PEERS, ...(await releasedSides(releases.slice(-1), PROGRAM, say)) };
  const [busy, quiet] = await measureInTurns({ ...options, wrapper: DELAY_FLUSHES, sides, say });
  return {
    title: 'The order saga on a slower disk',
    method:
      'Workload and sides are those of the embedded topology. Each side runs under strace, which lets every `fsync` and `fdatasync` ' +
      'of all its processes return 1 ms later, as on a disk behind a network.',
    runs: options.runs,
    limits: `At 80 in flight: ${describeLimits(busy)} At one in flight, each commit on the order’s path adds its flush.`,
    rows: [...rows(quiet, '1 in flight', { p50: {} }), ...rows(busy, '80 in flight', { rate: {}, p50: {} })],
  };
};

import { execFileSync } from 'node:child_process';
import { compileCache } from '../../test/harness/compile-cache.ts';

const docker = (...args) =>
  execFileSync('docker', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] })
    .split('\n')
    .filter(Boolean);

/** Checks that Docker runs, and removes this run's containers when its process ends, also after Ctrl-C. */
export default function setUp() {
  docker('version');
  // Processes restart with a compile cache, as they do under the command line and in images.
  Object.assign(process.env, compileCache);
  const mine = `name=tradewind-e2e-${process.pid}-`;
  const remove = () => {
    const kinds = { ps: ['rm', '--force', '--volumes'], network: ['network', 'rm'], volume: ['volume', 'rm'] };
    for (const [kind, how] of Object.entries(kinds)) {
      const list = kind === 'ps' ? ['ps', '--all'] : [kind, 'ls'];
      const left = docker(...list, '--quiet', '--filter', mine);
      if (left.length > 0) docker(...how, ...left);
    }
  };
  process.once('exit', remove);
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(130));
}

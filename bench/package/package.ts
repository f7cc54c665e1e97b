import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { startPostgres } from '@tradewind/run/start/postgres/server.ts';
import { isInHistory } from '../../compat/checkout.ts';
import { releases } from '../../compat/releases.ts';
import { measureInstallation } from '../../scripts/package/measure.ts';
import type { Benchmark } from '../benchmark.ts';
import { row, type BenchmarkRow } from '../result.ts';
import { installProjects, TSC, type Projects } from './projects.ts';
import { timeSaves } from './saving.ts';
import { COMMAND, timeProgram, timeServe, type Timing } from './timing.ts';

type Side = Record<'load' | 'help' | 'serve' | 'call' | 'types' | 'hotel', Timing>;
type Turn = { ours: Side; released: Side; dbos: Timing };

const RELEASE = '0.5.0';
const SEEDS = 20;
/** A command that finds an older Node.js on the path would first fetch its own. */
const PATH = [path.dirname(process.execPath), process.env['PATH']].join(path.delimiter);
const LEAN_GOALS = { megabytes: 40, packages: 80 };

/** Measures how soon the installed package has loaded, and how large it is. */
export const installed: Benchmark = async ({ short, say }) => {
  const release = releases.find(({ version }) => version === RELEASE);
  if (!release || !isInHistory(release) || process.platform !== 'linux')
    return void say('The package is left out: it needs Linux and the git history.');
  const runs = short ? 1 : 3;
  const top = mkdtempSync('/var/tmp/tradewind-bench-package-');
  chmodSync(top, 0o755);
  const postgres = await startPostgres({ folder: path.join(top, 'postgres'), say });
  try {
    const projects = await installProjects(top, release);
    const sizes = sizeRows(projects);
    const turns: Turn[] = [];
    for (let turn = 0; turn <= runs; turn += 1) turns.push(await takeTurn(projects, postgres.url('postgres')));
    const saves = await saveRow(projects, postgres.url('postgres'), runs * 3);
    return {
      title: 'The installed package',
      method:
        `Each side is installed from its tarball into a project with the system that \`tradewind new\` of ${RELEASE} writes, and the \`tsconfig.json\` that its own \`new\` writes. ` +
        'Both simulate the hotel of that release, on one thread. ' +
        'The sides take turns, after one turn that migrates the database and fills the caches. Each time includes the start of Node.js. ' +
        'A save is timed until a route answers with the new code, under `start --watch` and under `node --watch`. ' +
        'A size is the space that `node_modules` takes on the disk, as `du -m` counts it.',
      runs,
      rows: [...timeRows(turns.slice(1)), saves, ...sizes],
      limits:
        'Node.js loads each module by itself. The import loads about 150 of ours and 95 of zod. A call adds those of pg, jose and undici, and `serve` the engine. ' +
        'Other work on the machine lengthens the wall time more than the CPU time.',
    };
  } finally {
    await postgres.stop();
    rmSync(top, { recursive: true });
  }
};

async function saveRow(projects: Projects, DATABASE_URL: string, runs: number): Promise<BenchmarkRow> {
  const shells = { ours: { cwd: projects.ours, env: { PATH } }, dbos: { cwd: projects.dbos, env: { DATABASE_URL } } };
  const { ours, dbos } = await timeSaves(shells, runs);
  const peer = { name: 'DBOS', values: dbos };
  return row({ what: 'a save until it serves', unit: 'ms', better: 'lower', ours, peer, goal: { ratio: 1.5 } });
}

async function takeTurn(projects: Projects, DATABASE_URL: string): Promise<Turn> {
  const env = { PATH, DATABASE_URL, HOST: '127.0.0.1', DRAIN_MS: '0', LOG_LEVEL: 'error' };
  const timeImport = (cwd: string, name: string) =>
    timeProgram({ cwd, env }, process.execPath, '--eval', `import('${name}')`);
  const timeSide = async (name: 'ours' | 'released'): Promise<Side> => {
    const shell = { cwd: projects[name], env: { ...env, DATABASE_SCHEMA: name } };
    const load = timeImport(shell.cwd, 'tradewind');
    const types = timeProgram(shell, process.execPath, ...TSC);
    return {
      load,
      types,
      hotel: timeProgram(shell, COMMAND, 'simulate', '.hotel', '--seeds', String(SEEDS), '--threads', '1'),
      help: timeProgram(shell, COMMAND, '--help'),
      ...(await timeServe(shell)),
    };
  };
  const dbos = timeImport(projects.dbos, '@dbos-inc/dbos-sdk');
  return { dbos, ours: await timeSide('ours'), released: await timeSide('released') };
}

function timeRows(turns: Turn[]): BenchmarkRow[] {
  const compare = (what: string, figure: keyof Side, name: string, goal?: number) =>
    (['wall', 'cpu'] as const).map((kind) =>
      row({
        what: `${what}, ${kind === 'cpu' ? 'CPU' : 'wall'} time`,
        unit: 'ms',
        better: 'lower',
        ours: turns.map(({ ours }) => ours[figure][kind]),
        peer: { name, values: turns.map(({ dbos, released }) => (name === RELEASE ? released[figure] : dbos)[kind]) },
        ...(goal && { goal: { ratio: goal } }),
      }),
    );
  return [
    ...compare('the import', 'load', 'DBOS', 0.67),
    ...compare('the import', 'load', RELEASE),
    ...compare('`--help`', 'help', RELEASE),
    ...compare('a command that calls a route', 'call', RELEASE, 2),
    ...compare('`serve` until ready', 'serve', RELEASE, 1.5),
    ...compare('`tsc`', 'types', RELEASE),
    ...compare(`${SEEDS} seeds of the hotel`, 'hotel', RELEASE, 1),
  ];
}

function sizeRows(projects: Projects): BenchmarkRow[] {
  const compare = (what: string, ours: string, name: string, peer: string) => {
    const [own, other] = [measureInstallation(ours), measureInstallation(peer)];
    return (['megabytes', 'packages'] as const).map((figure) =>
      row({
        what: `${what}, ${figure === 'packages' ? 'packages' : 'size'}`,
        unit: figure === 'packages' ? 'packages' : 'MB',
        better: 'lower',
        ours: [own[figure]],
        peer: { name, values: [other[figure]] },
        ...(ours === projects.lean && { goal: { atMost: LEAN_GOALS[figure] } }),
      }),
    );
  };
  return [
    ...compare('a lean installation', projects.lean, 'DBOS', projects.dbos),
    ...compare('a plain installation', projects.ours, RELEASE, projects.released),
  ];
}

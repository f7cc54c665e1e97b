import { afterAll, expect, test } from '@jest/globals';
import { waitUntil } from '../harness/wait-until.ts';
import { InstallFolder } from './install-folder.ts';
import { applyEdit, instructionsIn, writeFilesOf, type Instruction } from './page.ts';

const BROKEN = 'no guest pays twice';
const project = new InstallFolder();
let stop: (() => Promise<void>) | undefined;
let isFixed = false;
let failedSeed: string | undefined;
afterAll(async () => {
  await stop?.();
  await project.remove();
});

/** Masks the numbers, times and column widths in a line, which differ from run to run. */
const blur = (line: string) =>
  line
    .replaceAll(/\d[\d.,:]*/g, '0')
    .replaceAll(/\s+/g, ' ')
    .trim();

function missingIn(output: string, shown: string[]): string[] {
  const lines = new Set(output.split('\n').map(blur));
  return shown.filter((line) => line.trim() !== '…' && !lines.has(blur(line)));
}

/** A reader replays the seed of the page. If a change of the simulation moves it, paste the new story there and into the README. */
function expectBreach(command: string, shown: string[]): void {
  const { status, stdout } = project.spawn('sh', ['-c', command]);
  expect({ status, stdout }).toEqual({ status: 1, stdout: expect.stringContaining(BROKEN) });
  expect(shown.join('\n')).toContain(BROKEN);
  failedSeed = /--seed (\d+)/.exec(stdout)?.[1];
  expect(shown).toContain(`Replay: npx tradewind simulate --seed ${failedSeed}`);
}

async function run(command: string, shown: string[]): Promise<void> {
  if (/^npx --package .* new hotel$/.test(command)) return void project.createProject('hotel');
  if (command === 'cd hotel') return;
  if (command === 'npm install') return void project.useSharedInstall();
  if (command === 'npm start') return void (stop = await project.npmStart());
  if (command.includes(' simulate ')) {
    await stop?.();
    if (!isFixed) return expectBreach(command, shown);
  }
  // After the fix, it is enough to play the seed that had the breach, and some more.
  const shortened = command.replace('--seeds 200', `--seeds 5 --from ${failedSeed}`);
  const missing = () => missingIn(project.runSync('sh', '-c', shortened), shown);
  // The test waits here, as a reader would, who types more slowly than a saga runs.
  if (/ (GET|show) /.test(command))
    await waitUntil(command, () => missing().length === 0).catch(() => expect(missing()).toEqual([]));
  else expect({ command, missing: missing() }).toEqual({ command, missing: [] });
}

async function follow(instruction: Instruction): Promise<void> {
  if (instruction.type === 'run') return run(instruction.command, instruction.prints);
  if (instruction.type === 'write') return project.write(instruction.file, instruction.text);
  project.write(instruction.file, applyEdit(project.read(instruction.file), instruction));
  isFixed = true;
}

test('the tutorial leads from an empty folder to a bug that a seed finds, and fixes it', async () => {
  for (const instruction of instructionsIn('docs/start/tutorial.md')) await follow(instruction);
  expect({ failedSeed, isFixed }).toEqual({ failedSeed: expect.any(String), isFixed: true });
  expect(project.read('story.html')).toContain(BROKEN);
});

test('the examples of the page about testing pass on that hotel, and all of it fits the types', () => {
  const files = writeFilesOf('docs/build/testing.md', project);
  expect(project.runSync('npx', 'tradewind', 'test', ...files)).toMatch(/^ℹ pass 6$/m);
  project.runSync('npm', 'run', 'check');
});

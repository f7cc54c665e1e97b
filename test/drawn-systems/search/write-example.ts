import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { format } from 'prettier';
import type { Edition } from '../design/design.ts';
import type { Trial } from '../play/trial.ts';
import { printSystem } from '../print/print-system.ts';
import type { PrintOptions } from '../print/printer.ts';
import { printWorkload } from '../print/workload.ts';

/**
 * Writes a trial as a user's project. With a release, the first edition is in the folder `old`.
 * @returns the text of each file that differs from the others, by its path
 */
export async function writeExample(
  folder: string,
  trial: Trial,
  settings: Omit<PrintOptions, 'edition'>,
): Promise<Map<string, string>> {
  const { design, visits } = trial;
  const print = (edition: Edition) => printSystem(design, { ...settings, edition }, './workload.ts').source;
  const workload = printWorkload(design, visits, settings.beatMs);
  const sources = design.release
    ? { 'old/system.ts': print('old'), 'old/workload.ts': workload, 'system.ts': print('new'), 'workload.ts': workload }
    : { 'system.ts': print('old'), 'workload.ts': workload };
  rmSync(folder, { recursive: true, force: true });
  const files = new Map<string, string>();
  for (const [name, source] of Object.entries(sources)) {
    const file = path.join(folder, name);
    const text = await format(source.replaceAll(', {  })', ')'), {
      parser: 'typescript',
      singleQuote: true,
      printWidth: 120,
    });
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
    if (name !== 'old/workload.ts') files.set(file, text);
  }
  writeFileSync(path.join(folder, 'trial.json'), `${JSON.stringify(trial)}\n`);
  return files;
}

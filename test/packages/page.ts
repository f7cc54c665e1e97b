import { readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../bed/versions.ts';
import type { InstallFolder } from './install-folder.ts';

/** A step that a page of the manual asks its reader to take. */
export type Instruction =
  | { type: 'write'; file: string; text: string }
  | { type: 'edit'; file: string; before: string; after: string }
  /** `prints` has the lines that the page shows of the output. */
  | { type: 'run'; command: string; prints: string[] };

/** Reads the fenced blocks: `ts` and `diff` whose first line names a file, and `console`. */
export function instructionsIn(page: string): Instruction[] {
  const blocks = readFileSync(path.resolve(ROOT, page), 'utf8').matchAll(/^```(\w+)\n(.*?)^```$/gms);
  return [...blocks].flatMap(([, language, text = '']): Instruction[] => {
    if (language === 'console') return text.split(/^\$ /m).slice(1).map(toRun);
    const [first = '', ...lines] = text.split('\n');
    const [, file] = /^ ?\/\/ ([\w.-]+\.ts)$/.exec(first) ?? [];
    if (file === undefined) return [];
    const without = (sign: string) => lines.flatMap((line) => (line.startsWith(sign) ? [] : line.slice(1))).join('\n');
    return [
      language === 'diff'
        ? { type: 'edit', file, before: without('+'), after: without('-') }
        : { type: 'write', file, text },
    ];
  });
}

function toRun(text: string): Instruction {
  const [command = '', ...prints] = text.trimEnd().split('\n');
  return { type: 'run', command, prints };
}

/** @throws Error unless the text has the lines to replace exactly once */
export function applyEdit(text: string, { file, before, after }: Extract<Instruction, { type: 'edit' }>): string {
  const [head, tail, ...more] = text.split(before);
  if (tail === undefined || more.length > 0) throw new Error(`${file} must have these lines once:\n${before}`);
  return head + after + tail;
}

/** Writes the whole files that a page shows. @returns their names */
export function writeFilesOf(page: string, project: InstallFolder): string[] {
  const files = instructionsIn(page).filter((each) => each.type === 'write');
  for (const { file, text } of files) project.write(file, text);
  return files.map(({ file }) => file);
}

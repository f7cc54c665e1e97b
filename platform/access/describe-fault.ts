import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { isErrorLike } from '@tradewind/chassis/private-texts.ts';
import { importedFiles, isUsersFile } from './user-modules.ts';

/** Matches a file and line in a stack frame, or in the line that Node.js prints before a syntax error. */
const PLACE = /^(?:\s+at (?:.*\()?(?:async )?)?((?:file:\/\/)?\/.+?):(\d+)(?::\d+)?\)?$/gm;

/** Limit on following an error's causes, since an error may be its own cause. */
const MAX_CAUSES = 8;

/** Describes an error in one line, prefixed with the user's file and line if they are known. */
export function describeFault(error: unknown): string {
  const place = findInStack(error) ?? (error instanceof SyntaxError ? findSyntaxError() : undefined);
  return describeAt(place, error);
}

/** Formats an error as its location and first line, with paths relative to the current folder. */
export function describeAt(place: string | undefined, error: unknown): string {
  const [line = ''] = (isErrorLike(error) ? error.message : String(error)).trim().split('\n');
  const text = stripVTControlCharacters(`${place ? `${place}: ` : ''}${line}${cureOf(error)}`);
  return text.replaceAll('file://', '').replaceAll(new RegExp(`(?<=^|[ '])${escapeRegExp(process.cwd())}/`, 'g'), '');
}

/** Returns the innermost line of the user's files that an error came through, as `file:line`. */
export function findInStack(error: unknown): string | undefined {
  for (const [, place = '', line] of stacksOf(error).matchAll(PLACE)) {
    const url = place.startsWith('file:') ? place : pathToFileURL(place).href;
    if (isUsersFile(url) && importedFiles.has(fileURLToPath(url))) return `${fileURLToPath(url)}:${line}`;
  }
  return undefined;
}

/** Returns the stacks of an error's causes, and then its own. */
function stacksOf(error: unknown, causes = MAX_CAUSES): string {
  if (!isErrorLike(error)) return '';
  return `${causes > 0 ? stacksOf(error.cause, causes - 1) : ''}\n${error.stack ?? ''}`;
}

/** Locates a syntax error in the user's files. V8 gives an importer no location, but a separate process prints it. */
function findSyntaxError(): string | undefined {
  const files = [...importedFiles.keys()].filter((file) => /\.m?[jt]s$/.test(file) && existsSync(file));
  for (const file of files.reverse()) {
    const { stderr } = spawnSync(process.execPath, ['--check', '--input-type=module'], {
      input: toJavaScript(file),
      encoding: 'utf8',
    });
    const [, line] = /^\[stdin\]:(\d+)$/m.exec(stderr) ?? [];
    if (line) return `${file}:${line}`;
  }
  return undefined;
}

/** Strips the types from a TypeScript file. Line numbers stay the same. */
function toJavaScript(file: string): string {
  const source = readFileSync(file, 'utf8');
  try {
    return path.extname(file).endsWith('ts') ? stripTypeScriptTypes(source) : source;
  } catch {
    return '';
  }
}

function cureOf(error: unknown): string {
  const { code, url, message = '' } = (error ?? {}) as { code?: string; url?: string; message?: string };
  if (code === 'ERR_MODULE_NOT_FOUND' && url?.startsWith('file:')) {
    const meant = `${fileURLToPath(url).replace(/\.js$/, '')}.ts`;
    return existsSync(meant) ? `; write the file's whole name, ${path.basename(meant)}` : '';
  }
  return String(message).includes('does not provide an export named') ? '; if it is a type, use `import type`' : '';
}

function escapeRegExp(text: string): string {
  return text.replaceAll(/[^\w/]/g, '\\$&');
}

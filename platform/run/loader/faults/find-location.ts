import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { declarationOf } from '@tradewind/chassis/error-causes.ts';
import { errorMessage, isErrorLike } from '@tradewind/chassis/error-message.ts';
import { failedImportOf, importedFiles, isUsersFile } from '../user-modules.ts';
import { findThrow, type Source } from './find-throw.ts';

/** Matches a file and line in a stack frame, or in the line that Node.js prints before a syntax error. */
const PLACE = /^(?:\s+at (?:.*\()?(?:async )?)?((?:file:\/\/)?\/.+?):(\d+)(?::\d+)?\)?$/gm;

/** Limit on following an error's causes, since an error may be its own cause. */
const MAX_CAUSES = 8;

/** Returns the innermost line of the user's files that a thrown value came from, or else the one that declares its part, as `file:line`. */
export function findLocation(error: unknown): string | undefined {
  return findOrigin(error)?.place;
}

/**
 * Works like `findLocation`. If the place is in the error's own stack, it also returns the next line of the user's files there,
 * since a helper often throws for its caller's mistake.
 */
export function findOrigin(error: unknown): { place: string; caller: string | undefined } | undefined {
  for (const each of causesFirst(error)) {
    const imported = findImport(each);
    const [place, ...outer] = imported ? [imported] : hasStack(each) ? placesIn(each.stack) : [searchFor(each).certain];
    if (place) return { place, caller: each === error ? outer.find((other) => other !== place) : undefined };
  }
  const declaredAt = causesFirst(error).map(declarationOf).find(hasStack);
  const [place] = placesIn(declaredAt?.stack ?? '');
  return place === undefined ? undefined : { place, caller: undefined };
}

/** Returns the lines that may have thrown a value without a stack; undefined if the value has a stack. */
export function findPossibleLocations(error: unknown): string[] | undefined {
  const [innermost] = causesFirst(error);
  return hasStack(innermost) ? undefined : searchFor(innermost).possible;
}

/** Locates a syntax error in the user's files. V8 gives an importer no location, but a separate process prints it. */
export function findSyntaxError(): string | undefined {
  for (const source of readSources().reverse()) {
    const { stderr } = spawnSync(process.execPath, ['--check', '--input-type=module'], {
      input: toJavaScript(source),
      encoding: 'utf8',
    });
    const [, line] = /^\[stdin\]:(\d+)$/m.exec(stderr) ?? [];
    if (line) return `${source[0]}:${line}`;
  }
  return undefined;
}

function causesFirst(error: unknown, causes = MAX_CAUSES): unknown[] {
  const cause = causes > 0 && isErrorLike(error) ? error.cause : undefined;
  return cause === undefined ? [error] : [...causesFirst(cause, causes - 1), error];
}

function hasStack(error: unknown): error is { stack: string } {
  return isErrorLike(error) && typeof error.stack === 'string';
}

function placesIn(stack: string): string[] {
  return [...stack.matchAll(PLACE)].flatMap(([, place = '', line]) => {
    const url = place.startsWith('file:') ? place : pathToFileURL(place).href;
    return isUsersFile(url) && importedFiles.has(fileURLToPath(url)) ? `${fileURLToPath(url)}:${line}` : [];
  });
}

/** Returns the line of the import that failed with this error. Node.js names at most its file. */
function findImport(error: unknown): string | undefined {
  const failed = failedImportOf(error);
  if (!failed) return undefined;
  const [file, text = ''] = readSources().find(([each]) => each === fileURLToPath(failed.importer)) ?? [];
  const at = text.split('\n').findIndex((line) => line.split(/['"`]/).includes(failed.specifier));
  return at < 0 ? undefined : `${file}:${at + 1}`;
}

function searchFor(thrown: unknown): ReturnType<typeof findThrow> {
  return findThrow(errorMessage(thrown), readSources());
}

/** The texts of the user's files. They are kept, since a failing handler asks for them at each attempt. */
const texts = new Map<string, string>();

function readSources(): Source[] {
  for (const file of importedFiles.keys())
    if (!texts.has(file) && /\.m?[jt]s$/.test(file) && statSync(file, { throwIfNoEntry: false })?.isFile())
      texts.set(file, readFileSync(file, 'utf8'));
  return [...texts];
}

/** Strips the types from a TypeScript file. Line numbers stay the same. */
function toJavaScript([file, text]: Source): string {
  try {
    return file.endsWith('ts') ? stripTypeScriptTypes(text) : text;
  } catch {
    return '';
  }
}

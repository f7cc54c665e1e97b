import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { startupErrors } from '@tradewind/host/errors.ts';
import { failedImportOf, type Import } from '../user-modules.ts';

/** The cures of Node.js' errors, by a part of their messages. */
const CURES = Object.entries({
  'does not provide an export named': 'if it is a type, use `import type`',
  'TypeScript enum is not supported': "write a union of texts, or z.enum(['…'])",
  'TypeScript parameter property is not supported': 'declare the field, and assign it in the constructor',
  'needs an import attribute of "type: json"': "add `with { type: 'json' }` to the import",
  '__dirname is not defined': 'write import.meta.dirname',
  '__filename is not defined': 'write import.meta.filename',
});

/** Returns what to do about a mistake that is common in a first project, or in TypeScript that runs without a compiler. */
export function cureOf(error: unknown): string | undefined {
  if (startupErrors.is(error, 'data-orphaned'))
    return 'if you only try things out, stop the system and delete its data folder (.tradewind, unless --data or DATA names another)';
  const failed = failedImportOf(error);
  const message = errorMessage(error);
  return CURES.find(([text]) => message.includes(text))?.[1] ?? (failed && cureOfImport(failed, message));
}

function cureOfImport({ specifier, importer }: Import, message: string): string | undefined {
  if (specifier.startsWith('.')) {
    const stem = specifier.replace(/\.js$|\/$/, '');
    const meant = [`${stem}.ts`, `${stem}/index.ts`, `${stem}.js`].find((each) =>
      existsSync(fileURLToPath(new URL(each, importer))),
    );
    return meant === specifier ? undefined : meant && `write the file's whole name, ${meant}`;
  }
  if (isAlias(specifier, readTsconfig(path.dirname(fileURLToPath(importer)))))
    return `Node.js does not read "paths" or "baseUrl" of tsconfig.json, so write a relative path for '${specifier}', or use "imports" in package.json`;
  return message.startsWith('Cannot find package')
    ? 'install it with npm, or begin the path of a file with ./'
    : undefined;
}

/** Whether a specifier cannot be the name of a package, or is among the `paths` of a tsconfig.json. */
function isAlias(specifier: string, tsconfig: string): boolean {
  const patterns = [...tsconfig.matchAll(/"([^"*]+)\*?"\s*:\s*\[\s*"[^"]*[/*]/g)].map(([, prefix = '']) => prefix);
  return /^(~|@\/|\$)/.test(specifier) || patterns.some((prefix) => specifier.startsWith(prefix));
}

/** Returns the text of the nearest tsconfig.json. It is not parsed, since it may have comments. */
function readTsconfig(folder: string): string {
  const file = path.join(folder, 'tsconfig.json');
  if (existsSync(file)) return readFileSync(file, 'utf8');
  return folder === path.dirname(folder) ? '' : readTsconfig(path.dirname(folder));
}

import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import ts from 'typescript';

export const ROOT = path.resolve(import.meta.dirname, '..');

/** The specifier in an import of one of our modules, in a source or in what is emitted for it. */
export const OWN_IMPORT = /(?<=\b(?:from |import ?\(?)["'])(?:\.{1,2}|@tradewind)\/[^"'\n]*(?=["'])/g;

const workspaces = new Map(
  globSync('{packages,services,platform}/*/package.json', { cwd: ROOT }).map((file) => {
    const { name } = JSON.parse(readFileSync(path.join(ROOT, file), 'utf8')) as { name: string };
    return [name, path.join(ROOT, path.dirname(file))];
  }),
);

/** Returns the source file that a match of `OWN_IMPORT` names. */
export function resolveImport(specifier: string, importer: string): string {
  const source = specifier.replace(/\.js$/, '.ts');
  if (source.startsWith('.')) return path.resolve(path.dirname(importer), source);
  const [scope, name, ...rest] = source.split('/');
  const folder = workspaces.get(`${scope}/${name}`);
  if (!folder) throw new Error(`no workspace has ${specifier}`);
  return path.join(folder, ...rest);
}

/** Returns the specifier by which another workspace imports a file. @param file its path from the root */
export function toWorkspaceImport(file: string): string {
  const [name, folder] = [...workspaces].find(([, each]) => path.join(ROOT, file).startsWith(`${each}/`)) ?? [];
  if (!folder) throw new Error(`no workspace has ${file}`);
  return `${name}/${path.relative(folder, path.join(ROOT, file))}`;
}

/** Creates a program with the repository's options that emits without checking, since `make lint` checks. */
export function createEmitter(sources: string[]): ts.Program {
  const { config } = ts.readConfigFile(path.join(ROOT, 'tsconfig.json'), ts.sys.readFile.bind(ts.sys)) as {
    config: { compilerOptions: object };
  };
  return ts.createProgram(sources, {
    ...ts.convertCompilerOptionsFromJson(config.compilerOptions, ROOT).options,
    noEmit: false,
    noCheck: true,
    declaration: true,
    newLine: ts.NewLineKind.LineFeed,
    // Workspaces are mapped to their folders, since the compiler emits nothing for a file that it reaches through
    // node_modules.
    paths: Object.fromEntries([...workspaces].map(([name, folder]) => [`${name}/*`, [path.join(folder, '*')]])),
  });
}

/** Emits the JavaScript or the declarations of a source file. Its imports are left as they are written. */
export function emit(program: ts.Program, file: string, kind: 'code' | 'declaration'): string {
  const name = path.relative(ROOT, file);
  const source = program.getSourceFile(file);
  if (!source) throw new Error(`there is no file ${name}`);
  let emitted: string | undefined;
  const keep = (target: string, text: string) => {
    if (target.endsWith(kind === 'code' ? '.js' : '.d.ts')) emitted = text;
  };
  const [fault] = program.emit(source, keep, undefined, kind === 'declaration').diagnostics;
  if (fault) throw new Error(`${name}: ${ts.flattenDiagnosticMessageText(fault.messageText, ' ')}`);
  if (emitted === undefined) throw new Error(`the compiler gave no ${kind} for ${name}`);
  return emitted;
}

import path from 'node:path';
import ts from 'typescript';

export const ROOT = path.resolve(import.meta.dirname, '..');

/** A program with the repository's options that emits without checking, since `make lint` checks. */
export function createEmitter(sources: string[], more: ts.CompilerOptions = {}): ts.Program {
  const { config } = ts.readConfigFile(path.join(ROOT, 'tsconfig.json'), ts.sys.readFile.bind(ts.sys)) as {
    config: { compilerOptions: object };
  };
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, ROOT);
  return ts.createProgram(sources, { ...options, noEmit: false, declaration: true, noCheck: true, ...more });
}

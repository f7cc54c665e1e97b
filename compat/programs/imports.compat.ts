import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import ts from 'typescript';
import { InstallFolder } from '../../test/packages/install-folder.ts';
import { BLOCKS, exampleIn, installBlocks } from '../../test/packages/blocks.ts';
import { documentedCode, isAnnounced, readAll, readReleased, released } from './release.ts';

const OPTIONS = '--strict --skipLibCheck --module nodenext --target es2024 --types node'.split(' ');

const [project, withBlocks] = [new InstallFolder().useSharedInstall(), new InstallFolder()];
afterAll(() => Promise.all([project.remove(), withBlocks.remove()]));

/** Returns the documented exports of each path of `tradewind` that the docs show. A type has the word `type` before it. */
function readDocumentedExports(): Record<string, string[]> {
  const types = path.join(released.root, 'platform/library/generated/types.d.ts');
  const checker = ts.createProgram([types], { noLib: true, noResolve: true, types: [] }).getTypeChecker();
  const paths = new Set(documentedCode.match(/(?<=[`'])tradewind[\w./-]*(?=[`'])/g));
  const rows = readReleased('platform/library/README.md').split('\n');
  const modules = checker.getAmbientModules().map((module) => [module.name.slice(1, -1), module] as const);
  const entries = modules
    .filter(([name]) => paths.has(name))
    .map(([name, module]) => {
      const shown = new Set((rows.find((row) => row.startsWith(`| \`${name}\``)) ?? documentedCode).match(/\w+/g));
      const named = checker.getExportsOfModule(module).filter((each) => shown.has(each.name));
      return [name, named.map((each) => toImported(each, checker))] as const;
    });
  return Object.fromEntries(entries);
}

function toImported(symbol: ts.Symbol, checker: ts.TypeChecker): string {
  const isTypeOnly = symbol.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration);
  const { flags } = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  return `${isTypeOnly || !(flags & ts.SymbolFlags.Value) ? 'type ' : ''}${symbol.name}`;
}

/** Returns the names that each public path of the packed packages exports, as far as their READMEs show them. */
function readBlockExports(): Record<string, string[]> {
  const modules = JSON.parse(readReleased('platform/library/public-modules.json')) as Record<string, string>;
  const pages = BLOCKS.map((name) => `packages/${name}/{README.md,docs/*.md}`);
  const shown = new Set(readAll(released.root, pages).match(/\w+/g));
  const entries = Object.entries(modules)
    .filter(([name]) => name.startsWith('@tradewind/'))
    .map(([name, file]) => {
      const values = readReleased(file).match(/(?<=^export (?:async )?(?:function|class|const) )\w+/gm) ?? [];
      return [name, values.filter((each) => shown.has(each))] as const;
    });
  return Object.fromEntries(entries);
}

/** Writes a module that imports each name, unless the changelog has the name or its path. */
function toImports(modules: Record<string, string[]>): string {
  return Object.entries(modules)
    .flatMap(([from, names]) => names.map((name) => ({ from, name })))
    .filter(({ from, name }) => !isAnnounced(`${from} ${name.replace('type ', '')}`))
    .map(({ from, name }, index) => `import { ${name} as imported${index} } from '${from}';\n`)
    .join('');
}

test('each documented name of tradewind has a type, and loads', () => {
  const documented = readDocumentedExports();
  expect(Object.keys(documented)).toHaveLength(30);
  project.write('imports.ts', toImports(documented));
  project.write('pages.ts', toImports({ 'tradewind/console': 'call Failure pages Panel Table usePolled'.split(' ') }));
  expect(project.typeErrors(...OPTIONS, 'imports.ts', 'pages.ts')).toEqual([]);
  project.runSync(process.execPath, '--import', 'tradewind/jest-preset', 'imports.ts');
});

test('the examples of the packed packages fit their types and run, and each name that their READMEs show loads', () => {
  installBlocks(withBlocks);
  const documented = readBlockExports();
  expect(documented['@tradewind/log/kafka/log.js']).toContain('openKafkaLog');
  withBlocks.write('adapters.ts', toImports(documented));
  for (const name of BLOCKS) withBlocks.write(`${name}.ts`, exampleIn(name, released.root));
  const files = ['adapters', ...BLOCKS].map((name) => `${name}.ts`);
  expect(withBlocks.typeErrors(...OPTIONS, ...files)).toEqual([]);
  for (const file of files) withBlocks.runSync(process.execPath, file);
});

import { existsSync, globSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import ts from 'typescript';
import type { Facts, Part } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';

interface Manifest {
  name: string;
  bin?: Record<string, string>;
  engines?: { node?: string };
  types?: string;
  exports?: Record<string, unknown>;
}

/**
 * Reads the import paths and exported names of the packages that `make packages` packs, as seen by a project that
 * installs them. For the root package, it reads the command and the modules that its `types` declare.
 */
export async function readExports(tree: Tree): Promise<Part> {
  const { name, bin = {}, engines, types } = JSON.parse(tree.read('package.json')) as Manifest;
  const facts: Facts = { ...(types && describeAmbientModules(tree.path(types))), [name]: { node: engines?.node } };
  for (const command of Object.keys(bin)) facts[`${name} command ${command}`] = {};
  if (!/^packages:/m.test(tree.read('Makefile'))) return { facts };

  const project = path.join(tree.bed.folder, 'project');
  const files = new Map((await installPackages(tree, project)).flatMap((each) => findImportPaths(project, each)));
  return { facts: { ...facts, ...describeModules(files) } };
}

/** Unpacks the packages into the node_modules of an empty project. @returns their manifests */
async function installPackages(tree: Tree, project: string): Promise<Manifest[]> {
  await tree.run('make', 'packages', `INTO=${project}`);
  const manifests: Manifest[] = [];
  for (const archive of globSync(path.join(project, '*.tgz'))) {
    await tree.run('tar', '-xzf', archive, '-C', project);
    const manifest = JSON.parse(readFileSync(path.join(project, 'package/package.json'), 'utf8')) as Manifest;
    const folder = path.join(project, 'node_modules', manifest.name);
    mkdirSync(path.dirname(folder), { recursive: true });
    renameSync(path.join(project, 'package'), folder);
    manifests.push(manifest);
  }
  return manifests;
}

/**
 * Tries each way to name a packed file, and keeps those that Node.js resolves.
 * @returns import paths with their files
 */
function findImportPaths(project: string, { name, exports = { '.': '' } }: Manifest): [string, string][] {
  const { resolve } = createRequire(path.join(project, 'index.js'));
  const files = globSync('**/*.js', { cwd: path.join(project, 'node_modules', name) });
  const tails = files.flatMap((file) => file.split('/').map((_, index, steps) => steps.slice(index).join('/')));
  const stems = new Set(tails.map((tail) => tail.replace(/\.js$/, '')));
  const candidates = Object.keys(exports).flatMap((key) => [...stems].map((stem) => key.replace('*', stem)));
  return [...new Set(candidates)].flatMap((candidate): [string, string][] => {
    const specifier = path.posix.join(name, candidate);
    try {
      return [[specifier, resolve(specifier)]];
    } catch {
      return [];
    }
  });
}

function describeModules(files: Map<string, string>): Facts {
  const declarationsOf = (file: string) => file.replace(/\.js$/, '.d.ts');
  const program = createProgram([...files.values()].map(declarationsOf).filter(existsSync));
  const checker = program.getTypeChecker();
  const facts: Facts = {};
  for (const [specifier, file] of files) {
    const source = program.getSourceFile(declarationsOf(file));
    const module = source && checker.getSymbolAtLocation(source);
    Object.assign(facts, describeModule(specifier, module, checker));
  }
  return facts;
}

function describeAmbientModules(file: string): Facts {
  const checker = createProgram([file]).getTypeChecker();
  const facts: Facts = {};
  for (const module of checker.getAmbientModules())
    if (/^"tradewind(?!\/internal\/)/.test(module.name))
      Object.assign(facts, describeModule(module.name.slice(1, -1), module, checker));
  return facts;
}

function describeModule(specifier: string, module: ts.Symbol | undefined, checker: ts.TypeChecker): Facts {
  const facts: Facts = { [specifier]: {} };
  for (const symbol of module ? checker.getExportsOfModule(module) : [])
    facts[`${specifier} ${symbol.name}`] = { meanings: meaningsOf(symbol, checker) };
  return facts;
}

function createProgram(declarations: string[]): ts.Program {
  return ts.createProgram(declarations, { module: ts.ModuleKind.NodeNext, noLib: true, types: [] });
}

function meaningsOf(symbol: ts.Symbol, checker: ts.TypeChecker): string[] {
  const { flags } = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  const typeOnly = symbol.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration);
  return [
    ...(flags & ts.SymbolFlags.Type ? ['type'] : []),
    ...(flags & ts.SymbolFlags.Value && !typeOnly ? ['value'] : []),
  ];
}

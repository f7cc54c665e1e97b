import ts from 'typescript';
import { emit, resolveImport } from './emitter.ts';

/** A statement of a declaration file, or one name in a list of imports or exports. */
type Item = ts.Statement | ts.ImportSpecifier | ts.ExportSpecifier;

const ALL = '*';

const isOwn = (specifier: string) => /^(\.|@tradewind\/)/.test(specifier);
const isLink = (node: ts.Node) => ts.isImportDeclaration(node) || ts.isExportDeclaration(node);

function listOf(statement: ts.Statement): ts.NamedImports | ts.NamedExports | undefined {
  if (!isLink(statement)) return undefined;
  const list = ts.isImportDeclaration(statement) ? statement.importClause?.namedBindings : statement.exportClause;
  return list && 'elements' in list ? list : undefined;
}

/** Whether an item declares a name. One that declares none, such as `export {}`, belongs to every name. */
function declares(item: Item, name: string): boolean {
  const named = ts.isVariableStatement(item) ? item.declarationList.declarations : [item];
  return named.some((each) => [name, undefined].includes(ts.getNameOfDeclaration(each as ts.Declaration)?.getText()));
}

/** A name that an item uses, with the specifier of its module unless that is the item's own. */
type Use = [name: string, specifier?: string];

const specifierOf = (node: ts.Node) => ts.findAncestor(node, isLink)?.moduleSpecifier?.getText().slice(1, -1);

function findUses(node: ts.Node): Use[] {
  if (isLink(node)) return [[ALL, specifierOf(node)]];
  if (ts.isImportSpecifier(node) || ts.isExportSpecifier(node))
    return [[(node.propertyName ?? node.name).text, specifierOf(node)]];
  const uses: Use[] = ts.isIdentifier(node) ? [[node.text]] : [];
  if (ts.isImportTypeNode(node))
    uses.push([node.qualifier?.getText().split('.')[0] ?? ALL, node.argument.getText().slice(1, -1)]);
  ts.forEachChild(node, (child) => void uses.push(...findUses(child)));
  return uses;
}

function print(source: ts.SourceFile, kept: Set<Item>): string {
  const texts = source.statements.map((statement) => {
    const list = listOf(statement);
    if (!list?.elements.length) return list || kept.has(statement) ? statement.getFullText() : '';
    const names = list.elements.filter((each) => kept.has(each)).map((each) => each.getText());
    return names.length > 0 ? statement.getFullText().replace(list.getText(), `{ ${names.join(', ')} }`) : '';
  });
  return `${texts.join('').trim()}\n`;
}

function parse(program: ts.Program, file: string): ts.SourceFile {
  return ts.createSourceFile(file, emit(program, file, 'declaration'), ts.ScriptTarget.Latest, true);
}

/** Returns the declarations of the roots, and of other files only what those refer to, by file. */
export function findReachableTypes(program: ts.Program, roots: string[]): Map<string, string> {
  const sources = new Map<string, ts.SourceFile>();
  const kept = new Set<Item>();
  const asked = new Set<string>();
  const keep = (file: string, name: string): void => {
    if (asked.has(`${file} ${name}`)) return;
    asked.add(`${file} ${name}`);
    const source = sources.get(file) ?? parse(program, file);
    sources.set(file, source);
    for (const item of source.statements.flatMap((each): Item[] => [...(listOf(each)?.elements ?? [each])])) {
      if (kept.has(item) || (name !== ALL && !declares(item, name))) continue;
      kept.add(item);
      for (const [used, from] of findUses(item).filter(([, from]) => from === undefined || isOwn(from)))
        keep(from === undefined ? file : resolveImport(from, file), used);
    }
  };
  for (const root of roots) keep(root, ALL);
  return new Map([...sources].map(([file, source]) => [file, print(source, kept)]));
}

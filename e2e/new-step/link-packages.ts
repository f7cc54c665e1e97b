import { cpSync, existsSync, globSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';

const WORKSPACES = ['@tradewind', 'tradewind'];

/**
 * Gives a copy the installed packages of its original. The links to workspaces are relative, so they lead into the
 * copy.
 */
export function linkPackages(original: string, copy: string): void {
  const [from, to] = [path.join(original, 'node_modules'), path.join(copy, 'node_modules')];
  mkdirSync(to);
  for (const name of readdirSync(from))
    if (WORKSPACES.includes(name))
      cpSync(path.join(from, name), path.join(to, name), { recursive: true, verbatimSymlinks: true });
    else symlinkSync(path.join(from, name), path.join(to, name));

  const { workspaces } = JSON.parse(readFileSync(path.join(original, 'package.json'), 'utf8')) as {
    workspaces: string[];
  };
  for (const workspace of globSync(workspaces, { cwd: original })) {
    const nested = path.join(workspace, 'node_modules');
    if (existsSync(path.join(original, nested))) symlinkSync(path.join(original, nested), path.join(copy, nested));
  }
}

import type { Facts, Part } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';

/** Reads the targets that `make help-all` lists, the variables that it names for each, and the Makefile's defaults. */
export async function readMake(tree: Tree): Promise<Part> {
  const facts: Facts = {};
  const listing = /^help-all:/m.test(tree.read('Makefile')) ? 'help-all' : 'help';
  for (const [, target, help = ''] of (await tree.run('make', listing)).matchAll(/^ *make (\S+) +(.*)$/gm)) {
    facts[`make ${target}`] = {};
    for (const [, variable] of help.matchAll(/\b([A-Z][A-Z0-9_]+)=/g)) facts[`make ${target} ${variable}`] = {};
  }
  for (const [, variable, value] of tree.read('Makefile').matchAll(/^(\w+) \?= *(.*)$/gm))
    facts[`variable ${variable}`] = { default: value };
  return { facts };
}

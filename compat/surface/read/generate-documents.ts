import type { Tree } from '../tree/tree.ts';

/**
 * Writes the tree's generated documents anew, so that they say what its code does even where `make docs` was
 * forgotten. Of that target only the steps in Node.js are run: the others write Markdown, and need helm-docs.
 */
export async function generateDocuments(tree: Tree): Promise<void> {
  const steps = (await tree.run('make', '--dry-run', 'docs')).split('\n');
  const generators = steps.filter((step) => step.startsWith('node_modules/.bin/node '));
  if (generators.length === 0) throw new Error('`make docs` runs no generator with node_modules/.bin/node.');
  for (const generator of generators) await tree.run('sh', '-c', generator);
}

/** Reads a generated page of the reference. Releases up to 0.3.0 have it directly in docs/. */
export function readReference(tree: Tree, name: string): string {
  return tree.read(tree.find(`docs/reference/${name}`)[0] ?? `docs/${name}`);
}

import { createHash } from 'node:crypto';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync, version } from 'esbuild';

/**
 * Returns esbuild's options. The output is CommonJS unless Jest runs the file as an ES module, which needs a Node.js
 * flag that most projects do not set.
 */
function optionsFor(file, { supportsStaticESM }) {
  const common = { loader: 'ts', sourcefile: file, sourcemap: 'both', target: `node${process.versions.node}` };
  if (supportsStaticESM) return { ...common, format: 'esm' };
  const meta = { url: pathToFileURL(file).href, filename: file, dirname: path.dirname(file) };
  const define = Object.entries(meta).map(([name, value]) => [`import.meta.${name}`, JSON.stringify(value)]);
  return { ...common, format: 'cjs', define: Object.fromEntries(define), supported: { 'dynamic-import': false } };
}

/** A transformer of Jest that strips types with esbuild. */
export default {
  process(source, file, context) {
    const { code, map } = transformSync(source, optionsFor(file, context));
    return { code, map };
  },
  getCacheKey(source, file, context) {
    const inputs = [version, source, optionsFor(file, context), context.instrument, context.configString];
    return createHash('sha256').update(JSON.stringify(inputs)).digest('hex');
  },
};

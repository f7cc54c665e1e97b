import path from 'node:path';
import { pathToFileURL } from 'node:url';
import Runtime from 'jest-runtime';

const ROOT = pathToFileURL(path.join(import.meta.dirname, '../../../')).href;
/** The folders of the product. Modules elsewhere are fixtures, examples or the temporary files of a test. */
const PRODUCT = ['packages', 'platform', 'services', 'operator'].map((folder) => `${ROOT}${folder}/`);

/**
 * A runtime that outlasts its test file, with the modules of the product and of its libraries. Jest has no option for
 * that, so this class reaches into its `registries`.
 */
class LastingRuntime extends Runtime {
  #resolver;
  /** The URLs of the modules that each module of the product imports, without Node's own and the libraries. */
  #imports = new Map();

  constructor(config, environment, resolver, ...rest) {
    super(config, environment, resolver, ...rest);
    this.#resolver = resolver;
  }

  teardown() {
    this.restoreAllMocks();
    // Jest refuses an `import()` after a file's last test, but the next file may have one at its top.
    this.enterTestCode();
    const modules = this.registries.getActiveEsmRegistry();
    for (const url of this.#findModulesOfTests(modules)) modules.delete(url);
    // This module starts a new list of tests when it is loaded.
    const internal = this.registries.getInternalCjsRegistry();
    for (const file of internal.keys()) if (file.endsWith('jestAdapterInit.js')) internal.delete(file);
  }

  /** Finds the modules that the next file must load again: all but the product, and all that import one of those. */
  #findModulesOfTests(modules) {
    const own = [...modules.keys()].filter(
      (url) => !url.startsWith('node:') && !url.startsWith(`${ROOT}node_modules/`),
    );
    const found = new Set(own.filter((url) => !isProduct(url, modules.get(url))));
    const product = own.filter((url) => !found.has(url));
    // A set's iterator also visits what is added meanwhile.
    for (const url of found)
      for (const other of product) if (this.#importsOf(other, modules.get(other)).has(url)) found.add(other);
    return found;
  }

  #importsOf(url, { identifier, moduleRequests = [] }) {
    return this.#imports.getOrInsertComputed(url, () => {
      const names = moduleRequests.map(({ specifier }) => specifier).filter((name) => /^(\.|@tradewind\/)/.test(name));
      return new Set(names.map((name) => pathToFileURL(this.#resolver.resolveModule(identifier, name)).href));
    });
  }
}

/** Tells whether a module belongs to the product, and has run to its end. */
function isProduct(url, { status, moduleRequests = [] }) {
  const usesJest = moduleRequests.some(({ specifier }) => specifier === '@jest/globals');
  return status === 'evaluated' && !usesJest && PRODUCT.some((folder) => url.startsWith(folder));
}

let lasting;

/** Gives all test files that share an environment the same runtime. Jest calls this with `new` for each file. */
export default function runtimeOfWorker(config, environment, ...rest) {
  if (!environment.outlastsFile) return new Runtime(config, environment, ...rest);
  lasting ??= new LastingRuntime(config, environment, ...rest);
  return lasting;
}

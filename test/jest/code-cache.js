import vm from 'node:vm';

/**
 * Lets a worker compile each module once. Jest loads all modules anew for each test file, and would compile them each time.
 * Only V8's bytecode is kept, so each test file still gets modules of its own.
 */
export function shareCompiledCode() {
  const compiled = new Map();
  const { compileFunction, SourceTextModule } = vm;
  // V8 checks only the length of a source, so the cache compares its text.
  const dataOf = (name, source) => (compiled.get(name)?.source === source ? compiled.get(name).data : undefined);

  vm.compileFunction = (source, parameters, options = {}) => {
    const name = `${options.filename}(${parameters})`;
    const cachedData = dataOf(name, source);
    const result = compileFunction(source, parameters, { ...options, cachedData, produceCachedData: !cachedData });
    if (!cachedData) compiled.set(name, { source, data: result.cachedData });
    return result;
  };
  vm.SourceTextModule = class extends SourceTextModule {
    constructor(source, options = {}) {
      const cachedData = dataOf(options.identifier, source);
      super(source, { ...options, cachedData });
      if (!cachedData) compiled.set(options.identifier, { source, data: this.createCachedData() });
    }
  };
}

import { listLongFiles } from './long-files.ts';

/** A reporter for jest that ends a run with the files that took too long. It fails no run, since times differ by machine. */
export default class LongFilesReporter {
  #root;

  constructor({ rootDir }) {
    this.#root = rootDir;
  }

  onRunComplete(_, { testResults }) {
    const lines = listLongFiles(testResults, this.#root);
    // Jest prints its summary after all reporters, and these lines belong below it.
    if (lines.length > 0) process.once('exit', () => process.stderr.write(`\n${lines.join('\n')}\n`));
  }
}

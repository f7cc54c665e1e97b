import { listNotTested } from './not-tested.ts';

/** A reporter for jest that ends a run with what was not tested, and how to get it. */
export default class NotTestedReporter {
  onRunComplete(_, { testResults }) {
    const lines = listNotTested(testResults);
    // Jest prints its summary after all reporters, and these lines belong below it.
    if (lines.length > 0) process.once('exit', () => process.stderr.write(`\n${lines.join('\n')}\n`));
  }
}

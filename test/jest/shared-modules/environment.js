import Environment from '../environment.js';

/** The names of the symbols under which jest-circus keeps the tests and the settings of one file. */
const STATE_OF_FILE = /^(JEST_STATE_SYMBOL|EVENT_HANDLERS|TEST_TIMEOUT_SYMBOL|RETRY_\w+|\w+_BEFORE_RETRY)$/;

/** An environment that outlasts its test file. It undoes what Jest and a test commonly leave behind. */
class LastingEnvironment extends Environment {
  outlastsFile = true;
  #variables = { ...this.global.process.env };
  #date = this.global.Date;
  #exit = this.global.process.exit;

  async teardown() {
    this.endFile();
    this.fakeTimersModern.useRealTimers();
    this.global.Date = this.#date;
    this.#restoreProcess();
    for (const symbol of Object.getOwnPropertySymbols(this.global))
      if (STATE_OF_FILE.test(symbol.description)) Reflect.deleteProperty(this.global, symbol);
    // Jest holds on to each global that was replaced or deleted, and so to all tests that have run.
    this._globalProxy.leftovers.length = 0;
  }

  #restoreProcess() {
    const { process } = this.global;
    for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
    Object.assign(process.env, this.#variables);
    process.exit = this.#exit;
  }
}

let lasting;

/**
 * Gives all test files of a worker the same environment. Jest calls this with `new` for each file. Each file gets its
 * own where Jest counts coverage by file, or must read files again that have changed.
 */
export default function environmentOfWorker(config, context) {
  const { collectCoverage, watch, watchAll } = config.globalConfig;
  if (collectCoverage || watch || watchAll) return new Environment(config, context);
  lasting ??= new LastingEnvironment(config, context);
  return lasting;
}

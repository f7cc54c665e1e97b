import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

/** Built-ins that no test replaces. Date and the timers are left out, since fake timers do replace them. */
const BUILT_INS =
  `Array ArrayBuffer BigInt Boolean Buffer Error JSON Map Math Number Object Promise Proxy Reflect RegExp
  Set String Symbol TypeError Uint8Array WeakMap WeakSet isFinite isNaN parseFloat parseInt`.split(/\s+/);

/**
 * Jest's environment for Node.js, with built-ins bound as constants. Jest's global object is a proxy, and V8 would
 * otherwise call into it for each `Math` or `Object` that code names.
 */
export default class Environment extends TestEnvironment {
  constructor(config, context) {
    super(config, context);
    runInContext(`const { ${BUILT_INS.join(', ')} } = globalThis;`, this.context);
  }

  async setup() {
    await super.setup();
    this.global.currentTestFile = { hasEnded: false };
  }

  /** Stops each VirtualClock of the file. One with a repeating timer would otherwise spin until its worker is killed. */
  endFile() {
    if (this.global.currentTestFile) this.global.currentTestFile.hasEnded = true;
  }

  async teardown() {
    this.endFile();
    await super.teardown();
  }
}

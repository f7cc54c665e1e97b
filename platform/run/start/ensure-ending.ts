import { Worker } from 'node:worker_threads';
import { findLocation } from '../loader/faults/find-location.ts';
import type { ServingTerminal } from '../os/serve-until-signal.ts';

/** A stop that takes longer than this waits for the user's code, such as a `close` of a port that never returns. */
const STOP_WITHIN_MS = 20_000;
/**
 * The signals that end the process at once, by the seconds for which the event loop has been blocked. A signal that came
 * earlier is lost then. A person presses Ctrl-C again, but a supervisor may not, so its signals wait much longer.
 */
const ENDING_SIGNALS: Record<number, NodeJS.Signals[]> = { 3: ['SIGINT'], 20: ['SIGTERM', 'SIGHUP'] };
const ON_BLOCKED = 'tradewind.onBlocked';

/** The program of a thread that counts the seconds without a turn. Only the inspector can interrupt a loop in the main thread. */
const WATCHER = `
  const { workerData: blocked } = require('node:worker_threads');
  setInterval(() => {
    const seconds = Atomics.add(blocked, 0, 1);
    if (![${Object.keys(ENDING_SIGNALS).join()}].includes(seconds)) return;
    const session = new (require('node:inspector').Session)();
    session.connectToMainThread();
    const expression = 'globalThis[Symbol.for("${ON_BLOCKED}")](' + seconds + ')';
    session.post('Runtime.evaluate', { expression }, () => session.disconnect());
  }, 1000);`;

/** Sees to it that the user's code cannot keep this process from ending. */
export function ensureEnding(terminal: ServingTerminal): void {
  limitStop(terminal);
  watchEventLoop(terminal.say);
}

/** Ends this process with exit code 1 if it has not ended some time after it was told to. PostgreSQL then stops by itself. */
function limitStop({ say, stopRequested }: ServingTerminal): void {
  const giveUp = () => {
    say(`tradewind: not stopped within ${STOP_WITHIN_MS / 1_000} s: an open, close, stop or handler does not return`);
    process.exit(1);
  };
  void stopRequested.then(() => setTimeout(giveUp, STOP_WITHIN_MS).unref());
}

/**
 * Names a line of the user's code that blocks the event loop. A blocked loop runs no signal handler, so until it turns
 * again, a signal ends the process at once.
 */
function watchEventLoop(say: ServingTerminal['say']): void {
  if (!process.features.inspector) return;
  const blocked = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const onBlocked = (seconds: number) => {
    const place = findLocation(new Error());
    if (!place) return;
    for (const signal of ENDING_SIGNALS[seconds] ?? []) {
      const listeners = process.rawListeners(signal) as NodeJS.SignalsListener[];
      process.removeAllListeners(signal);
      setImmediate(() => listeners.forEach((each) => process.on(signal, each)));
    }
    const what = process.getBuiltinModule('node:inspector').url() ? 'paused or blocked' : 'blocked';
    say(`${place}: this code has ${what} the process for ${seconds} s; Ctrl-C now ends it at once`);
  };
  Object.assign(globalThis, { [Symbol.for(ON_BLOCKED)]: onBlocked });
  setInterval(() => Atomics.store(blocked, 0, 0), 1_000).unref();
  new Worker(WATCHER, { eval: true, execArgv: [], workerData: blocked }).on('error', () => undefined).unref();
}

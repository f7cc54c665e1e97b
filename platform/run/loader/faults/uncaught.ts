import { errorStack } from '@tradewind/chassis/error-message.ts';
import { hideCredentials } from '@tradewind/chassis/private-texts.ts';
import { escapeControls } from '../escape-controls.ts';
import { describeFault } from './describe-fault.ts';
import { findLocation } from './find-location.ts';

/** Node.js ends with this code after an uncaught error. */
const UNCAUGHT_EXIT_CODE = 1;

/**
 * Calls `end` with one line, where Node.js would end the process with a stack: for an exception that nothing catches,
 * and for a rejection that nothing awaits. If the user's code listens to these events itself, it decides.
 */
export function onUncaught(end: (line: string, error: unknown) => void): void {
  let rejection: { reason: unknown } | undefined;
  // Without this listener, Node.js would replace a reason that is no Error by an error that does not show it.
  if (![...process.execArgv, process.env['NODE_OPTIONS']].join().includes('--unhandled-rejections'))
    process.on('unhandledRejection', (reason) => {
      if (process.listenerCount('unhandledRejection') > 1) return;
      rejection = { reason };
      throw reason;
    });
  process.on('uncaughtException', (error: unknown) => {
    if (process.listenerCount('uncaughtException') > 1) return;
    const isRejection = rejection !== undefined && rejection.reason === error;
    const line = `${describeFault(error)}${isRejection ? ' (nothing handles this rejection: is an await missing?)' : ''}`;
    end(escapeControls(hideCredentials(line)), error);
  });
}

/**
 * Makes an uncaught error end this process with one line. The stack follows only if it has no line of the user's, since
 * it is then all that there is to go by.
 */
export function exitOnUncaught(name: string): void {
  onUncaught((line, error) => {
    const frames = findLocation(error) ? null : errorStack(error).match(/^\s+at .*(?<!node:.*)$/gm);
    process.stderr.write(`${[`${name}: ${line}`, ...(frames ?? [])].join('\n')}\n`);
    process.exit(UNCAUGHT_EXIT_CODE);
  });
}

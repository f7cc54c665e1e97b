import type { Wait } from './schemas.ts';

/** Completes the sentence "The saga waits for …". A browser can import this file. */
export function describeWait(wait: Wait, formatTime = (time: string) => time): string {
  const until = (before: string) => (wait.until === undefined ? '' : `${before} ${formatTime(wait.until)}`);
  const item = wait.item === undefined ? '' : ` for ${wait.item}`;
  switch (wait.for) {
    case 'answer':
      return `the answer to ${wait.message}${item}, attempt ${wait.attempt}${until(' until')}`;
    case 'event':
      return `the event ${wait.message}${until(' until')}`;
    case 'time':
      return `the time${until('')}`;
    case 'child':
    case 'parent':
      return `its ${wait.for}, ${wait.saga}`;
    case 'operator':
      return `an operator${item}`;
    default:
      return `the step ${wait.step}, which this release does not know`;
  }
}

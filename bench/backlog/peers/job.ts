import { writeFileSync } from 'node:fs';

// With a count as its second argument, a peer adds that many jobs and ends. Without one, it runs them.
export const [url = '', count] = [process.argv[2], Number(process.argv[3])];
export const isFilling = count > 0;

let hasCalled = false;

/** Does nothing, except that the first call writes its time to a file. */
export async function call(): Promise<void> {
  if (!hasCalled) writeFileSync('busy.call', String(Date.now()));
  hasCalled = true;
}

/** Prints progress straight to standard error, since jest shows nothing of a file before its last test has ended. */
export function say(line: string): void {
  process.stderr.write(`${line}\n`);
}

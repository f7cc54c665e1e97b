/** Runs the main function of a make target, which returns the exit code. An error is printed, and gives exit code 2. */
export async function runMain(main: (say: (line: string) => void) => Promise<number>): Promise<void> {
  try {
    process.exitCode = await main((line) => console.log(line));
  } catch (error) {
    console.error(`compat: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 2;
  }
}

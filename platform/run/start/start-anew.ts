/**
 * Runs this process's command line again in its place, which ends all code that still runs here. The process keeps its id and its
 * terminal. Windows cannot do that, so the process only ends there.
 */
export function startAnew(): never {
  const { execPath, execArgv, argv, env } = process;
  if (process.platform !== 'win32') process.execve?.(execPath, [execPath, ...execArgv, ...argv.slice(1)], env);
  process.exit(1);
}

/** Where a debugger attaches. */
export interface DebugAddress {
  host: string;
  port: number;
}

/**
 * Lets a debugger attach to this process, which must be the one that runs the services.
 * @throws Error in one line
 */
export async function admitDebugger({ host, port }: DebugAddress, inOneProcess: boolean): Promise<void> {
  if (!inOneProcess) throw new Error('--inspect needs all services in one process: leave out REPLICAS');
  const inspector = await import('node:inspector');
  inspector.close();
  inspector.open(port, host);
  if (!inspector.url())
    throw new Error(`no debugger can attach at ${host}:${port}: name another port by --inspect=PORT`);
  // Node.js would otherwise wait for the debugger to leave, and keep the port from the next version.
  process.once('exit', () => inspector.close());
}

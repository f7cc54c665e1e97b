import type { Embedded, EmbedOptions } from './types.ts';

/**
 * Starts a system in this process, on one PostgreSQL database, which it migrates. It opens no port, installs no signal
 * handler and ends no process.
 * @param file the system's file: a URL, or a path from the working directory.
 * @throws CodedError, with one line for a user
 */
export async function embed(file: string | URL, options: EmbedOptions = {}): Promise<Embedded> {
  // The runtime is loaded only now, since every declaration imports this module with `tradewind`.
  const { openEmbedded } = await import('./open.ts');
  return openEmbedded(file, options);
}

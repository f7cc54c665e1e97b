import type { SystemDeclaration } from '@tradewind/core/systems/system.ts';
import type { Embedded, EmbedOptions } from './types.ts';

/**
 * Starts a system in this process, on one PostgreSQL database, which it migrates. It opens no port, installs no signal
 * handler and ends no process.
 * @param system the system, or its file: a URL, or a path from the working directory.
 * @throws CodedError, with one line for a user
 */
export async function embed<Adapters extends unknown[] = []>(
  system: SystemDeclaration | string | URL,
  options: EmbedOptions<Adapters> = {},
): Promise<Embedded> {
  // The runtime is loaded only now, since every declaration imports this module with `tradewind`.
  const { openEmbedded } = await import('./open.ts');
  return openEmbedded(system, options);
}

import { UserError } from '../terminal.ts';

/** Thrown when there is something to recover, but the services are running and this process cannot stop them. */
export class ServicesRun extends Error {
  override readonly name = 'ServicesRun';
}

/** @throws UserError if the user has named a system's file for an installation that runs */
export function refuseSystemFile(file: string | undefined): void {
  if (file !== undefined) throw new UserError('a running platform says which system it has: leave the file out');
}

export async function refuseKeyStore(): Promise<never> {
  throw new UserError('for a cluster, set PERSONAL_KEYS_URL to its key store; docs/build/personal-data.md says how');
}

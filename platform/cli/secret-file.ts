import { existsSync } from 'node:fs';
import { wouldGitTake } from '@tradewind/run/os/keep-from-git.ts';
import { UserError } from './terminal.ts';

/** @throws UserError unless a new file of keys or personal data may be written at this place */
export function checkPlaceOfSecret(file: string): void {
  if (existsSync(file)) throw new UserError(`${file} exists already; name a new file`);
  if (wouldGitTake(file))
    throw new UserError(`git would take ${file}, which is secret; name a file outside of the repository`);
}

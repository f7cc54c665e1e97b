import { existsSync, openSync } from 'node:fs';

const HAS_FULL = existsSync('/dev/full');

/** The code of the error that a write to `openUnwritable` gets. */
export const WRITE_ERROR = HAS_FULL ? 'ENOSPC' : 'EBADF';

/** Opens a descriptor to which each write fails: as on a full disk, or on macOS, which has no such device, as on a read-only file. */
export function openUnwritable(): number {
  return HAS_FULL ? openSync('/dev/full', 'w') : openSync(import.meta.filename, 'r');
}

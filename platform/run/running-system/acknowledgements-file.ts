import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import {
  parseAcknowledgements,
  stringifyAcknowledgements,
  type Acknowledgement,
} from '@tradewind/upkeep/ledger/acknowledgements/list.ts';

/** Reads the acknowledged breaches. There are none without a file. @throws CodedError `acknowledgements-unreadable` */
export function readAcknowledgements(file: string | undefined): Acknowledgement[] {
  return file !== undefined && existsSync(file) ? parseAcknowledgements(readFileSync(file, 'utf8'), file) : [];
}

/**
 * Replaces the acknowledgements in a file with the result of `change`. The temporary file `FILE.new` doubles as a lock,
 * so that a concurrent change is not lost.
 * @returns the new list
 * @throws Error in one line
 */
export function changeAcknowledgements(
  file: string,
  change: (list: Acknowledgement[]) => Acknowledgement[],
): Acknowledgement[] {
  const draft = `${file}.new`;
  if (existsSync(draft))
    throw new Error(`another command is changing the acknowledgements; if none is, remove ${draft}`);
  const descriptor = openSync(draft, 'wx');
  try {
    const changed = change(readAcknowledgements(file));
    writeFileSync(descriptor, stringifyAcknowledgements(changed));
    fsyncSync(descriptor);
    renameSync(draft, file);
    return changed;
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  } finally {
    closeSync(descriptor);
  }
}

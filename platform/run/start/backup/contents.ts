import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { errorReason } from '../../os/error-text.ts';
import { ACKNOWLEDGEMENTS_FILE } from '../../running-system/data-folder.ts';

/** The file that describes a backup. It is written last, so a backup without it is unfinished. */
export const CONTENTS_FILE = 'backup.json';
/** The folder of a backup that has the files. */
export const FILES_FOLDER = 'files';
/** The files of a data folder, besides PostgreSQL's, that a backup needs because a start cannot regenerate them. */
export const KEY_FILES = ['issuer-key.json', 'issuer-key.previous.json', ACKNOWLEDGEMENTS_FILE];

const name = z.string().regex(/^\w[\w.-]*(\/\w[\w.-]*)*$/);
const contentsSchema = z.object({
  format: z.literal(1),
  system: z.string().min(1),
  /** The point in time to which the backup restores all databases. */
  takenAt: z.iso.datetime(),
  /** Set if the data folder had personal keys, which are not in the backup. */
  needsKeys: z.literal(true).optional(),
  /** The backup's folders. They are listed because some ways of copying a backup leave out empty folders. */
  folders: z.array(name),
  files: z.array(z.object({ name, bytes: z.int(), sha256: z.string() })),
});

export type Contents = z.infer<typeof contentsSchema>;

/** The summary of a backup that the commands print. */
export interface BackupSummary {
  system: string;
  takenAt: string;
  bytes: number;
  needsKeys?: true;
}

export function summarise({ system, takenAt, files, needsKeys }: Contents): BackupSummary {
  return { system, takenAt, bytes: files.reduce((sum, { bytes }) => sum + bytes, 0), ...(needsKeys && { needsKeys }) };
}

/**
 * Reads the file that describes a backup.
 * @throws Error in one line for a user
 */
export function readContents(backup: string): Contents {
  if (statSync(backup, { throwIfNoEntry: false })?.isFile())
    throw new Error(`${backup} is a file, not the folder of a backup; for a dump, see docs/operate/backups.md`);
  const file = path.join(backup, CONTENTS_FILE);
  let given: unknown;
  try {
    given = JSON.parse(readFileSync(file, 'utf8'));
  } catch (cause) {
    throw new Error(`${backup} is not a finished backup: ${CONTENTS_FILE} cannot be read: ${errorReason(cause)}`, {
      cause,
    });
  }
  const { data } = contentsSchema.safeParse(given);
  if (!data) throw new Error(`${file} is damaged, or was written by a later version of Tradewind`);
  return data;
}

/** A restore leaves this file in a data folder that may be a second copy. The first start removes it. */
export const TRIAL_FILE = 'trial-copy';

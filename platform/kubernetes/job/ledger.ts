import type { RunJobOptions } from './run.ts';

const IDS_FOLDER = '/acknowledged';
/** The most characters in one part of the id list, since a ConfigMap holds one mebibyte. */
const PART_CHARACTERS = 900_000;

/**
 * Builds the Job for `tradewind ledger check`, with the ids of the orders that the API has accepted mounted as files.
 * @param wait a duration such as `60s`
 * @param options further options of the command
 */
export function ledgerJob(
  ids: readonly string[] | undefined,
  wait: string,
  ...options: string[]
): { cronJob: 'ledger'; args: string[] } & Pick<RunJobOptions, 'files'> {
  const args = ['ledger', 'check', '--wait', wait, ...options];
  if (ids === undefined) return { cronJob: 'ledger', args };
  const texts = Object.fromEntries(splitIds(ids).map((part, index) => [`ids-${index}`, part.join('\n')]));
  return {
    cronJob: 'ledger',
    args: [...args, '--acknowledged', ...Object.keys(texts).map((name) => `${IDS_FOLDER}/${name}`)],
    files: { at: IDS_FOLDER, texts },
  };
}

function splitIds(ids: readonly string[]): string[][] {
  let part: string[] = [];
  let room = PART_CHARACTERS;
  const found = [part];
  for (const id of ids) {
    room -= id.length + 1;
    if (room < 0) {
      found.push((part = []));
      room = PART_CHARACTERS - id.length - 1;
    }
    part.push(id);
  }
  return found;
}

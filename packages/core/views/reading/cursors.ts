import { createCursorCodec, type CursorCodec } from '@tradewind/chassis/http/cursor.ts';
import { isKey } from '../fold/fold.ts';
import { isInRange, type StoredEntry, type TermRange } from '../store/port.ts';
import type { ScanPlan } from './plan.ts';

/** The last entry of a page, and which range of the plan the pages walk. */
export interface ScanPosition {
  walked: number;
  term: string;
  key: string;
}

/** The cursor of a list in the order of its keys. */
export const keyCursor = createCursorCodec<string>({
  write: (key) => `k1.${key}`,
  read: (text) => (text.startsWith('k1.') && isKey(text.slice(3)) ? text.slice(3) : undefined),
});

/** The cursor of a list of entries. */
export const entryCursor = createCursorCodec<Omit<StoredEntry, 'row'>>({
  write: ({ generation, key, place }) => ['e1', generation, key, place].join('\0'),
  read(text) {
    const [, generation = '', key = '', place = ''] = text.split('\0');
    return isKey(key) && /^\d{1,9}$/.test(place) ? { generation, key, place: Number(place) } : undefined;
  },
});

/** Creates the cursor of a sorted or searched list. It accepts no position outside of what the plan reads. */
export function scanCursor({ ranges, isAnyOrder, descending }: ScanPlan): CursorCodec<ScanPosition> {
  return createCursorCodec({
    write: ({ walked, term, key }) => [descending ? 'd1' : 'a1', walked, term, key].join('\0'),
    read(text) {
      const [, place, term = '', key = ''] = text.split('\0');
      const walked = isAnyOrder ? Number(place) : 0;
      const range = ranges[walked];
      return range && isInRange(term, range) && isKey(key) ? { walked, term, key } : undefined;
    },
  });
}

/** Creates the cursor of totals, which is the term of a page's last group. */
export function groupCursor(range: TermRange): CursorCodec<string> {
  return createCursorCodec({
    write: (term) => term,
    read: (term) => (isInRange(term, range) && !term.includes('\0') ? term : undefined),
  });
}

import { unzipSync } from 'fflate';
import readXlsxFile, { type Sheet } from 'read-excel-file/node';
import { listNames, quote } from '../quote.ts';
import { rewriteCells } from './rewrite-cells.ts';

/**
 * The largest unpacked size of a workbook. The library reads it in memory, and its parser overflows the stack at about
 * twice this.
 */
const MOST_MEGABYTES = 100;
/** The number of significant digits that spreadsheets keep. */
const DIGITS = 15;
const ROWS_A_CHUNK = 1_000;

interface SheetChoice {
  sheet: string | undefined;
  sheetFlag: string;
  asShown?: true;
}

/** Reads one sheet of an .xlsx workbook as CSV, with a line for each row. @throws Error that names the cause and the cure */
export async function* readWorkbook(chunks: AsyncIterable<Buffer>, choice: SheetChoice): AsyncGenerator<string> {
  const archive = rewriteCells(await readArchive(chunks), choice.asShown ?? false);
  const sheets = await readXlsxFile(archive, { parseNumber: formatNumberCell }).catch((error: Error) => {
    throw new Error(`this workbook cannot be read (${quote(error.message)}); save it as CSV`);
  });
  const { data } = chooseSheet(sheets, choice);
  for (let at = 0; at < data.length; at += ROWS_A_CHUNK)
    yield data
      .slice(at, at + ROWS_A_CHUNK)
      .map((row) => `${row.map(formatCell).join(',')}\n`)
      .join('');
}

/** Reads a workbook's ZIP archive, and checks the sizes in its directory before anything is unpacked. */
async function readArchive(chunks: AsyncIterable<Buffer>): Promise<Buffer> {
  const checkSize = (bytes: number) => {
    if (bytes > MOST_MEGABYTES * 1e6)
      throw new Error(
        `a workbook may have ${MOST_MEGABYTES} MB unpacked, and this one has more; save it as CSV, which has no limit`,
      );
  };
  const parts: Buffer[] = [];
  let packed = 0;
  for await (const chunk of chunks) {
    checkSize((packed += chunk.length));
    parts.push(chunk);
  }
  const archive = Buffer.concat(parts);
  const entries = listEntries(archive);
  if (!entries.has('xl/workbook.xml'))
    throw new Error('this is an archive, but not a complete .xlsx workbook; unpack it, or save it as CSV');
  checkSize([...entries.values()].reduce((sum, bytes) => sum + bytes, 0));
  return archive;
}

/** Returns the unpacked size of each file, by its name; none where the archive is damaged. */
function listEntries(archive: Buffer): Map<string, number> {
  const entries = new Map<string, number>();
  try {
    unzipSync(archive, {
      filter({ name, originalSize }) {
        entries.set(name, originalSize);
        return false;
      },
    });
  } catch {
    entries.clear();
  }
  return entries;
}

function chooseSheet(sheets: Sheet<string>[], { sheet: wanted, sheetFlag }: SheetChoice): Pick<Sheet<string>, 'data'> {
  const filled = sheets.filter(({ data }) => data.length > 0);
  const names = listNames(filled.map(({ sheet }) => sheet));
  if (wanted === undefined && filled.length > 1)
    throw new Error(`this workbook has the sheets ${names}; say which is meant, as ${sheetFlag} NAME`);
  if (wanted === undefined) return filled[0] ?? { data: [] };
  const found = sheets.find(({ sheet }) => sheet.toLowerCase() === wanted.toLowerCase());
  if (!found) throw new Error(`this workbook has no sheet ${quote(wanted)}; it has ${names}`);
  return found;
}

/**
 * Formats a number cell without floating-point noise, and so that its decimal point cannot be mistaken for a thousands
 * separator (1.234 becomes 1.2340). An integer that has lost digits is written with an exponent, so that it is refused
 * as an id.
 */
function formatNumberCell(stored: string): string {
  if (/^\d+$/.test(stored) && !/^0+$/.test(stored.slice(DIGITS))) return stored;
  const value = Number(Number(stored).toPrecision(DIGITS));
  return value >= 10 ** DIGITS ? value.toExponential().toUpperCase() : String(value).replace(/\.\d{3}$/, '$&0');
}

function formatCell(cell: Sheet<string>['data'][number][number]): string {
  if (cell instanceof Date) return formatDateCell(cell);
  return `"${String(cell ?? '')
    .replaceAll('"', '""')
    .replaceAll(/[\r\n]+/g, ' ')}"`;
}

/** Formats a date cell, which holds a day, a time of day (on a day before 1905), or both. */
function formatDateCell(cell: Date): string {
  const rounded = new Date(Math.round(cell.getTime() / 1_000) * 1_000);
  if (Number.isNaN(rounded.getTime())) return '#NUM!';
  const [day = '', time = ''] = rounded.toISOString().split(/[T.]/);
  if (day < '1905') return time;
  return time === '00:00:00' ? day : `${day} ${time}`;
}

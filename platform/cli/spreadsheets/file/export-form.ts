const HEADER = /^\uFEFF"[^"]+"(?:,"[^"]+")*\r\n/;
/** Matches a cell as the export of a query writes it: a quoted text, a number, a boolean, or nothing. */
const CELL = /(?:"([^"]*(?:""[^"]*)*)"|(-?(?:0|[1-9]\d*)(?:\.\d*[1-9])?(?:e[+-]\d+)?|true|false|)),/gy;

/** Whether a file begins with a byte order mark and quoted names. A spreadsheet that saves the file drops those quotes. */
export function beginsAsExport(head: Buffer): boolean {
  return HEADER.test(head.toString());
}

/** Splits a record into its cells; undefined if no export would have written it. */
export function readExported(record: string): { fields: string[]; quoted: boolean[] } | undefined {
  const text = `${record.trim()},`;
  const cells = [...text.matchAll(CELL)];
  if (cells.reduce((length, [all]) => length + all.length, 0) < text.length) return undefined;
  return {
    fields: cells.map(([, inQuotes, bare = '']) => inQuotes?.replaceAll('""', '"') ?? bare),
    quoted: cells.map(([, inQuotes]) => inQuotes !== undefined),
  };
}

const FIGURE = /^[\d.]+$/;

/** Aligns rows in columns. If the table has a header row, numeric columns are aligned to the right. */
export function formatColumns(rows: string[][], heads?: string[]): string {
  const all = [...(heads ? [heads] : []), ...rows].map((row) =>
    row.map((cell) => cell.replaceAll(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]+/gu, ' ')),
  );
  const align = (cell: string, column: number) => {
    const width = Math.max(...all.map((row) => row[column]?.length ?? 0));
    return heads && rows.every((row) => FIGURE.test(row[column] ?? '')) ? cell.padStart(width) : cell.padEnd(width);
  };
  return all.map((row) => row.map(align).join('  ').trimEnd()).join('\n');
}

/** Formats name-value pairs, one line each. Fields without a value are left out. */
export function formatFields(fields: Record<string, string | undefined>): string {
  return formatColumns(Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

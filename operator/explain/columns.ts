const FIGURE = /^[\d.]+$/;

/** Aligns rows in columns. Below a row of heads, a column of figures is aligned to the right. */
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

/** One line for each field that has a value. */
export function formatFields(fields: Record<string, string | undefined>): string {
  return formatColumns(Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

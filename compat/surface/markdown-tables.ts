export interface TableRow {
  /** The nearest heading above the table. */
  heading: string;
  /** The text between that heading and the table. */
  introduction: string;
  /** The row's cells, by the name of their column. */
  cells: Record<string, string>;
}

/** Reads the rows of all tables of a page. */
export function readTableRows(page: string): TableRow[] {
  return page.split(/^#+ /m).flatMap((section) => {
    const [heading = '', ...lines] = section.split('\n');
    const text = lines.join('\n');
    const introduction = text.split(/^\|/m)[0]?.trim() ?? '';
    return (text.match(/(?:^\|.*\n?)+/gm) ?? []).flatMap((table) => {
      const [columns = [], , ...rows] = table.trimEnd().split('\n').map(splitCells);
      return rows.map((row) => ({
        heading,
        introduction,
        cells: Object.fromEntries(columns.map((column, index) => [column, row[index] ?? ''])),
      }));
    });
  });
}

/** Returns the code spans of a cell, without their backticks. */
export function codeSpans(cell = ''): string[] {
  return [...cell.matchAll(/`([^`]*)`/g)].map(([, span = '']) => span);
}

function splitCells(line: string): string[] {
  return line
    .trim()
    .split(/(?<!\\)\|/)
    .slice(1, -1)
    .map((cell) => cell.trim().replaceAll('\\|', '|'));
}

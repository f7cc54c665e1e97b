import { strToU8, zipSync } from 'fflate';

/** A cell is a text, or the attributes, the stored value and the formula of another type. Style 1 is a date, and 2 is `00000`. */
export type Cell = string | [attributes: string, value: string, formula?: string];

/** Writes an .xlsx file. */
export function workbook(sheets: Record<string, Cell[][]>): Uint8Array {
  const cell = (each: Cell, at: string) =>
    typeof each === 'string'
      ? `<c r="${at}" t="inlineStr"><is><t>${each}</t></is></c>`
      : `<c r="${at}" ${each[0]}>${each[2] ? `<f>${each[2]}</f>` : ''}<v>${each[1]}</v></c>`;
  const row = (cells: Cell[], n: number) =>
    `<row r="${n + 1}">${cells.map((each, column) => cell(each, `${'ABCDEF'[column]}${n + 1}`)).join('')}</row>`;
  const list = (entry: (name: string) => string) => Object.keys(sheets).map(entry).join('');
  const type = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
  const files = {
    'xl/workbook.xml': `<workbook xmlns:r="${type}"><sheets>${list((name) => `<sheet name="${name}" r:id="${name}"/>`)}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships><Relationship Id="s" Type="${type}/styles" Target="styles.xml"/>${list(
      (name) => `<Relationship Id="${name}" Type="${type}/worksheet" Target="worksheets/${name}.xml"/>`,
    )}</Relationships>`,
    'xl/styles.xml':
      '<styleSheet><numFmts><numFmt numFmtId="164" formatCode="00000"/></numFmts><cellXfs><xf numFmtId="0"/><xf numFmtId="22"/><xf numFmtId="164"/></cellXfs></styleSheet>',
    ...Object.fromEntries(
      Object.entries(sheets).map(([name, rows]) => [
        `xl/worksheets/${name}.xml`,
        `<worksheet><sheetData>${rows.map(row).join('')}</sheetData></worksheet>`,
      ]),
    ),
  };
  return zipSync(Object.fromEntries(Object.entries(files).map(([name, xml]) => [name, strToU8(xml)])), { level: 0 });
}

import { unzipSync, zipSync } from 'fflate';

const CELL = /<((?:\w+:)?)c\b([^<>]*)(?<!\/)>(.*?)<\/\1c>/gs;

/**
 * Rewrites the cells of a workbook that the library would read wrongly. It reads a failed formula as blank, which could
 * turn a customer into a guest. As a text, the error is refused.
 * @param asShown also keeps the zeros of a format such as `00000`, and takes a formula without a result for a failed one.
 */
export function rewriteCells(archive: Buffer, asShown: boolean): Buffer {
  const files = unzipSync(archive);
  const widths = asShown ? readWidths(asBuffer(files['xl/styles.xml']).toString('latin1')) : undefined;
  let isChanged = false;
  for (const name of Object.keys(files).filter((each) => each.startsWith('xl/worksheets/'))) {
    const xml = asBuffer(files[name]);
    if (!asShown && !xml.includes(' t="e"')) continue;
    const stored = xml.toString('latin1');
    const failed = stored.replaceAll(/(<(?:\w+:)?c\b[^<>]* t=")e"/g, '$1str"');
    const rewritten = widths ? showCells(failed, widths) : failed;
    if (rewritten === stored) continue;
    files[name] = Buffer.from(rewritten, 'latin1');
    isChanged = true;
  }
  return isChanged ? Buffer.from(zipSync(files, { level: 0 })) : archive;
}

/** Wraps the bytes of a file without copying them. */
function asBuffer(bytes: Uint8Array = new Uint8Array()): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

function showCells(sheet: string, widths: number[]): string {
  return sheet.replaceAll(CELL, (cell, prefix: string, attributes: string, content: string) => {
    if ((attribute(attributes, 't') ?? 'n') !== 'n') return cell;
    const value = /<(?:\w+:)?v\b[^<>/]*>([^<]+)/.exec(content)?.[1];
    const asText = (text: string) =>
      `<${prefix}c${attributes.replace(' t="n"', '')} t="str"><${prefix}v>${text}</${prefix}v></${prefix}c>`;
    if (value === undefined) return content.includes(`<${prefix}f`) ? asText('#UNCALCULATED!') : cell;
    const width = widths[Number(attribute(attributes, 's'))] ?? 0;
    return value.length < width && /^\d+$/.test(value) ? asText(value.padStart(width, '0')) : cell;
  });
}

/** Returns for each style of a cell the number of digits that its format fills up with zeros. */
function readWidths(styles: string): number[] {
  const tags = (list: string, item: string) =>
    new RegExp(`<(?:\\w+:)?${list}\\b.*?${list}>`, 's')
      .exec(styles)?.[0]
      .match(new RegExp(`<(?:\\w+:)?${item}\\b[^>]*`, 'g')) ?? [];
  const widths = new Map(
    tags('numFmts', 'numFmt').map((tag) => [attribute(tag, 'numFmtId'), /formatCode="(0+)"/.exec(tag)?.[1]?.length]),
  );
  return tags('cellXfs', 'xf').map((tag) => widths.get(attribute(tag, 'numFmtId')) ?? 0);
}

function attribute(tag: string, name: string): string | undefined {
  return tag.split(` ${name}="`)[1]?.split('"')[0];
}

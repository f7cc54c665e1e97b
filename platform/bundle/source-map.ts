/** The fields of a source map that are needed to find a position. */
export interface SourceMap {
  sources: string[];
  mappings: string;
}

/** A place in a file. Both numbers count from 1, as in a stack trace. */
export interface Position {
  line: number;
  column: number;
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const DIGITS = Int8Array.from({ length: 128 }, (_, code) => BASE64.indexOf(String.fromCharCode(code)));
const NEXT_LINE = ';'.charCodeAt(0);

/**
 * Finds where generated code stands in its source. The mappings are scanned for each position: the `SourceMap` of
 * Node.js decodes them all into arrays, which would cost a pod tens of megabytes at its first error.
 */
export function findSource(map: SourceMap, wanted: Position): (Position & { source: string }) | undefined {
  // A segment has the generated column, the source, its line, its column and a name, each relative to the last segment.
  const segment = new Int32Array(5);
  let found: Int32Array | undefined;
  let line = 1;
  for (let at = 0; at < map.mappings.length && line <= wanted.line;) {
    if (map.mappings.charCodeAt(at) === NEXT_LINE) {
      [at, line, segment[0]] = [at + 1, line + 1, 0];
      continue;
    }
    at = addSegment(map.mappings, at, segment);
    if (line === wanted.line && (segment[0] ?? 0) < wanted.column) found = segment.slice();
  }
  return found && toPosition(map, found);
}

function toPosition({ sources }: SourceMap, [, source = 0, line = 0, column = 0]: Int32Array) {
  return { source: sources[source] ?? '', line: line + 1, column: column + 1 };
}

/**
 * Adds the variable-length numbers that begin at `from` to the fields of `segment`.
 * @returns where the next segment, or the end of the line, is
 */
function addSegment(mappings: string, from: number, segment: Int32Array): number {
  for (let at = from, field = 0, value = 0, shift = 0; ; at += 1) {
    const digit = DIGITS[mappings.charCodeAt(at)] ?? -1;
    if (digit < 0) return mappings.charCodeAt(at) === NEXT_LINE ? at : at + 1;
    value |= (digit & 31) << shift;
    shift += 5;
    if (digit & 32) continue;
    segment[field] = (segment[field] ?? 0) + (value & 1 ? -(value >>> 1) : value >>> 1);
    field += 1;
    value = shift = 0;
  }
}

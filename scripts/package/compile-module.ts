import { stripTypeScriptTypes } from 'node:module';
import path from 'node:path';

/** The specifier of an import statement, which begins a line, or of an `import()`. */
const SPECIFIER = /(?<=^(?:import |(?:import|export|\}) [^'\n]*from |\} from )'|\bimport\(\s*')[^'\n]+(?=')/gm;
const COMPUTED_IMPORT = /(?<=(?:await|=) )import\((?!\s*')/g;
const REQUIRE_OF_SOURCE = /createRequire\(import\.meta\.url\)\((?='\.[^']*\.ts')/g;
const ASKS_FOR_LOCATION = /import\.meta\.(url|dirname|filename)/;
const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** How a module's imports are written once it is compiled. */
export interface Links {
  /** Returns what replaces a specifier. */
  relink: (specifier: string) => string;
  /** The specifier of platform/node/locations.js. */
  locations: string;
  /** The path from the compiled file's folder to its source. */
  source: string;
}

/**
 * Compiles a module by blanking its types. Each statement stays on its line, so a stack trace has the source's line
 * numbers even where no source map is read.
 */
export function compileModule(text: string, links: Links): { code: string; map: string } {
  const stripped = stripTypeScriptTypes(text);
  const linked = stripped
    .replaceAll(SPECIFIER, links.relink)
    .replaceAll(COMPUTED_IMPORT, 'locations$$.importBuilt(')
    .replaceAll(REQUIRE_OF_SOURCE, 'locations$$.requireBuilt(import.meta.url, ');
  const body = ASKS_FOR_LOCATION.test(linked) ? `locations$.takeSourceLocation(import.meta); ${linked}` : linked;
  const helper = body.includes('locations$.') ? `import * as locations$ from '${links.locations}';\n` : '';
  const name = `${path.basename(links.source, '.ts')}.js`;
  return {
    code: `${body}\n${helper}//# sourceMappingURL=${name}.map\n`,
    map: JSON.stringify({ version: 3, file: name, sources: [links.source], names: [], mappings: mapWords(stripped) }),
  };
}

/** Maps the start of each word of code to the same place in the source. */
function mapWords(code: string): string {
  const last = { line: 0, column: 0 };
  const mapLine = (text: string, line: number) => {
    let generated = 0;
    const words = /^\s*(\/[/*]|\*)/.test(text) ? [] : [...text.matchAll(/[\w$#]+/g)];
    return words.map(({ index: column }) => {
      const segment = [column - generated, 0, line - last.line, column - last.column].map(toVlq).join('');
      [generated, last.line, last.column] = [column, line, column];
      return segment;
    });
  };
  return code.split('\n').map(mapLine).join(';');
}

function toVlq(value: number): string {
  let digits = '';
  for (let rest = value < 0 ? (-value << 1) | 1 : value << 1; digits === '' || rest > 0; rest >>= 5)
    digits += BASE64.charAt((rest & 31) | (rest > 31 ? 32 : 0));
  return digits;
}

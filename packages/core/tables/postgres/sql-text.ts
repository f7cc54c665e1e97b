/** One statement of a script. */
export interface Statement {
  text: string;
  /** The line of the script on which the statement begins, counted from 1. */
  line: number;
  /** The beginning of the statement, as `leadingWords` gives it. */
  words: string;
  /** The rows that follow `copy … from stdin`. */
  rows?: string;
}

interface Token {
  /** A word in lower case, or any other token as it is written. */
  text: string;
  start: number;
  end: number;
}

const LEADING_TOKENS = 24;
/** Matches a whole token, or the opening of a comment or of a quoted text. A backslash begins a command of psql. */
const TOKEN =
  /--[^\r\n]*|\/\*|[eE]?'|"|\$(?:[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?\$|\\.*|(?<word>[\w\x80-\uffff][\w$\x80-\uffff]*)|\S/g;

/** Returns the first tokens of a text without its comments, with one space between them, and with words in lower case. */
export function leadingWords(sql: string): string {
  const words: string[] = [];
  for (let token = nextToken(sql, 0); token && words.length < LEADING_TOKENS; token = nextToken(sql, token.end))
    if (token.text !== ';' || words.length > 0) words.push(token.text);
  return words.join(' ');
}

/** Returns the names that a text has outside of comments and strings, as the catalogue spells them. */
export function namesIn(sql: string): Set<string> {
  const names = new Set<string>();
  for (let token = nextToken(sql, 0); token; token = nextToken(sql, token.end)) names.add(unquote(token.text));
  return names;
}

export function unquote(name: string): string {
  return name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name;
}

/** Splits a script where psql would. A command of psql counts as a statement. */
export function splitStatements(sql: string): Statement[] {
  const statements: Statement[] = [];
  let [at, line, counted] = [0, 1, 0];
  for (let first = nextToken(sql, at); first; first = nextToken(sql, at)) {
    at = first.end;
    if (first.text === ';') continue;
    if (!first.text.startsWith('\\')) at = endOfStatement(sql, first);
    line += sql.slice(counted, first.start).split('\n').length - 1;
    counted = first.start;
    const text = sql.slice(first.start, at);
    const statement: Statement = { text, line, words: leadingWords(text) };
    if (first.text === 'copy' && /\bfrom\s+stdin\b/i.test(text)) [statement.rows, at] = readRows(sql, at);
    statements.push(statement);
  }
  return statements;
}

/** A semicolon ends nothing within parentheses, as in a rule, nor within the `begin atomic … end` of a function. */
function endOfStatement(sql: string, first: Token): number {
  let [parentheses, blocks, previous] = [0, 0, first];
  for (let token: Token | undefined = first; token; token = nextToken(sql, token.end)) {
    if (token.text === ';' && parentheses <= 0 && blocks === 0) break;
    parentheses += Number(token.text === '(') - Number(token.text === ')');
    if (previous.text === 'begin' && token.text === 'atomic') blocks += 1;
    else if (blocks > 0 && !['.', 'as'].includes(previous.text))
      blocks += Number(token.text === 'case') - Number(token.text === 'end');
    previous = token;
  }
  return previous.end;
}

/** Reads the rows of a `copy`, from the next line up to the line `\.`. */
function readRows(sql: string, from: number): [rows: string, end: number] {
  const start = sql.indexOf('\n', from) + 1 || sql.length;
  const end = matchFrom(/(?<=\n)\\\.\r?(\n|$)/g, sql, start)?.index ?? sql.length;
  return [sql.slice(start, end), end + 2];
}

function nextToken(sql: string, from: number): Token | undefined {
  for (let found = matchFrom(TOKEN, sql, from); found;) {
    const [opening, start] = [found[0], found.index];
    if (found.groups?.['word'])
      return { text: opening.replace(/[A-Z]+/g, (each) => each.toLowerCase()), start, end: start + opening.length };
    const end = endOf(opening, sql, start + opening.length);
    // What is never closed stays a token, also a comment, so that the server refuses it.
    if (end === undefined || !/^(--|\/\*)/.test(opening))
      return { text: sql.slice(start, end), start, end: end ?? sql.length };
    found = matchFrom(TOKEN, sql, end);
  }
  return undefined;
}

/** The marks within each kind of quoted text. Two characters are an escape, and one closes the text. */
const QUOTED = new Map([
  ["'", /''?/g],
  ['"', /""?/g],
  ["e'", /\\[^]|''?/g],
]);

/** Finds the end of the token that `opening` begins; undefined if it is never closed. */
function endOf(opening: string, sql: string, from: number): number | undefined {
  if (opening === '/*') return endOfComment(sql, from);
  if (/^\$./.test(opening))
    return sql.includes(opening, from) ? sql.indexOf(opening, from) + opening.length : undefined;
  const marks = QUOTED.get(opening.toLowerCase());
  if (!marks) return from;
  let mark = matchFrom(marks, sql, from);
  while (mark?.[0].length === 2) mark = marks.exec(sql);
  return mark ? mark.index + 1 : undefined;
}

function endOfComment(sql: string, from: number): number | undefined {
  const marks = /\/\*|\*\//g;
  for (let [depth, mark] = [1, matchFrom(marks, sql, from)]; mark; mark = marks.exec(sql)) {
    depth += mark[0] === '/*' ? 1 : -1;
    if (depth === 0) return marks.lastIndex;
  }
  return undefined;
}

function matchFrom(pattern: RegExp, text: string, from: number): RegExpExecArray | null {
  pattern.lastIndex = from;
  return pattern.exec(text);
}

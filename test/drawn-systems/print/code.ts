/** Source text that is printed as it is. */
export class Code {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Value = Code | string | number | boolean | undefined | readonly Value[] | Options;
export interface Options {
  readonly [name: string]: Value;
}

export function code(text: string): Code {
  return new Code(text);
}

export function isOptions(value: Value): value is Options {
  return typeof value === 'object' && !(value instanceof Code) && !Array.isArray(value);
}

/** Prints a value as a literal. Fields that are undefined are left out. */
export function toSource(value: Value): string {
  if (value instanceof Code) return value.text;
  if (Array.isArray(value)) return `[${value.map(toSource).join(', ')}]`;
  if (!isOptions(value)) return typeof value === 'string' ? `'${value}'` : String(value);
  const fields = Object.entries(value).filter(([, each]) => each !== undefined);
  return `{ ${fields.map(([name, each]) => `${name}: ${toSource(each)}`).join(', ')} }`;
}

import { readFileSync } from 'node:fs';
import path from 'node:path';

/** The root folder of the running copy of Tradewind. */
export const TOOLKIT = path.resolve(import.meta.dirname, '../..');

export function readToolkitJson<Content>(file: string): Content {
  return JSON.parse(readFileSync(path.join(TOOLKIT, file), 'utf8')) as Content;
}

export const { version: VERSION } = readToolkitJson<{ version: string }>('package.json');

/** Reads a file of `templates/`, and fills in each `{{name}}`. */
export function readTemplate(name: string, texts: Record<string, string> = {}): string {
  return fillIn(readFileSync(path.join(import.meta.dirname, 'templates', name), 'utf8'), texts);
}

export function fillIn(template: string, texts: Record<string, string>): string {
  return template.replaceAll(/\{\{(\w+)\}\}/g, (placeholder, name: string) => texts[name] ?? placeholder);
}

/** Formats a value as the text of a JSON file. */
export function toJsonFile(value: object): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
